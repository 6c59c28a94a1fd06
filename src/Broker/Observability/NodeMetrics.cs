using System.Diagnostics.Metrics;
using Platform.Client.Observability;

namespace Platform.Broker.Observability;

/// <summary>A node, and the exporter that shows its series. Nodes of several clusters can share a process, and an id.</summary>
internal readonly record struct MetricsOwner(int NodeId, PrometheusExporter? Exporter);

/// <summary>Series of one part of a node, labelled with the node's id. They are read when /metrics is asked for, and end with the
/// part.</summary>
internal abstract class NodeMetrics(MetricsOwner owner) : IDisposable
{
    // Without a scope, every exporter would show the series.
    private readonly Meter _meter = new(new MeterOptions("Platform.Broker") { Scope = owner.Exporter ?? new object() });
    private readonly KeyValuePair<string, object?> _node = new("broker", owner.NodeId);

    /// <inheritdoc/>
    public void Dispose() => _meter.Dispose();

    protected void Gauge<T>(string name, string help, Func<T> read)
        where T : struct => _meter.CreateObservableGauge(name, () => new Measurement<T>(read(), _node), null, help, Labels([]));

    protected void Counter<T>(string name, string help, Func<T> read)
        where T : struct => _meter.CreateObservableCounter(name, () => new Measurement<T>(read(), _node), null, help, Labels([]));

    /// <summary>A gauge for each of several things.</summary>
    protected void Gauges<T>(
        string name, string help, string[] labels, Func<IEnumerable<T>> things, Func<T, object[]> values, Func<T, long> read) =>
        _meter.CreateObservableGauge(name, () => Each(labels, things, values, read), null, help, Labels(labels));

    /// <summary>A counter for each of several things.</summary>
    protected void Counters<T>(
        string name, string help, string[] labels, Func<IEnumerable<T>> things, Func<T, object[]> values, Func<T, long> read) =>
        _meter.CreateObservableCounter(name, () => Each(labels, things, values, read), null, help, Labels(labels));

    /// <summary>A counter of fractions, such as seconds, for each of several things.</summary>
    protected void FractionalCounters<T>(
        string name, string help, string[] labels, Func<IEnumerable<T>> things, Func<T, object[]> values, Func<T, double> read) =>
        _meter.CreateObservableCounter(name, () => Each(labels, things, values, read), null, help, Labels(labels));

    /// <summary>Adds series of another kind.</summary>
    protected void Add(Action<Meter, KeyValuePair<string, object?>> series) => series(_meter, _node);

    private IEnumerable<KeyValuePair<string, object?>> Labels(string[] names) => PrometheusExporter.Labels([_node.Key, .. names]);

    private IEnumerable<Measurement<TValue>> Each<T, TValue>(
        string[] labels, Func<IEnumerable<T>> things, Func<T, object[]> values, Func<T, TValue> read)
        where TValue : struct
    {
        var all = things();
        return all.TryGetNonEnumeratedCount(out var count) && !PrometheusExporter.Takes(count) ? []
            : all.Select(thing => new Measurement<TValue>(read(thing), Labelled(labels, values(thing))));
    }

    private KeyValuePair<string, object?>[] Labelled(string[] labels, object[] values)
    {
        var tags = new KeyValuePair<string, object?>[labels.Length + 1];
        tags[0] = _node;
        for (var i = 0; i < labels.Length; i++)
            tags[i + 1] = new(labels[i], values[i]);
        return tags;
    }
}

using System.Diagnostics.Metrics;
using Platform.Client.Observability;
using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>The metrics of a link's task. They come from the same statuses as <c>platform links describe</c>.</summary>
internal sealed class LinkMetrics : IDisposable
{
    private const string Prefix = "kafka_connect_link_";

    private readonly Meter _meter = new("Platform.Links");
    private readonly string _link;
    private readonly int _task;
    private readonly TimeProvider _time;

    public LinkMetrics(string link, int task, TimeProvider time)
    {
        _link = link;
        _task = task;
        _time = time;
        AddPerTopic("mirror_lag", "Offsets of the source that a mirror topic lacks.", mirror => mirror.Lag);
        AddPerTopic("mirror_lag_seconds", "Age of the oldest record that a failover could lose.",
            mirror => mirror.LagMs / 1000);
        _meter.CreateObservableGauge(Prefix + "mirror_state", () => Current.Select(StateOf), unit: null,
            "1 for the current state of each mirror topic.", PrometheusExporter.Labels("link", "state", "topic"));
        _meter.CreateObservableGauge(Prefix + "problems", () => OfTask(Problems), unit: null,
            "Problems that have lasted for 30 seconds, such as schemas or queues that a failover would lack.",
            PrometheusExporter.Labels("link", "task"));
    }

    /// <summary>The mirror topics of the task at its last report.</summary>
    public IReadOnlyList<MirrorStatus> Mirrors { get; set; } = [];

    public int Problems { get; set; }

    // The lag in seconds must keep growing if the task can no longer report.
    private IEnumerable<MirrorStatus> Current =>
        Mirrors.Select(mirror => mirror with { NowMs = _time.GetUtcNow().ToUnixTimeMilliseconds() });

    public void Dispose() => _meter.Dispose();

    private Measurement<long> OfTask(long value) => new(value, new("link", _link), new("task", $"{_task}"));

    private Measurement<long> StateOf(MirrorStatus mirror) =>
        new(1, new("link", _link), new("state", MirrorStatus.NameOf(mirror.State)), new("topic", mirror.Topic.Name));

    private void AddPerTopic(string name, string description, Func<MirrorStatus, long?> read)
    {
        _meter.CreateObservableGauge(
            Prefix + name, Observe, unit: null, description, PrometheusExporter.Labels("link", "topic"));

        IEnumerable<Measurement<long>> Observe()
        {
            foreach (var mirror in Current.Where(mirror => !mirror.Topic.IsStopped))
            {
                if (read(mirror) is { } value)
                    yield return new(value, new("link", _link), new("topic", mirror.Topic.Name));
            }
        }
    }
}

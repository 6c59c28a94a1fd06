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
        Status = new(link, [], []);
        AddPerTopic("mirror_lag", "Offsets of the source that a mirror topic lacks.", mirror => mirror.Lag);
        AddPerTopic("mirror_lag_seconds", "Age of the oldest record that a failover could lose.",
            mirror => mirror.LagMs / 1000);
        _meter.CreateObservableCounter(Prefix + "copied_bytes_total", () => Topics.Select(BytesOf), unit: null,
            "Bytes of the record batches that the task has appended to a mirror topic, with their compression.",
            PrometheusExporter.Labels("link", "topic"));
        _meter.CreateObservableGauge(Prefix + "mirror_state", () => Current.Select(StateOf), unit: null,
            "1 for the current state of each mirror topic.", PrometheusExporter.Labels("link", "state", "topic"));
        _meter.CreateObservableGauge(Prefix + "problems", () => OfTask(Status.Differences.Count(one => one.IsLasting)),
            unit: null,
            "Problems that have lasted for 30 seconds, such as schemas or queues that a failover would lack.",
            PrometheusExporter.Labels("link", "task"));
        _meter.CreateObservableGauge(Prefix + "differences", CountDifferences, unit: null,
            "Differences between the source and the target, by kind. A healthy link has only expected ones.",
            PrometheusExporter.Labels("expected", "kind", "link", "task"));
    }

    /// <summary>The task's part of the link at its last report.</summary>
    public LinkStatus Status { get; set; }

    public IReadOnlyList<LinkedTopic> Topics { get; set; } = [];

    // The lag in seconds must keep growing if the task can no longer report.
    private IEnumerable<MirrorStatus> Current =>
        Status.Mirrors.Select(mirror => mirror with { NowMs = _time.GetUtcNow().ToUnixTimeMilliseconds() });

    public void Dispose() => _meter.Dispose();

    private Measurement<long> OfTask(long value) => new(value, new("link", _link), new("task", $"{_task}"));

    private Measurement<long> BytesOf(LinkedTopic topic) =>
        new(topic.CopiedBytes, new("link", _link), new("topic", topic.Name));

    // Each series exists from the start, so that an alert on it resolves.
    private IEnumerable<Measurement<long>> CountDifferences()
    {
        var counts = Status.Differences.CountBy(one => (one.Kind, one.IsExpected)).ToDictionary();
        foreach (var kind in Enum.GetValues<DifferenceKind>())
        {
            foreach (var isExpected in (bool[])[false, true])
            {
                yield return new(counts.GetValueOrDefault((kind, isExpected)),
                    new("expected", isExpected ? "true" : "false"), new("kind", StoredNames<DifferenceKind>.Of(kind)),
                    new("link", _link), new("task", $"{_task}"));
            }
        }
    }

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

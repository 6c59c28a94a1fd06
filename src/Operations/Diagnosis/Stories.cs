using Platform.Client.Observability;

namespace Platform.Operations.Diagnosis;

/// <summary>What brokers told of the past, by what it is about.</summary>
internal sealed class Stories(IReadOnlyList<ClusterEventView> newestFirst, long nowMs)
{
    private readonly Dictionary<string, ClusterEventView> _latest =
        newestFirst.DistinctBy(static told => told.Subject).ToDictionary(static told => told.Subject);

    /// <summary>What happened last to a broker; null when nobody told.</summary>
    public string? OfBroker(int id) => Latest($"broker {id}");

    /// <summary>What happened last to the copies of a partition.</summary>
    public string? OfPartition(string name) => Latest(name);

    private string? Latest(string subject) => _latest.TryGetValue(subject, out var told)
        ? $"{told.Text} ({Words.Time(TimeSpan.FromMilliseconds(Math.Max(0, nowMs - told.TimeMs)))} ago)" : null;
}

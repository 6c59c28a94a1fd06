using Platform.Client;

namespace Platform.Connectors.Links;

/// <summary>
/// Decides when a refresh reads the source. Its metadata takes about 30 bytes for each partition, so reading a large
/// source every second would cost more traffic than the records of a quiet link.
/// </summary>
internal sealed class SourcePace(LinkState state)
{
    private const int MsPerPartition = 10;
    private const int MaxIntervalMs = 10_000;

    private long _nextReadMs;

    /// <summary>The interval holds only while the copiers need nothing from a refresh.</summary>
    public bool IsDue => state.Settings.Context.Time.SteadyMs() >= _nextReadMs
        || state.Mirrors.Any(mirror => mirror.IsPromoting)
        || !state.Topics.Values.All(IsSteady);

    /// <summary>Until <see cref="OnRefreshed"/>, each refresh reads the source.</summary>
    public void OnRefreshStarted() => _nextReadMs = 0;

    public void OnRefreshed(int sourcePartitions)
    {
        var maxMs = Math.Min(state.Settings.ConfigSyncMs ?? MaxIntervalMs, MaxIntervalMs);
        var intervalMs = Math.Min(sourcePartitions * MsPerPartition, maxMs);
        _nextReadMs = state.Settings.Context.Time.SteadyMs() + intervalMs;
    }

    // Only the metadata shows that a topic without an id was created again.
    private static bool IsSteady(LinkedTopic topic) =>
        topic is { IsCopying: true, Source.HasId: true }
        && topic.Partitions.All(partition => partition.Position is not null);
}

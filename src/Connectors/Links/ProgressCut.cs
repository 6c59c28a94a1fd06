using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>Holds back the offsets of source connectors until the mirror topics have the records that they cover.
/// A connector would otherwise skip those records after a failover.</summary>
internal sealed class ProgressCut(LinkState state)
{
    /// <summary>A shorter wait is the usual lag of a link.</summary>
    private const int MaxQuietWaitMs = 60_000;

    private Cut? _pending;

    /// <summary>Returns the end offsets up to which the progress topics may be copied, or null.</summary>
    /// <param name="progressEnds">Their end offsets, sampled before this call.</param>
    /// <param name="needsAll">Whether an earlier sample does not suffice.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    /// <exception cref="KafkaException">The wait is too long, or all progress is needed now.</exception>
    public async Task<Dictionary<TopicPartition, long>?> TryAdvanceAsync(
        Dictionary<TopicPartition, long> progressEnds, bool needsAll, CancellationToken cancellation)
    {
        var nowMs = state.Settings.Context.Time.SteadyMs();
        var partitions = await ListPartitionsAsync(needsAll, cancellation);
        if (_pending is null || needsAll)
        {
            var recordEnds = await state.Source.OffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
            _pending = new(progressEnds, recordEnds, nowMs);
        }
        var mirrored = state.Mirrors.SelectMany(mirror => mirror.Partitions()).Intersect(partitions).ToList();
        var copied = await state.Target.OffsetsAsync(mirrored, OffsetSpec.Latest, cancellation);
        // The later records of a stopped topic are not the source's.
        foreach (var mirror in state.Mirrors.Where(mirror => mirror.IsStopped))
        {
            foreach (var partition in mirror.Partitions())
                copied[partition] = mirror.SwitchOffsets.ElementAtOrDefault(partition.Partition);
        }
        var wanted = _pending.RecordEnds;
        var lagging = partitions.FindAll(one => copied.GetValueOrDefault(one) < wanted.GetValueOrDefault(one));
        if (lagging.Count == 0)
        {
            var covered = _pending.ProgressEnds;
            _pending = null;
            return covered;
        }
        if (needsAll || nowMs - _pending.TimeMs > MaxQuietWaitMs)
            throw new KafkaException(ErrorCode.RequestTimedOut, $"Their offsets wait for the records of {lagging[0]}");
        return null;
    }

    // The last refresh can lack a topic that a connector has just created.
    private async Task<List<TopicPartition>> ListPartitionsAsync(bool needsAll, CancellationToken cancellation)
    {
        // A connector of the source can outlast the failover of its topic, and must repeat what it has written since.
        // The last topics of a link could never be promoted if they waited for those records.
        var stopped = state.Mirrors
            .Where(mirror => needsAll ? mirror.IsStopped : mirror.Stopped == MirrorTopic.Promoted)
            .Select(mirror => mirror.Name);
        var notCopied = state.OtherTopics.Concat(stopped).ToHashSet();
        var topics = await state.Source.ListTopicsAsync(false, cancellation);
        return [.. topics.Where(topic => state.SourceTopics.IsSelected(topic.Name) && !notCopied.Contains(topic.Name))
            .SelectMany(topic => topic.Partitions.Select(one => new TopicPartition(topic.Name, one.Index)))];
    }

    private sealed record Cut(
        Dictionary<TopicPartition, long> ProgressEnds, Dictionary<TopicPartition, long> RecordEnds, long TimeMs);
}

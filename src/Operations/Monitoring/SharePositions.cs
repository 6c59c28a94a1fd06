using System.Collections.Concurrent;

namespace Platform.Operations.Monitoring;

/// <summary>A share group has no committed offset. Its position is the log end offset minus its lag.</summary>
/// <param name="StartOffset">The offset of the first record that the group has not completed.</param>
/// <param name="EndOffset">The log end offset, which is read after the lag.</param>
/// <param name="Offset">The position.</param>
internal sealed record SharePosition(long StartOffset, long EndOffset, long Offset)
{
    /// <summary>
    /// Records that arrive between the two requests would look like progress, and end a stall. So the position stays
    /// while any log end offset between the previous one and this one explains it.
    /// </summary>
    public static SharePosition Next(SharePosition? before, long startOffset, long lag, long endOffset)
    {
        // Brokers before Kafka 4.2 do not report the lag.
        if (lag < 0 || endOffset < 0)
            return new SharePosition(startOffset, endOffset, startOffset);
        if (before is { EndOffset: >= 0 } && before.StartOffset == startOffset
            && before.EndOffset - lag <= before.Offset && before.Offset <= endOffset - lag)
            return before with { EndOffset = endOffset };
        return new SharePosition(startOffset, endOffset, endOffset - lag);
    }
}

/// <summary>Reads the positions of share groups. Different groups can be read concurrently.</summary>
internal sealed class SharePositions(AdminClient admin)
{
    private readonly ConcurrentDictionary<string, Dictionary<TopicPartition, SharePosition>> _byGroup = new();

    public async Task<Dictionary<TopicPartition, OffsetAndMetadata>> ReadAsync(
        string groupId, CancellationToken cancellation)
    {
        var partitions = await admin.DescribeSharePartitionsAsync(groupId, cancellation);
        var ends = await admin.ListOffsetsAsync(partitions.Keys, OffsetSpec.Latest, cancellation);
        var before = _byGroup.GetValueOrDefault(groupId);
        var positions = new Dictionary<TopicPartition, SharePosition>(partitions.Count);
        foreach (var (id, partition) in partitions)
        {
            var end = ends.GetValueOrDefault(id) is { Error: ErrorCode.None } found ? found.Offset : -1;
            var previous = before?.GetValueOrDefault(id);
            positions[id] = SharePosition.Next(previous, partition.StartOffset, partition.Lag, end);
        }
        _byGroup[groupId] = positions;
        return positions.ToDictionary(static one => one.Key, static one => new OffsetAndMetadata(one.Value.Offset));
    }

    /// <summary>Bounds the memory by the number of groups that exist.</summary>
    public void Trim(IReadOnlyList<GroupListing> groups)
    {
        if (_byGroup.Count <= groups.Count)
            return;
        foreach (var deleted in _byGroup.Keys.Except(groups.Select(static group => group.GroupId)))
            _byGroup.TryRemove(deleted, out _);
    }
}

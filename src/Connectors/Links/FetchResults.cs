using Platform.Operations.Copying;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;

namespace Platform.Connectors.Links;

/// <summary>Turns the source's response for one partition into batches to append, a problem or a failure.</summary>
internal static class FetchResults
{
    private const int EmptyFetchesUntilEnd = 3;

    /// <summary>Stores the source's offsets. Returns false if the copier has lost the partition.</summary>
    public static bool IsUsable(LinkedPartition partition, FetchResponse.PartitionData data, long sentMs)
    {
        if (data.ErrorCode != ErrorCode.None)
        {
            var advice = data.ErrorCode == ErrorCode.TopicAuthorizationFailed ? " Allow Read on the topic." : "";
            MirrorWriter.Release(
                partition, $"The source rejects the fetch of {partition.Id}: {data.ErrorCode.Describe()}{advice}");
            return false;
        }
        if (data.PreferredReadReplica >= 0)
        {
            MirrorWriter.Release(
                partition, $"The source sends no records of {partition.Id}, but refers to a follower. "
                + "Its replica.selector.class must let clients without a rack read from the leader.");
            return false;
        }
        if (data.DivergingEpoch is { EndOffset: >= 0 } diverging)
        {
            partition.Fail(LinkRules.Divergence(partition.Id, diverging.EndOffset));
            return false;
        }
        partition.SourceStart = Math.Max(partition.SourceStart, data.LogStartOffset);
        partition.OnSourceEnd(data.HighWatermark, sentMs);
        return true;
    }

    /// <summary>Returns null if there is nothing to append.</summary>
    public static FetchedCopy? Read(LinkedPartition partition, FetchResponse.PartitionData data, bool isResponseEmpty)
    {
        var position = partition.Position!;
        var hasRecords = data.Records.SizeInBytes > 0;
        var lacksRecords = isResponseEmpty && data.LastStableOffset > position.FetchOffset;
        partition.EmptyFetches = lacksRecords ? partition.EmptyFetches + 1 : 0;
        var hasCompactedEnd = partition.EmptyFetches >= EmptyFetchesUntilEnd
            && CanEndWithoutBatch(partition.Topic.Source!);
        if (!hasRecords && !hasCompactedEnd && position.TargetEnd == position.FetchOffset)
        {
            partition.Problem = null;
            return null;
        }
        var copy = new FetchedCopy(position, data.Records.SizeInBytes);
        if (FindFailure(partition, copy, data, hasCompactedEnd) is { } failure)
            partition.Fail(failure);
        else if (!copy.Bytes.IsEmpty)
            return copy;
        copy.Dispose();
        return null;
    }

    private static string? FindFailure(
        LinkedPartition partition, FetchedCopy copy, FetchResponse.PartitionData data, bool hasCompactedEnd)
    {
        var position = partition.Position!;
        try
        {
            if (hasCompactedEnd)
                copy.SkipTo(data.LastStableOffset);
            else
                copy.Read(data);
        }
        catch (CorruptRecordException error)
        {
            return $"The source of {partition.Id} cannot be read after offset {position.FetchOffset}: {error.Message}";
        }
        if (copy.Overlaps)
            return $"The source of {partition.Id} was truncated: its batches differ below {position.TargetEnd}.";
        return null;
    }

    // Compaction can remove the last batches of a log. A slow read from remote storage also returns no records.
    private static bool CanEndWithoutBatch(MirrorTopic source) =>
        source.IsCompacted && !source.Configs.Any(
            config => config is { Name: "remote.storage.enable" or "confluent.tier.enable", Value: "true" });
}

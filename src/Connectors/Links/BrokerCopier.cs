using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Network;
using Platform.Operations.Copying;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;

namespace Platform.Connectors.Links;

/// <summary>
/// Fetches the partitions that one source broker leads, and appends their batches to the mirror topics.
/// </summary>
internal sealed class BrokerCopier(LinkState state, int broker)
{
    // With its headers, the response still fits a pooled buffer of 4 MiB.
    private const int FetchBytes = (4 << 20) - (128 << 10);
    private const int PartitionFetchBytes = 1 << 20;
    private const int MaxWaitMs = 500;
    private const int IdleMs = 100;
    private const int EmptyFetchesUntilEnd = 3;

    /// <summary>During a longer pause between two fetches, a topic without an id could be replaced unnoticed.</summary>
    private const int MaxPauseMs = 3000;

    private readonly BatchReader _reader = new(FetchBytes, MaxWaitMs)
    {
        PartitionMaxBytes = PartitionFetchBytes,
        ReadsCommitted = true,
        Session = new BatchSession(),
    };

    private readonly MirrorWriter _writer = new(state.Target.Cluster);
    private readonly TombstoneGuard _tombstones = new(state);

    /// <summary>
    /// A full response ends early, so the next full fetch starts after the partitions that it has served.
    /// </summary>
    private int _rotation;

    private long _lastRunMs;

    public async Task CopyOnceAsync(CancellationToken cancellation)
    {
        var partitions = TakePartitions();
        if (await _tombstones.TakeAdmittedAsync() is var (admitted, last))
        {
            using (last)
                await _writer.AppendAsync(new() { [admitted] = last }, cancellation);
            return;
        }
        if (partitions.Count == 0)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(IdleMs), state.Settings.Context.Time, cancellation);
            return;
        }
        var copies = new Dictionary<LinkedPartition, FetchedCopy>();
        try
        {
            await FetchAsync(partitions, copies, cancellation);
            await _writer.AppendAsync(copies, cancellation);
        }
        catch (KafkaException error)
        {
            foreach (var partition in partitions.Where(partition => partition.Position?.SourceLeader == broker))
                MirrorWriter.Release(partition, $"Broker {broker} of the source is unavailable: {error.Message}");
        }
        finally
        {
            foreach (var copy in copies.Values)
                copy.Dispose();
        }
    }

    private List<LinkedPartition> TakePartitions()
    {
        var metadata = state.Source.Cluster.Metadata;
        var nowMs = state.Settings.Context.Time.SteadyMs();
        var hasPaused = nowMs - _lastRunMs > MaxPauseMs;
        _lastRunMs = nowMs;
        var partitions = new List<LinkedPartition>();
        foreach (var (_, topic) in state.Topics)
        {
            var continues = topic.IsCopying && (!hasPaused || topic.Source!.HasId);
            foreach (var partition in topic.Partitions)
            {
                if (partition.Position is not { } position || position.SourceLeader != broker)
                    continue;
                // A leader that is cut off from its cluster would respond without errors and without records.
                // A new leader of the mirror may lack records, which no append would reveal while the source is idle.
                if (!continues || metadata.Partition(partition.Id)?.LeaderId != broker
                    || partition.TargetLeaderEpoch != position.TargetLeaderEpoch)
                    partition.Position = null;
                else if (!_tombstones.Holds(partition))
                    partitions.Add(partition);
            }
        }
        _rotation %= Math.Max(1, partitions.Count);
        return [.. partitions[_rotation..], .. partitions[.._rotation]];
    }

    private async Task FetchAsync(
        List<LinkedPartition> partitions, Dictionary<LinkedPartition, FetchedCopy> copies,
        CancellationToken cancellation)
    {
        var connection = await state.Source.Cluster.ConnectAsync(
            Destination.Node(broker), ConnectionUse.Fetch, cancellation);
        var sentMs = state.Settings.NowMs;
        using var response = await _reader.FetchAsync(connection, partitions.ConvertAll(PositionOf), cancellation);
        var isEmpty = response.ThrottleTimeMs == 0
            && response.Partitions.Values.All(static data => data.Records.SizeInBytes == 0);
        var lastServed = -1;
        foreach (var (index, partition) in partitions.Index())
        {
            if (!response.Partitions.TryGetValue(partition.Id, out var data))
                continue;
            if (IsUsable(partition, data, sentMs) && Read(partition, data, isEmpty) is { } copy
                && _tombstones.Admits(partition, copy, cancellation))
                copies[partition] = copy;
            if (data.Records.SizeInBytes > 0)
                lastServed = index;
        }
        _rotation += lastServed + 1;
    }

    private static FetchPosition PositionOf(LinkedPartition partition)
    {
        var position = partition.Position!;
        var topicId = partition.Topic.Source!.Metadata.Id;
        return new(partition.Id, position.FetchOffset, topicId, position.SourceLeaderEpoch, position.LastEpoch);
    }

    private static bool IsUsable(LinkedPartition partition, FetchResponse.PartitionData data, long sentMs)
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
    private static FetchedCopy? Read(LinkedPartition partition, FetchResponse.PartitionData data, bool isResponseEmpty)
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

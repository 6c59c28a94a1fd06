using System.Collections.Concurrent;
using Platform.Cluster.Sharing.State;
using Platform.Storage;

namespace Platform.Broker.Coordination;

/// <summary>
/// Keeps <c>__share_group_state</c> short. Compaction would take away changes that Apache Kafka writes between two snapshots, so that records are deleted
/// from the front instead: now and then all states are written again, and once these are committed everything before them goes.
/// </summary>
internal sealed class ShareStatePruning(CoordinatorRuntime runtime, ICoordinatorLog log, TimeProvider time)
{
    /// <summary>How often it looks, as Kafka does.</summary>
    public const int IntervalMs = 5 * 60 * 1_000;

    // States are written again when ten times as many records have come since the last time, and never for a few.
    private const int Growth = 10;
    private const int LeastRecords = 1_000;

    private readonly ConcurrentDictionary<int, Rewrite> _last = [];
    private long _nextMs = time.SteadyMs() + IntervalMs;

    /// <summary>Looks when it is time to.</summary>
    public void OnTick()
    {
        var (nowMs, nextMs) = (time.SteadyMs(), Volatile.Read(ref _nextMs));
        if (nowMs < nextMs || Interlocked.CompareExchange(ref _nextMs, nowMs + IntervalMs, nextMs) != nextMs)
            return;
        foreach (var number in runtime.Partitions)
        {
            var partition = new TopicPartition(ShareCoordinator.Topic, number);
            if (runtime.LeaderEpochOf(number) is { } epoch)
                runtime.RunOrQueue(partition, () => Prune(partition, epoch));
        }
    }

    private void Prune(TopicPartition partition, int epoch)
    {
        var last = _last.GetValueOrDefault(partition.Partition);
        // What was written in an epoch that others have ended may be gone.
        if (last.EndOffset > 0 && log.HighWatermark(partition, last.LeaderEpoch) >= last.EndOffset)
            log.DeleteBefore(partition, last.Before);
        var committed = log.HighWatermark(partition, epoch);
        if (committed - last.Before < LeastRecords)
            return;
        var isWritten = false;
        var error = runtime.Invoke(partition.Partition, epoch, (shard, nowMs) =>
        {
            isWritten = ((ShareStateShard)shard).TryRewrite((committed - last.Before) / Growth, nowMs, out var records);
            return records;
        });
        if (isWritten && error == ErrorCode.None)
            _last[partition.Partition] = new(epoch, committed, log.Read(partition, committed, maxBytes: 1).LogEndOffset);
    }

    // All states were written again up to an offset, so that nothing before another one is needed.
    private readonly record struct Rewrite(int LeaderEpoch, long Before, long EndOffset);
}

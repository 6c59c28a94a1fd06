using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Storage;

namespace Platform.Broker.Apis.Data;

/// <summary>
/// Keeps the order of producers without idempotence when a full disk gets space again. The broker cannot tell a retry
/// from a request that was sent behind the rejected one. It therefore rejects both, and closes the connection: on a new
/// one, the producer starts with its oldest record. Thread-safe.
/// </summary>
internal sealed class FullDiskRejections(TimeProvider time)
{
    /// <summary>The default request.timeout.ms. After such a pause, no earlier request is still in flight.</summary>
    private const long InFlightMs = 30_000;

    // An entry ends with its connection.
    private readonly ConditionalWeakTable<ConnectionContext, ConcurrentDictionary<Partition, Rejection>> _all = [];

    // Saves the lookup on a broker whose disks were never full.
    private volatile bool _hasAny;

    /// <summary>Call it for each rejected batch without a producer id.</summary>
    public void OnRejected(Partition partition, ConnectionContext connection, in LogAppendInfo result)
    {
        if (result.Error != ErrorCode.KafkaStorageError || !partition.Log.LogDirectory.IsFull)
            return;
        _hasAny = true;
        _all.GetOrCreateValue(connection)[partition] = new Rejection(result, time.SteadyMs());
    }

    /// <summary>Returns an earlier rejection if the connection's next batch for the partition could overtake it.</summary>
    public LogAppendInfo? RepeatRejection(Partition partition, ConnectionContext connection)
    {
        if (!_hasAny || !_all.TryGetValue(connection, out var rejections))
            return null;
        if (!rejections.TryGetValue(partition, out var rejection))
            return null;
        var hasLeaderChanged = !partition.HasLedSince(rejection.Result.LeaderEpoch);
        if (hasLeaderChanged || time.SteadyMs() - rejection.AtMs > InFlightMs)
        {
            rejections.TryRemove(partition, out _);
            return null;
        }
        if (!partition.Log.LogDirectory.IsFull)
            connection.Disconnect($"{partition.Id.TopicPartition} has free space again, so the producer must retry in order");
        return rejection.Result;
    }

    private sealed record Rejection(LogAppendInfo Result, long AtMs);
}

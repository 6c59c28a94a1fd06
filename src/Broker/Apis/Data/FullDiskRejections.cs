using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Storage;

namespace Platform.Broker.Apis.Data;

/// <summary>
/// Keeps the order of producers without idempotence when a lack of disk space or file descriptors ends. The broker
/// cannot tell a retry from a request that was sent behind the rejected one. It therefore rejects both, and closes the
/// connection: on a new one, the producer starts with its oldest record. Thread-safe.
/// </summary>
internal sealed class FullDiskRejections
{
    // An entry ends with its connection. It has no timeout, because throttling can delay a request for minutes.
    private readonly ConditionalWeakTable<ConnectionContext, ConcurrentDictionary<Partition, LogAppendInfo>> _all = [];

    // Saves the lookup on a broker that has never rejected a batch in this way.
    private volatile bool _hasAny;

    /// <summary>Call it for each rejected batch without a producer id.</summary>
    public void OnRejected(Partition partition, ConnectionContext connection, in LogAppendInfo result)
    {
        // A failed directory accepts no later batch either.
        if (result.Error != ErrorCode.KafkaStorageError || partition.Log.LogDirectory.Failure is not null)
            return;
        _hasAny = true;
        _all.GetOrCreateValue(connection)[partition] = result;
    }

    /// <summary>Returns an earlier rejection if the connection's next batch for the partition could overtake it.</summary>
    public LogAppendInfo? RepeatRejection(Partition partition, ConnectionContext connection)
    {
        if (!_hasAny || !_all.TryGetValue(connection, out var rejections))
            return null;
        if (!rejections.TryGetValue(partition, out var rejection))
            return null;
        if (!partition.HasLedSince(rejection.LeaderEpoch))
        {
            rejections.TryRemove(partition, out _);
            return null;
        }
        if (!partition.Log.LogDirectory.IsFull)
            connection.Disconnect($"{partition.Id.TopicPartition} rejected a batch, so the producer must retry in order");
        return rejection;
    }
}

using Platform.Storage;
using Platform.Storage.Checkpoints;
using Platform.Storage.Logs;

namespace Platform.Broker.Replication;

/// <summary>The result of comparing a follower's log with the removal point in a fetch response.</summary>
internal enum RemovalCheck
{
    /// <summary>The response continues the log.</summary>
    Append,

    /// <summary>The follower must drop the response.</summary>
    FetchAgain,

    /// <summary>The log was truncated fully, and the follower must drop the response.</summary>
    CopyAgain,
}

/// <content>Keeps compaction from removing a tombstone or marker unnoticed by a replica (ADR 44).</content>
internal sealed partial class Partition
{
    // From the leader's last fetch response. Apache Kafka and older releases report none, which is 0.
    private long _replicatedOffset;

    /// <summary>A follower calls it before it appends a fetch response.</summary>
    /// <exception cref="KafkaStorageException">The log directory is full or has failed.</exception>
    public RemovalCheck CheckRemovals(int leaderEpoch, FetchResponse.PartitionData data)
    {
        Volatile.Write(ref _replicatedOffset, data.ReplicatedOffset);
        var isBehind = data.RemovalEndOffset > Log.LogEndOffset;
        if (!isBehind && !Log.Removals.IsBeyondLogEnd)
            return RemovalCheck.Append;
        if (data.RemovalVersion == RemovalPoint.Changing)
            return RemovalCheck.FetchAgain;
        var leaderPoint = new RemovalPoint(data.RemovalEndOffset, data.RemovalVersion);
        using (BeginExclusiveWrite())
        {
            // The append rejects a response of an earlier epoch.
            if (!IsFollowing(leaderEpoch))
                return RemovalCheck.Append;
            if (!Log.Removals.HasMissed(leaderPoint))
            {
                Log.Removals.PrepareAppend(leaderPoint);
                return RemovalCheck.Append;
            }
            Cut(log =>
            {
                _future?.TruncateFullyAndStartAt(data.LogStartOffset);
                log.TruncateFullyAndStartAt(data.LogStartOffset);
            });
            return RemovalCheck.CopyAgain;
        }
    }

    private void ReportRemovals(FetchResponse.PartitionData data, RemovalPoint beforeRead)
    {
        var point = Log.Removals.Point;
        data.RemovalEndOffset = point.EndOffset;
        data.RemovalVersion = point == beforeRead ? point.Version : RemovalPoint.Changing;
        if (!Log.Config.CleanupPolicy.HasFlag(CleanupPolicies.Compact))
            return;
        lock (_lock)
            data.ReplicatedOffset = _leader?.ReplicatedOffset() ?? 0;
    }

    private RemovalLimits ReplicaProgress()
    {
        lock (_lock)
        {
            if (_leader is { } leader)
                return new RemovalLimits(leader.ReplicatedOffset(), leader.CatchUpOffset(context.NowMs));
            return RemovalLimits.None with { ReplicatedOffset = Volatile.Read(ref _replicatedOffset) };
        }
    }
}

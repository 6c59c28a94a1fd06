using Platform.Broker.Network;

namespace Platform.Broker.Replication;

/// <summary>Waits until the high watermark of a partition has reached an offset: acks=all, and coordinators.</summary>
internal sealed class WatermarkWait(Partition partition, long offset, int leaderEpoch, TimeProvider time) : DelayedOperation
{
    private readonly TaskCompletionSource<ErrorCode> _result = new();

    /// <summary>None when the offset is committed, or NotEnoughReplicasAfterAppend when too few replicas are in sync by
    /// then; NotLeaderOrFollower when the lead was lost; KafkaStorageError when the disk failed; else
    /// RequestTimedOut.</summary>
    public Task<ErrorCode> Result => _result.Task;

    /// <inheritdoc/>
    protected override bool IsSatisfied(int place) => partition.Log.HighWatermark >= offset || IsOffline
        || !partition.HasLedSince(leaderEpoch);

    /// <inheritdoc/>
    protected override void OnComplete()
    {
        var isReplicated = partition.Log.HighWatermark >= offset;
        var result = !partition.HasLedSince(leaderEpoch) ? ErrorCode.NotLeaderOrFollower
            : isReplicated ? partition.CheckCommitted(leaderEpoch)
            : IsOffline ? ErrorCode.KafkaStorageError
            : ErrorCode.RequestTimedOut;
        TurnQueue.Resume(time, () => _result.SetResult(result));
        partition.WatermarkWatchers.Forget();
    }

    private bool IsOffline => partition.Log.LogDirectory.Failure is not null;
}

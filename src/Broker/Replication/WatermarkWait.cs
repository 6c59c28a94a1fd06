using Platform.Broker.Network;

namespace Platform.Broker.Replication;

/// <summary>Waits until the high watermark of a partition has reached an offset.</summary>
internal sealed class WatermarkWait(Partition partition, long offset, int leaderEpoch, TimeProvider time) : DelayedOperation
{
    private readonly TaskCompletionSource<ErrorCode> _result = new();

    /// <summary>None when the offset is committed, or NotEnoughReplicasAfterAppend when too few replicas are in sync by
    /// then; NotLeaderOrFollower when the lead was lost; KafkaStorageError when the disk failed; else
    /// RequestTimedOut.</summary>
    public Task<ErrorCode> Result => _result.Task;

    /// <summary>The result of such a wait, or null while it continues.</summary>
    public static ErrorCode? Outcome(Partition partition, long offset, int leaderEpoch)
    {
        // The leadership is checked afterwards, because another leader's records can take these offsets.
        if (partition.Log.HighWatermark >= offset)
            return partition.CheckCommitted(leaderEpoch);
        if (!partition.HasLedSince(leaderEpoch) || partition.IsHandedOver)
            return ErrorCode.NotLeaderOrFollower;
        return partition.Log.LogDirectory.Failure is null ? null : ErrorCode.KafkaStorageError;
    }

    /// <inheritdoc/>
    protected override bool IsSatisfied(int place) => Outcome(partition, offset, leaderEpoch) is not null;

    /// <inheritdoc/>
    protected override void OnComplete()
    {
        var result = Outcome(partition, offset, leaderEpoch) ?? ErrorCode.RequestTimedOut;
        TurnQueue.Resume(time, () => _result.SetResult(result));
        partition.WatermarkWatchers.Forget();
    }
}

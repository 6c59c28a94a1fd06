using Platform.Cluster.Replication;
using Platform.Storage;

namespace Platform.Broker.Replication;

/// <content>What a fetcher does to the log while another broker leads. Nothing happens once the epoch is over: the answer
/// of an old leader may arrive after the new one was announced.</content>
internal sealed partial class Partition
{
    private volatile bool _isSpareFollower;

    /// <summary>True if the partition has enough in-sync replicas without this one.</summary>
    public bool IsSpareFollower
    {
        get => _isSpareFollower;
        set => _isSpareFollower = value;
    }

    /// <summary>True if a follower's append must run on the threads of the log directory.</summary>
    public bool DoFollowerAppendsBlock => Io.IsSlow || Log.Config is { FlushOnAck: true } or { FlushMessages: not long.MaxValue };

    /// <summary>What the log holds, for the next fetch.</summary>
    public FollowedLog Followed =>
        new(Log.LogStartOffset, Log.LogEndOffset, Log.HighWatermark, Log.LatestEpoch);

    /// <summary>Appends what the leader sent, and takes over its high watermark and log start.</summary>
    /// <param name="records">Batches; none when there is nothing new.</param>
    /// <param name="leaderEpoch">Epoch of the leader.</param>
    /// <param name="leaderHighWatermark">Its high watermark.</param>
    /// <param name="leaderLogStart">Start of its log.</param>
    /// <exception cref="KafkaStorageException">The log directory failed, now or before.</exception>
    public LogAppendInfo AppendAsFollower(
        ReadOnlyMemory<byte> records, int leaderEpoch, long leaderHighWatermark, long leaderLogStart)
    {
        var watermark = Log.HighWatermark;
        var appended = AppendInEpoch(records, leaderEpoch, leaderHighWatermark, leaderLogStart);
        // Consumers may wait at a follower, too (KIP-392).
        if (Log.HighWatermark > watermark)
            CheckConsumerFetches();
        return appended;
    }

    private LogAppendInfo AppendInEpoch(
        ReadOnlyMemory<byte> records, int leaderEpoch, long leaderHighWatermark, long leaderLogStart)
    {
        using (BeginExclusiveWrite())
        {
            if (!IsFollowing(leaderEpoch))
                return Refused(ErrorCode.FencedLeaderEpoch);
            var appended = AppendFetched(records, leaderEpoch);
            // On a full disk, retention and DeleteRecords need the leader's offsets to free space.
            if (appended.Error is not (ErrorCode.None or ErrorCode.KafkaStorageError))
                return appended;
            // The next fetch tells the leader that this replica holds the records.
            if (Log.Config.FlushOnAck && !records.IsEmpty && appended.Error == ErrorCode.None)
                Log.Flush();
            Log.UpdateHighWatermark(FollowerReplica.HighWatermark(leaderHighWatermark, Log.LogEndOffset));
            if (leaderLogStart > Log.LogStartOffset)
                Log.MaybeIncrementLogStartOffset(leaderLogStart);
            return appended;
        }
    }

    private LogAppendInfo AppendFetched(ReadOnlyMemory<byte> records, int leaderEpoch)
    {
        // The reserve is for the replicas that producers wait for. The error also makes the fetcher back off.
        if (IsSpareFollower && Log.LogDirectory.IsInReserve)
            return Refused(ErrorCode.KafkaStorageError) with { ErrorMessage = "the log directory has no free space" };
        return records.IsEmpty ? default : Log.AppendAsFollower(records, leaderEpoch);
    }

    /// <summary>Cuts the log where it stops being the leader's.</summary>
    /// <param name="leaderEpoch">Epoch of the leader.</param>
    /// <param name="epoch">The leader's largest epoch at or below the last one here.</param>
    /// <param name="endOffset">Where that epoch ends at the leader.</param>
    /// <returns>Where it was cut; null when this broker no longer follows in that epoch.</returns>
    /// <exception cref="KafkaStorageException">The log directory failed, now or before.</exception>
    public long? TruncateToLeader(int leaderEpoch, int epoch, long endOffset)
    {
        using (BeginExclusiveWrite())
        {
            if (!IsFollowing(leaderEpoch))
                return null;
            var offset = FollowerReplica.TruncationPoint(epoch, endOffset, Log.LogEndOffset, Log.EndOffsetForEpoch);
            Cut(log => log.TruncateTo(offset));
            return offset;
        }
    }

    /// <summary>Brings the log back into the range of the leader's.</summary>
    /// <returns>False when this broker no longer follows in that epoch.</returns>
    /// <exception cref="KafkaStorageException">The log directory failed, now or before.</exception>
    public bool ReturnToRange(int leaderEpoch, OutOfRangeStep step)
    {
        using (BeginExclusiveWrite())
        {
            if (!IsFollowing(leaderEpoch))
                return false;
            if (step.StartsOver)
                Cut(log => log.TruncateFullyAndStartAt(step.Offset));
            else
                Cut(log => log.TruncateTo(step.Offset));
            return true;
        }
    }

    /// <summary>Starts the log anew where the leader's local log begins; what is before that is in remote storage.</summary>
    /// <returns>False when this broker no longer follows in that epoch.</returns>
    /// <exception cref="KafkaStorageException">The log directory failed, now or before.</exception>
    public bool RebuildFromRemote(int leaderEpoch, long localStart, long logStart, ReadOnlyMemory<byte> leaderEpochs,
        ReadOnlyMemory<byte> producerSnapshot)
    {
        using (BeginExclusiveWrite())
        {
            if (!IsFollowing(leaderEpoch))
                return false;
            Cut(log => log.RebuildFromRemote(localStart, logStart, leaderEpochs, producerSnapshot));
            return true;
        }
    }

    private bool IsFollowing(int leaderEpoch)
    {
        lock (_lock)
            return _leader is null && LeaderEpoch == leaderEpoch && LeaderId >= 0;
    }
}

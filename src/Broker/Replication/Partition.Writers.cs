using Platform.Cluster.Replication;

namespace Platform.Broker.Replication;

/// <content>
/// Access to the log for writes. A write does not hold the partition's lock, so a stalled disk delays neither a change of
/// leader nor a follower's fetch. A leader's appends share the log, and validate their records in parallel. Every other write
/// is exclusive.
/// </content>
internal sealed partial class Partition
{
    private const int StallCheckMs = 100;
    private const int MaxLogLockWaitMs = 2;

    // Taken before the partition's lock.
    private readonly ReaderWriterLockSlim _logAccess = new();

    // The number of writes in flight. Changed under the partition's lock.
    private int _writers;

    // True while a high watermark waits for the log's lock on a thread of the directory. Guarded by the partition's lock.
    private bool _isWatermarkQueued;

    /// <summary>True while a write is in flight. It may have started in an earlier leader epoch.</summary>
    public bool IsWriting => Volatile.Read(ref _writers) > 0;

    private ExclusiveWrite BeginExclusiveWrite()
    {
        _logAccess.EnterWriteLock();
        return new ExclusiveWrite(this);
    }

    // For a role change, which the partition's later role changes wait for.
    private bool TryBeginExclusiveWriteUnlessStalled(out ExclusiveWrite write)
    {
        while (Io.Directory.Health != DiskHealth.Stalled)
        {
            if (!_logAccess.TryEnterWriteLock(StallCheckMs))
                continue;
            write = new ExclusiveWrite(this);
            return true;
        }
        write = default;
        return false;
    }

    // The log's own lock may be held by a write. The last writer then publishes the high watermark when it has finished.
    private void PublishHighWatermark()
    {
        Invariant.Check(_lock.IsHeldByCurrentThread, "The partition's lock is not held.");
        if (_leader is not { } leader || _writers > 0 || _isWatermarkQueued || leader.HighWatermark <= Log.HighWatermark)
            return;
        if (Log.TryUpdateHighWatermark(leader.HighWatermark, MaxLogLockWaitMs))
            return;
        // Retention and compaction also hold that lock during disk calls.
        _isWatermarkQueued = true;
        Io.Directory.Writes.Queue(PublishQueuedHighWatermark);
    }

    private void PublishQueuedHighWatermark()
    {
        using (BeginExclusiveWrite())
        {
            long highWatermark;
            lock (_lock)
            {
                _isWatermarkQueued = false;
                highWatermark = _leader?.HighWatermark ?? -1;
            }
            Log.UpdateHighWatermark(highWatermark);
        }
        NotifyWatchers();
    }

    private readonly ref struct ExclusiveWrite
    {
        private readonly Partition _partition;

        /// <summary>Takes over the write lock.</summary>
        public ExclusiveWrite(Partition partition)
        {
            _partition = partition;
            lock (partition._lock)
                partition._writers++;
        }

        public void Dispose()
        {
            lock (_partition._lock)
            {
                _partition._writers--;
                _partition.PublishHighWatermark();
            }
            _partition._logAccess.ExitWriteLock();
        }
    }
}

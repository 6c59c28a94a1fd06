using Platform.Storage;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Replication;

/// <content>Topics with <c>platform.flush.on.ack</c>: a record counts as held by a replica only once it is on its disk, so
/// that acks=all and consumers wait for the disks, not for the page caches.</content>
internal sealed partial class Partition
{
    private GroupCommit? _commits;

    private bool HasUnflushedRecords => Log.Config.FlushOnAck && Log.RecoveryPoint < Log.LogEndOffset && Log.LogDirectory.Failure is null;

    /// <summary>Retries a follower's flush that failed. Its next fetch tells the leader that the records are on disk.</summary>
    /// <returns>False when they are still not flushed.</returns>
    public bool TryFlushBeforeFetch()
    {
        if (Io.IsSlow && HasUnflushedRecords)
        {
            RequestFlush();
            return false;
        }
        try
        {
            FlushWhatCounts();
            return true;
        }
        catch (Exception error) when (error is KafkaStorageException or ObjectDisposedException)
        {
            return false;
        }
    }

    // A process that was killed leaves records that no disk has yet; to the next one they look like all the others.
    private void FlushWhatCounts()
    {
        if (HasUnflushedRecords)
            Log.Flush();
    }

    private void RequestFlush()
    {
        lock (_lock)
            _commits ??= new GroupCommit(FlushAndCount, () => Io.Directory.Flushes);
        _commits.Request();
    }

    private void FlushAndCount()
    {
        // Only the next append would retry this flush.
        using var wait = DescriptorWait.Begin();
        try
        {
            Log.Flush();
        }
        catch (Exception error) when (error is KafkaStorageException or ObjectDisposedException)
        {
            // The directory is offline, or the partition deleted: who waits learns it now and not by a timeout.
            NotifyWatchers();
            return;
        }
        lock (_lock)
        {
            _leader?.OnLocalAppend(Log.RecoveryPoint, context.NowMs);
            PublishHighWatermark();
        }
        NotifyWatchers();
    }
}

using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Logs;

namespace Platform.Storage.Manager;

/// <content>The checkpoints: offsets of all partitions of a directory in one file each.</content>
public sealed partial class LogManager
{
    /// <summary>Writes the high watermarks; to be called every
    /// <c>replica.high.watermark.checkpoint.interval.ms</c>. Costs nothing while nothing changes.</summary>
    public void CheckpointHighWatermarks(LogDirectory? only = null) => CheckpointHighWatermarks(only, isLast: false);

    private void CheckpointHighWatermarks(LogDirectory? only, bool isLast)
    {
        foreach (var directory in StatesOf(only))
        {
            var changes = directory.Directory.Changes;
            if (changes == directory.ChangesAtCheckpoint && !isLast)
                continue;
            if (CheckpointHighWatermarks(directory))
                directory.ChangesAtCheckpoint = changes;
        }
    }

    /// <summary>Writes up to where each log is flushed; to be called every
    /// <c>log.flush.offset.checkpoint.interval.ms</c>.</summary>
    public void CheckpointRecoveryPoints(LogDirectory? only = null)
    {
        foreach (var directory in StatesOf(only))
            CheckpointRecoveryPoints(directory);
    }

    /// <summary>Writes the log start offsets that no segment begins with, and those of all tiered logs; to be called
    /// every <c>log.flush.start.offset.checkpoint.interval.ms</c>.</summary>
    public void CheckpointLogStartOffsets(LogDirectory? only = null)
    {
        foreach (var directory in StatesOf(only))
            CheckpointLogStartOffsets(directory);
    }

    private bool CheckpointLogStartOffsets(LogDirectoryState directory) => Checkpoint(
        directory, directory.LogStartOffsets, static log => log.LogStartOffset,
        static log => log.NeedsLogStartCheckpoint);

    /// <summary>Writes up to where logs are compacted.</summary>
    public void CheckpointCleanedOffsets(LogDirectory? only = null)
    {
        foreach (var directory in StatesOf(only))
            CheckpointCleanedOffsets(directory);
    }

    /// <summary>Writes all of the above, after a partition has moved from one directory to another.</summary>
    public void CheckpointMove(LogDirectory? only = null)
    {
        CheckpointRecoveryPoints(only);
        CheckpointHighWatermarks(only);
        CheckpointLogStartOffsets(only);
        CheckpointCleanedOffsets(only);
    }

    private bool TryCheckpointAll(LogDirectoryState directory) =>
        CheckpointRecoveryPoints(directory)
        && CheckpointHighWatermarks(directory)
        && CheckpointLogStartOffsets(directory)
        && CheckpointCleanedOffsets(directory);

    // Before a new log is created: after a crash, it would be opened with the offsets of a deleted log with the same name.
    private void DropCheckpoints(LogDirectoryState directory, TopicPartition partition)
    {
        if (directory.RecoveryPoints.OnDisk(partition) is not null)
            RequireWritten(directory, CheckpointRecoveryPoints(directory));
        if (directory.HighWatermarks.OnDisk(partition) > 0)
            RequireWritten(directory, CheckpointHighWatermarks(directory));
        if (directory.LogStartOffsets.OnDisk(partition) is not null)
            RequireWritten(directory, CheckpointLogStartOffsets(directory));
        if (directory.CleanedOffsets.OnDisk(partition) is not null)
            RequireWritten(directory, CheckpointCleanedOffsets(directory));
        directory.Forget(partition);
    }

    // A checkpoint waits for descriptors, so a failure that leaves the directory online is a lack of space.
    private static void RequireWritten(LogDirectoryState directory, bool isWritten)
    {
        if (isWritten)
            return;
        directory.Directory.ThrowIfFailed();
        throw new DiskFullException(directory.Directory.Path);
    }

    private bool CheckpointHighWatermarks(LogDirectoryState directory) =>
        Checkpoint(directory, directory.HighWatermarks, static log => log.HighWatermark, static _ => true);

    private bool Checkpoint(LogDirectoryState directory, OffsetTable table, Func<UnifiedLog, long> offset,
        Func<UnifiedLog, bool> isKept)
    {
        // Truncation, compaction and tiering rely on their checkpoints.
        using var wait = DescriptorWait.Begin();
        return directory.Directory.Failure is null && table.Write(directory.Directory, () => Collect(directory, offset, isKept));
    }

    private List<KeyValuePair<TopicPartition, long>> Collect(
        LogDirectoryState directory, Func<UnifiedLog, long> offset, Func<UnifiedLog, bool> isKept)
    {
        var offsets = AllLogs.Where(log => log.LogDirectory == directory.Directory && isKept(log))
            .Select(log => KeyValuePair.Create(log.TopicPartition, offset(log))).ToList();
        if (!_futures.IsEmpty || _namesakes.Length > 0)
            offsets.Sort(static (a, b) => a.Key.CompareTo(b.Key));
        return offsets;
    }

    // A log that ends before the recovery point on disk has lost what was there. The log's own may be lower than that: after a
    // start that had to check everything.
    private void PrepareCut(LogDirectoryState directory, TopicPartition partition, long offset)
    {
        if (offset < directory.RecoveryPoints.OnDisk(partition))
            RequireWritten(directory, CheckpointRecoveryPoints(directory));
    }

    private bool CheckpointRecoveryPoints(LogDirectoryState directory) => Checkpoint(
        directory, directory.RecoveryPoints, static log => log.RecoveryPoint, static _ => true);

    private bool CheckpointCleanedOffsets(LogDirectoryState directory) => Checkpoint(directory,
        directory.CleanedOffsets, static log => log.CleanedOffset ?? 0, static log => log.CleanedOffset is not null);
}

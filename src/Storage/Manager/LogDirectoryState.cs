using System.Collections.Concurrent;
using Platform.Storage.Checkpoints;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Logs;

namespace Platform.Storage.Manager;

/// <summary>A log directory that this process holds: its lock, whose it is, and its checkpoints.</summary>
internal sealed class LogDirectoryState : IDisposable
{
    /// <summary>From so many unflushed logs on, flushing the whole volume is quicker than flushing each.</summary>
    internal const int VolumeSyncMin = 16;

    private readonly IFileSystem _files;
    private readonly IDisposable? _lock;
    private readonly IVolume? _volume;

    private LogDirectoryState(
        IFileSystem files, string path, MetaProperties properties, IDisposable @lock, LogManagerOptions options)
    {
        var activity = options.Time is { } time ? new DiskActivity(time) : null;
        if (activity is not null)
            files = new MonitoredFileSystem(files, activity);
        _files = files;
        _lock = @lock;
        _volume = files.OpenVolume(path);
        Directory = new LogDirectory(path)
        {
            Id = properties.DirectoryId,
            Reserve = options.ReserveBytes > 0 ? new DiskReserve(files, path, options.ReserveBytes) : null,
            FailsWhenFull = options.FailsWhenFull,
            Activity = activity,
            AppendCache = options.AppendCacheRings > 0
                ? new AppendCache(options.AppendCacheRings, options.AppendCacheRingBytes, activity)
                : null,
            WriteBehind = options.WritebackBytes > 0 ? new WriteBehind(options.WritebackBytes) : null,
        };
        Deletions = new DeletionQueue(files, OnDeletionFailed);
        Properties = properties;
        RecoveryPoints = new OffsetTable(files, path, OffsetCheckpoint.RecoveryPointFile);
        LogStartOffsets = new OffsetTable(files, path, OffsetCheckpoint.LogStartFile);
        HighWatermarks = new OffsetTable(files, path, OffsetCheckpoint.HighWatermarkFile);
        CleanedOffsets = new OffsetTable(files, path, OffsetCheckpoint.CleanerFile);
        CleanShutdown = new CleanShutdownFile(files, path);
    }

    // The disk does not even let us see whose directory it is: nothing but its path is ever used.
    private LogDirectoryState(IFileSystem files, string path, LogManagerOptions options, IOException failure)
    {
        _files = files;
        Directory = new LogDirectory(path);
        Directory.Fail("The log directory cannot be read", failure);
        Properties = new MetaProperties(options.ClusterId ?? "", options.NodeId, LogDirectory.UnknownId);
        RecoveryPoints = LogStartOffsets = HighWatermarks = CleanedOffsets = null!;
        CleanShutdown = null!;
        Deletions = new DeletionQueue(files);
    }

    /// <summary>The file system for everything in this directory.</summary>
    internal IFileSystem Files => _files;

    internal LogDirectory Directory { get; }
    internal MetaProperties Properties { get; }

    /// <summary>Logs in the directory, including those placed for creation; guarded by the manager's lock.</summary>
    internal int LogCount { get; set; }

    internal OffsetTable RecoveryPoints { get; }
    internal OffsetTable LogStartOffsets { get; }
    internal OffsetTable HighWatermarks { get; }
    internal OffsetTable CleanedOffsets { get; }
    internal CleanShutdownFile CleanShutdown { get; }

    /// <summary><see cref="LogDirectory.Changes"/> when the high watermarks were written last.</summary>
    internal long ChangesAtCheckpoint { get; set; } = -1;

    /// <summary><see cref="LogDirectory.Changes"/> when no log needed a flush; -1 if one may.</summary>
    internal long ChangesAtFlush { get; set; } = -1;

    internal DeletionQueue Deletions { get; }

    /// <summary>Logs that have moved to another directory, and stay open for their readers until they are due.</summary>
    internal ConcurrentQueue<(UnifiedLog Log, long DueMs)> Replaced { get; } = new();

    internal void CloseReplaced(long nowMs)
    {
        while (Replaced.TryPeek(out var replaced) && replaced.DueMs <= nowMs && Replaced.TryDequeue(out replaced))
            replaced.Log.Shutdown.ReleaseFiles();
    }

    internal void OnDeletionFailed(string path, IOException error) =>
        Directory.OnError($"Deleting {path} failed", error);

    /// <summary>Opens all, or none.</summary>
    internal static LogDirectoryState[] OpenAll(IFileSystem files, LogManagerOptions options)
    {
        var opened = new List<LogDirectoryState>();
        try
        {
            foreach (var path in options.LogDirectories)
                opened.Add(TryOpen(files, path, options));
            if (opened.TrueForAll(static state => state.Directory.Failure is not null))
                throw opened[0].Directory.Failure!;
            RequireDistinct(opened);
            return [.. opened];
        }
        catch
        {
            opened.ForEach(state => state.Dispose());
            throw;
        }
    }

    /// <summary>The partitions that the directory holds, in order, and copies on their way into it. Those on their way out are
    /// handed over for deletion.</summary>
    internal List<StoredPartition> ListPartitions(RetainedLogs retained)
    {
        var partitions = new List<StoredPartition>();
        foreach (var entry in _files.List(Directory.Path).Where(entry => entry.IsDirectory))
        {
            if (entry.Name.EndsWith(LogFileNames.RetainedDirectory, StringComparison.Ordinal))
                retained.Load(Directory, Path.Combine(Directory.Path, entry.Name));
            else if (entry.Name.EndsWith(LogFileNames.DeleteDirectory, StringComparison.Ordinal))
                Deletions.Add(Path.Combine(Directory.Path, entry.Name), isDirectory: true, long.MinValue);
            else if (LogFileNames.TryParseFuture(entry.Name, out var future))
                partitions.Add(new StoredPartition(future, entry.Name));
            else if (!IsSetAside(entry.Name) && LogFileNames.TryParsePartition(entry.Name, out var partition))
                partitions.Add(new StoredPartition(partition, entry.Name));
        }
        partitions.Sort(static (a, b) => a.Partition.CompareTo(b.Partition));
        return partitions;
    }

    /// <summary>A new partition must not inherit the offsets of a deleted one of the same name.</summary>
    internal void Forget(TopicPartition partition)
    {
        RecoveryPoints.Forget(partition);
        LogStartOffsets.Forget(partition);
        HighWatermarks.Forget(partition);
        CleanedOffsets.Forget(partition);
    }

    /// <summary>Closes logs in order. Many that were written since their last flush are flushed by one call.</summary>
    /// <param name="logs">The logs.</param>
    /// <param name="writeFile">Writes one more file for a closed log. Its second argument is true if it must flush that file.</param>
    /// <returns>False when a log could not be closed, so that the next start must recover the directory.</returns>
    internal bool TryClose(List<UnifiedLog> logs, Action<UnifiedLog, bool>? writeFile = null)
    {
        var unflushed = logs.Count(log => writeFile is not null || log.RecoveryPoint < log.LogEndOffset);
        if (_volume is null || unflushed < VolumeSyncMin)
            return logs.Count(log => TryRun(log.Close) && TryRun(() => writeFile?.Invoke(log, true))) == logs.Count;
        var closed = logs.FindAll(log => TryRun(log.Shutdown.CloseUnflushed) && TryRun(() => writeFile?.Invoke(log, false)));
        try
        {
            _volume.Sync();
        }
        catch (IOException error)
        {
            Directory.Fail("Flushing", error);
            return false;
        }
        closed.ForEach(static log => log.Shutdown.SetFlushed());
        return closed.Count == logs.Count;
    }

    /// <summary>Marks the shutdown as clean. Without the marker, the next start only takes longer.</summary>
    internal void MarkClean(long brokerEpoch)
    {
        if (Directory.Failure is null)
            TryRun(() => CleanShutdown.Write(brokerEpoch));
    }

    /// <summary>The epoch in the clean shutdown marker; -1 when there is none, or it cannot be read.</summary>
    internal long ReadBrokerEpoch()
    {
        var epoch = -1L;
        TryRun(() => epoch = CleanShutdown.ReadBrokerEpoch());
        return epoch;
    }

    /// <summary>Runs file operations of the start. A failure takes the directory offline, but a lack of descriptors fails the
    /// start.</summary>
    internal T AtStart<T>(string doing, Func<T> action)
    {
        try
        {
            return action();
        }
        catch (IOException error) when (error is not OutOfDescriptorsException)
        {
            throw Directory.Fail($"{doing} failed", error);
        }
    }

    public void Dispose()
    {
        _volume?.Dispose();
        _lock?.Dispose();
    }

    /// <summary>Runs file operations, and returns false if they fail. The directory's events report the error.</summary>
    internal bool TryRun(Action action)
    {
        try
        {
            action();
            return true;
        }
        catch (IOException error)
        {
            Directory.OnError("Accessing the log directory failed", error);
            return false;
        }
    }

    // A directory that is not ours ends the start; one whose disk is broken is offline, and the others serve.
    private static LogDirectoryState TryOpen(IFileSystem files, string path, LogManagerOptions options)
    {
        try
        {
            return Open(files, path, options);
        }
        catch (IOException error) when (error is not (LogDirectoryException or CorruptLogException or OutOfDescriptorsException))
        {
            return new LogDirectoryState(files, path, options, error);
        }
    }

    private static LogDirectoryState Open(IFileSystem files, string path, LogManagerOptions options)
    {
        if (!files.DirectoryExists(path) || MetaProperties.Read(files, path) is not { } properties)
            throw new LogDirectoryException(
                $"{path} is not formatted: it contains no {MetaProperties.FileName}. Format it with 'platform storage format', or correct log.dirs");
        if (options.ClusterId is { } clusterId && properties.ClusterId != clusterId)
            throw new LogDirectoryException(
                $"{path} belongs to cluster '{properties.ClusterId}', but this node belongs to cluster '{clusterId}': correct log.dirs or the cluster id");
        if (properties.NodeId != options.NodeId)
            throw new LogDirectoryException($"{path} belongs to node {properties.NodeId}, but node.id is " +
                $"{options.NodeId}: correct log.dirs or node.id");
        var @lock = DirectoryLock.Take(files, path);
        try
        {
            return new LogDirectoryState(files, path, properties, @lock, options);
        }
        catch
        {
            @lock.Dispose();
            throw;
        }
    }

    private static void RequireDistinct(List<LogDirectoryState> opened)
    {
        var twice = opened.Where(static state => state.Directory.Failure is null)
            .GroupBy(state => state.Properties.DirectoryId).FirstOrDefault(same => same.Count() > 1);
        if (twice is not null)
            throw new LogDirectoryException(
                $"{string.Join(" and ", twice.Select(state => state.Directory.Path))} have the same directory.id {twice.Key}, so one is a clone of the other. "
                + "Remove the clone from log.dirs");
    }

    private static bool IsSetAside(string name) =>
        name.EndsWith(LogFileNames.StrayDirectory, StringComparison.Ordinal) || LogFileNames.IsFuture(name);
}

/// <summary>A directory of a partition, as its log directory lists it.</summary>
internal readonly record struct StoredPartition(TopicPartition Partition, string Name);

using System.Collections.Concurrent;
using Platform.Storage.Compaction;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Inspection;
using Platform.Storage.Logs;
using Platform.Storage.Recovery;

namespace Platform.Storage.Manager;

/// <summary>
/// All logs of a node. Opens and recovers them, keeps their checkpoints, deletes what expired. It starts no timers:
/// the host calls the periodic methods, for all log directories or for only one. Thread-safe.
/// </summary>
public sealed partial class LogManager : IDisposable
{
    private readonly IFileSystem _files;
    private readonly LogManagerOptions _options;
    private readonly LogDirectoryState[] _directories;
    private readonly ConcurrentDictionary<TopicPartition, UnifiedLog> _logs = new();
    // Held while a partition's directories are created, renamed or deleted.
    private readonly PartitionLocks _partitionLocks = new();
    // Taken after a partition's lock, and never held during a disk call.
    private readonly Lock _changes = new();
    // Taken under the lock of a log, too, when that writes a checkpoint: who holds this one waits for no other.
    private readonly Lock _sorting = new();
    private UnifiedLog[]? _sorted;

    /// <summary>Locks the log directories and checks whose they are.</summary>
    /// <exception cref="LogDirectoryException">A directory is not formatted, belongs to another cluster or node, or is
    /// in use by another process; the message names it and says what to do.</exception>
    public LogManager(IFileSystem files, LogManagerOptions options)
    {
        if (options.LogDirectories.Count == 0)
            throw new LogDirectoryException("log.dirs lists no directory");
        _files = files;
        _options = options;
        Retained = new RetainedLogs(StateOf);
        Cleaner = new LogCleaner(() => Logs, log => GetFuture(log.TopicPartition) is not null, CheckpointCleanedOffsets);
        Scrubber = new LogScrubber(() => Logs, new ScrubCheckpoint(files, () => Directories));
        _directories = LogDirectoryState.OpenAll(files, options);
        foreach (var directory in _directories)
        {
            directory.Directory.Failed += failure => LogDirectoryFailed?.Invoke(directory.Directory, failure);
            directory.Directory.Full += full => LogDirectoryFull?.Invoke(directory.Directory, full);
            directory.Directory.OutOfDescriptors += error => OutOfDescriptors?.Invoke(error);
        }
    }

    /// <summary>A log directory went offline. Called on the thread that met the failure, perhaps under the lock of a
    /// log: note it and return.</summary>
    public event Action<LogDirectory, KafkaStorageException>? LogDirectoryFailed;

    /// <summary>Called now and then while appends are refused because a disk is full. See
    /// <see cref="LogDirectory.Full"/>.</summary>
    public event Action<LogDirectory, DiskFullException>? LogDirectoryFull;

    /// <summary>Called now and then while requests fail because no file can be opened.</summary>
    public event Action<OutOfDescriptorsException>? OutOfDescriptors;

    /// <summary>Compaction.</summary>
    public LogCleaner Cleaner { get; }

    /// <summary>The search for batches that disks have damaged.</summary>
    public LogScrubber Scrubber { get; }

    /// <summary>The log directories.</summary>
    public IReadOnlyList<LogDirectory> Directories => Array.ConvertAll(_directories, state => state.Directory);

    /// <summary>What <c>meta.properties</c> of each directory says.</summary>
    public IReadOnlyList<MetaProperties> MetaProperties => Array.ConvertAll(_directories, state => state.Properties);

    /// <summary>Epoch of the broker's last run, when every directory was closed in order by it; -1 otherwise
    /// (KIP-966).</summary>
    public long PreviousBrokerEpoch { get; private set; } = -1;

    /// <summary>All logs, by topic and partition.</summary>
    public IReadOnlyList<UnifiedLog> Logs
    {
        get
        {
            if (Volatile.Read(ref _sorted) is { } sorted)
                return sorted;
            lock (_sorting)
                return _sorted ??= [.. _logs.Values.OrderBy(log => log.TopicPartition)];
        }
    }

    /// <summary>Renamed files and directories that still wait for deletion.</summary>
    public int DeletionsWaiting => _directories.Sum(static state => state.Deletions.Count);

    /// <summary>Has a broker run on this log directory? It leaves its lock behind, as Kafka's does.</summary>
    public static bool HasBeenOpen(IFileSystem files, string directory) => DirectoryLock.Exists(files, directory);

    /// <summary>Is this the name of a partition's directory?</summary>
    public static bool IsPartition(string name) => LogFileNames.TryParsePartition(name, out _);

    /// <summary>The log of a partition; null when there is none.</summary>
    public UnifiedLog? Get(TopicPartition partition) => _logs.GetValueOrDefault(partition);

    /// <summary>Applies retention to every log; to be called every <c>log.retention.check.interval.ms</c>.</summary>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    /// <param name="steadyMs">A time that nobody sets, in ms from whatever beginning; by it producers are silent.</param>
    /// <param name="only">The log directory; null for all.</param>
    /// <returns>Segments deleted.</returns>
    public int CleanupLogs(long nowMs, long? steadyMs = null, LogDirectory? only = null)
    {
        var deleted = 0;
        var producerIdExpirationMs = _options.ProducerIdExpirationMs();
        ForEachOnline(LogsIn(only), log =>
        {
            deleted += log.DeleteOldSegments(nowMs);
            log.RemoveExpiredProducers(nowMs, steadyMs ?? nowMs, producerIdExpirationMs);
        });
        if (deleted > 0)
            CheckpointLogStartOffsets(only);
        return deleted;
    }

    /// <summary>Flushes closed segments and what <c>flush.ms</c> asks for; to be called about every second. Costs nothing while nothing
    /// changes.</summary>
    public void FlushDirtyLogs(long nowMs, LogDirectory? only = null)
    {
        foreach (var state in StatesOf(only))
            FlushDirtyLogs(nowMs, state);
    }

    private void FlushDirtyLogs(long nowMs, LogDirectoryState state)
    {
        var changes = state.Directory.Changes;
        if (changes == state.ChangesAtFlush)
            return;
        var isTimed = false;
        var isDone = ForEachOnline(LogsIn(state.Directory), log =>
        {
            isTimed |= log.Config.FlushMs != long.MaxValue;
            if (log.Flusher.IsDue(nowMs))
                log.Flusher.FlushDue(nowMs);
        });
        state.ChangesAtFlush = isTimed || !isDone ? -1 : changes;
    }

    /// <summary>Closes files that nobody has used since the last call, so that what is at rest costs none; to be called about every minute.</summary>
    /// <returns>How many.</returns>
    public int CloseUnusedFiles(LogDirectory? only = null) =>
        _files.OpenFiles.CloseUnused(file => only is null || file.IsIn(only.Path));

    /// <summary>Closes every log in order, writes the checkpoints and marks the directories as clean.</summary>
    /// <param name="brokerEpoch">Epoch of the broker's registration, -1 when unknown.</param>
    public void Shutdown(long brokerEpoch = -1)
    {
        var closed = Array.FindAll(_directories, state => state.Directory.Failure is null
            && state.TryClose([.. AllLogs.Where(log => log.LogDirectory == state.Directory)]));
        CheckpointRecoveryPoints();
        CheckpointHighWatermarks(only: null, isLast: true);
        CheckpointLogStartOffsets();
        CheckpointCleanedOffsets();
        foreach (var directory in closed)
            directory.MarkClean(brokerEpoch);
        Dispose();
    }

    /// <summary>Lets go of files and locks without marking the directories as clean, as after a crash.</summary>
    public void Dispose()
    {
        foreach (var log in AllLogs)
            log.Shutdown.ReleaseFiles();
        foreach (var directory in _directories)
        {
            directory.CloseReplaced(long.MaxValue);
            directory.Dispose();
        }
    }

    private static UnifiedLog Open(LogDirectoryState directory, LogLoadContext context) =>
        UnifiedLog.Open(context, directory.Deletions, directory.HighWatermarks.At(context.Partition));

    private LogLoadContext ContextOf(LogDirectoryState directory, TopicPartition partition, LogConfig? config, long nowMs, string? name = null)
    {
        var path = Path.Combine(directory.Directory.Path, name ?? partition.ToString());
        return new LogLoadContext(directory.Files, directory.Directory, path, partition, config ?? _options.DefaultConfig,
            directory.RecoveryPoints.At(partition), directory.LogStartOffsets.At(partition), WasCleanShutdown: true, nowMs)
        {
            CleanedOffset = directory.CleanedOffsets.Find(partition),
            BeforeGaps = () => CheckpointCleanedOffsets(directory),
            BeforeCut = offset => PrepareCut(directory, partition, offset),
            // Also without a line in the checkpoint, which may be lost. Tiered logs do not move between directories.
            MayBeTiered = !LogFileNames.IsFuture(path) && _options.MayBeTiered?.Invoke(partition) == true,
            KeepLogStart = () => CheckpointLogStartOffsets(directory),
        };
    }

    private void Register(UnifiedLog log)
    {
        lock (_changes)
        {
            if (!_logs.TryAdd(log.TopicPartition, log))
                throw new LogDirectoryException($"{log.DirectoryPath} and {_logs[log.TopicPartition].DirectoryPath} both contain {log.TopicPartition}: "
                    + "move one of them out of its log directory");
            CancelPlacement(log.TopicPartition);
            StateOf(log).LogCount++;
            log.LogDirectory.OnChanged();
            ForgetOrder();
        }
    }

    private UnifiedLog? Unregister(TopicPartition partition)
    {
        lock (_changes)
        {
            if (!_logs.TryRemove(partition, out var log))
                return null;
            StateOf(log).LogCount--;
            log.LogDirectory.OnChanged();
            ForgetOrder();
            return log;
        }
    }

    private void ForgetOrder()
    {
        lock (_sorting)
            _sorted = null;
    }

    private LogDirectoryState StateOf(UnifiedLog log) => StateOf(log.LogDirectory);

    private LogDirectoryState StateOf(LogDirectory directory) =>
        Array.Find(_directories, state => state.Directory == directory)!;

    private LogDirectoryState[] StatesOf(LogDirectory? only) => only is null ? _directories : [StateOf(only)];

    private IEnumerable<UnifiedLog> LogsIn(LogDirectory? only) =>
        only is null ? Logs : Logs.Where(log => log.LogDirectory == only);

    // A directory that fails takes its logs with it, and not the others. Returns false when the action failed for a log.
    private static bool ForEachOnline(IEnumerable<UnifiedLog> logs, Action<UnifiedLog> action)
    {
        var isDone = true;
        foreach (var log in logs)
        {
            if (log.LogDirectory.Failure is not null || log.IsClosed)
                continue;
            try
            {
                action(log);
            }
            catch (KafkaStorageException)
            {
                isDone = false;     // the directory's event has told
            }
            catch (ObjectDisposedException) when (log.IsClosed)
            {
                continue;       // deleted meanwhile
            }
        }
        return isDone;
    }
}

using System.Collections.Concurrent;
using Platform.Storage.Compaction;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Inspection;
using Platform.Storage.Logs;
using Platform.Storage.Recovery;

namespace Platform.Storage.Manager;

/// <summary>
/// All logs of a node. Opens and recovers them, keeps their checkpoints, deletes what expired. It starts no threads
/// and no timers: the host calls the periodic methods. Thread-safe.
/// </summary>
public sealed partial class LogManager : IDisposable
{
    // Opening a log mostly waits for the disk, for a few small files.
    private const int OpeningThreads = 16;

    private readonly IFileSystem _files;
    private readonly LogManagerOptions _options;
    private readonly DeletionQueue _deletions;
    private readonly LogDirectoryState[] _directories;
    private readonly ConcurrentDictionary<TopicPartition, UnifiedLog> _logs = new();
    private readonly Lock _changes = new();
    // Taken under the lock of a log, too, when that writes a checkpoint: who holds this one waits for no other.
    private readonly Lock _sorting = new();
    private UnifiedLog[]? _sorted;
    private long _changesAtFlush = -1;

    /// <summary>Locks the log directories and checks whose they are.</summary>
    /// <exception cref="LogDirectoryException">A directory is not formatted, belongs to another cluster or node, or is
    /// in use by another process; the message names it and says what to do.</exception>
    public LogManager(IFileSystem files, LogManagerOptions options)
    {
        if (options.LogDirectories.Count == 0)
            throw new LogDirectoryException("log.dirs lists no directory");
        _files = files;
        _options = options;
        _deletions = new DeletionQueue(files, OnDeletionFailed);
        Retained = new RetainedLogs(files, _deletions);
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
    public int DeletionsWaiting => _deletions.Count;

    /// <summary>Opens every partition that the directories hold, and recovers those that were not closed in
    /// order.</summary>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    /// <param name="configOf">Settings of a topic; null for the defaults. Must be thread-safe.</param>
    /// <exception cref="CorruptLogException">A log that was closed in order is damaged; the message names file and
    /// place.</exception>
    /// <exception cref="KafkaStorageException">No log directory can be read. One of several that cannot is offline
    /// afterwards.</exception>
    public LoadReport LoadLogs(long nowMs, Func<string, LogConfig?>? configOf = null)
    {
        var report = new LoadReport();
        PreviousBrokerEpoch = ReadPreviousEpoch();
        foreach (var directory in _directories.Where(static state => state.Directory.Failure is null))
        {
            try
            {
                report = LoadDirectory(directory, nowMs, configOf, report);
            }
            catch (KafkaStorageException) when (_directories.Any(static state => state.Directory.Failure is null))
            {
                continue;       // the directory's event has told; its partitions are offline
            }
        }
        foreach (var future in _futures.Values.ToList())
            OpenFuture(future);
        return report;
    }

    private LoadReport LoadDirectory(
        LogDirectoryState directory, long nowMs, Func<string, LogConfig?>? configOf, LoadReport report)
    {
        var wasClean = directory.AtStart("Reading the clean shutdown marker", () => directory.CleanShutdown.Exists);
        var partitions = directory.AtStart("Listing its partitions", () => directory.ListPartitions(_deletions, Retained));
        var opened = new UnifiedLog[partitions.Count];
        _options.Progress.OnFound(partitions.Count);
        try
        {
            using var recoveries = new SemaphoreSlim(Math.Max(1, _options.RecoveryThreads));
            ForEach(partitions.Count, i =>
            {
                var (partition, name) = partitions[i];
                var context = ContextOf(directory, partition, configOf?.Invoke(partition.Topic), nowMs, name);
                opened[i] = Open(directory, context with { WasCleanShutdown = wasClean, Recoveries = recoveries, IsListed = true });
                _options.Progress.OnOpened();
            });
            // Only now, so that a start that fails can be repeated; nothing was written yet.
            directory.AtStart("Removing the clean shutdown marker", directory.CleanShutdown.Delete);
        }
        catch (KafkaStorageException)
        {
            foreach (var log in opened)
                log?.Shutdown.ReleaseFiles();
            throw;
        }
        foreach (var log in opened)
        {
            if (log.IsFuture)
                RegisterFuture(log, nowMs);
            else
                RegisterLoaded(log);
        }
        return new LoadReport(report.Logs + opened.Length, report.UncleanDirectories + (wasClean ? 0 : 1),
            opened.Aggregate(report.Recovery, (sum, log) => sum + log.Recovery));
    }

    /// <summary>Has a broker run on this log directory? It leaves its lock behind, as Kafka's does.</summary>
    public static bool HasBeenOpen(IFileSystem files, string directory) => DirectoryLock.Exists(files, directory);

    /// <summary>Is this the name of a partition's directory?</summary>
    public static bool IsPartition(string name) => LogFileNames.TryParsePartition(name, out _);

    /// <summary>The log of a partition; null when there is none.</summary>
    public UnifiedLog? Get(TopicPartition partition) => _logs.GetValueOrDefault(partition);

    /// <summary>Applies retention to every log; to be called every <c>log.retention.check.interval.ms</c>.</summary>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    /// <param name="steadyMs">A time that nobody sets, in ms from whatever beginning; by it producers are silent.</param>
    /// <returns>Segments deleted.</returns>
    public int CleanupLogs(long nowMs, long? steadyMs = null)
    {
        var deleted = 0;
        var producerIdExpirationMs = _options.ProducerIdExpirationMs();
        ForEachOnline(log =>
        {
            deleted += log.DeleteOldSegments(nowMs);
            log.RemoveExpiredProducers(nowMs, steadyMs ?? nowMs, producerIdExpirationMs);
        });
        if (deleted > 0)
            CheckpointLogStartOffsets();
        return deleted;
    }

    /// <summary>Flushes closed segments and what <c>flush.ms</c> asks for; to be called about every second. Costs nothing while nothing
    /// changes.</summary>
    public void FlushDirtyLogs(long nowMs)
    {
        var changes = _directories.Sum(static state => state.Directory.Changes);
        if (changes == _changesAtFlush)
            return;
        var isTimed = false;
        var isDone = ForEachOnline(log =>
        {
            isTimed |= log.Config.FlushMs != long.MaxValue;
            if (log.Flusher.IsDue(nowMs))
                log.Flusher.FlushDue(nowMs);
        });
        _changesAtFlush = isTimed || !isDone ? -1 : changes;
    }

    /// <summary>Closes files that nobody has used since the last call, so that what is at rest costs none; to be called about every minute.</summary>
    /// <returns>How many.</returns>
    public int CloseUnusedFiles() => _files.OpenFiles.CloseUnused();

    /// <summary>Closes every log in order, writes the checkpoints and marks the directories as clean.</summary>
    /// <param name="brokerEpoch">Epoch of the broker's registration, -1 when unknown.</param>
    public void Shutdown(long brokerEpoch = -1)
    {
        var closed = Array.FindAll(_directories, state => state.Directory.Failure is null
            && state.TryClose([.. AllLogs.Where(log => log.LogDirectory == state.Directory)]));
        CheckpointRecoveryPoints();
        CheckpointHighWatermarks(isLast: true);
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
        CloseReplaced(long.MaxValue);
        foreach (var directory in _directories)
            directory.Dispose();
    }

    private UnifiedLog Open(LogDirectoryState directory, LogLoadContext context) =>
        UnifiedLog.Open(context, _deletions, directory.HighWatermarks.At(context.Partition));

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

    private LogDirectoryState StateOf(UnifiedLog log) =>
        Array.Find(_directories, state => state.Directory == log.LogDirectory)!;

    // A directory that fails takes its logs with it, and not the others. Returns false when the action failed for a log.
    private bool ForEachOnline(Action<UnifiedLog> action)
    {
        var isDone = true;
        foreach (var log in Logs)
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

    private void ForEach(int count, Action<int> action)
    {
        if (_options.RecoveryThreads <= 1)
        {
            for (var i = 0; i < count; i++)
                action(i);
            return;
        }
        try
        {
            Parallel.For(0, count, new ParallelOptions { MaxDegreeOfParallelism = Math.Max(_options.RecoveryThreads, OpeningThreads) }, action);
        }
        catch (AggregateException several)
        {
            System.Runtime.ExceptionServices.ExceptionDispatchInfo.Throw(several.InnerExceptions[0]);
        }
    }
}

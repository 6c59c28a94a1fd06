using Platform.Storage.Directories;
using Platform.Storage.Logs;
using Platform.Storage.Recovery;

namespace Platform.Storage.Manager;

/// <content>Loads the logs at startup, and limits how much of them a startup after a crash must read.</content>
public sealed partial class LogManager
{
    // Opening a log mostly waits for the disk, for a few small files.
    private const int OpeningThreads = 16;

    // A log with less than this fraction of the limit is faster to recover than to flush.
    private const int SmallestFlushedFraction = 512;
    private const int FlushesPerCheckpoint = 16;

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
        PreviousBrokerEpoch = ReadPreviousEpoch();
        var online = Array.FindAll(_directories, static state => state.Directory.Failure is null);
        var loaded = new LoadedDirectory?[online.Length];
        LoadingThreads.ForEach(online.Length, _options.LoadsDirectoriesInParallel ? online.Length : 1, i =>
        {
            try
            {
                loaded[i] = LoadDirectory(online[i], nowMs, configOf);
            }
            catch (KafkaStorageException) when (_directories.Any(static state => state.Directory.Failure is null))
            {
                // The directory's event has reported the failure, and its partitions are offline.
            }
        });
        // The order of log.dirs decides between two logs with the same name.
        var logs = loaded.SelectMany(static directory => directory?.Logs ?? []).ToList();
        foreach (var log in logs)
        {
            if (log.IsFuture)
                RegisterFuture(log, nowMs);
            else
                RegisterLoaded(log);
        }
        foreach (var future in _futures.Values.ToList())
            OpenFuture(future);
        var recovery = logs.Aggregate(default(LogRecoveryReport), static (sum, log) => sum + log.Recovery);
        return new LoadReport(logs.Count, loaded.Count(static directory => directory is { WasClean: false }), recovery);
    }

    /// <summary>
    /// If a recovery would read more than <paramref name="maxBytes"/> of a directory's active segments, moves the
    /// recovery points of the logs with the most bytes until half of that is left. Call it every few seconds.
    /// </summary>
    public void AdvanceRecoveryPoints(LogDirectory directory, long maxBytes, CancellationToken stop = default)
    {
        var minBytes = maxBytes / SmallestFlushedFraction;
        var candidates = LogsIn(directory).Select(static log => (Log: log, Bytes: log.RecoveryPoints.BytesToRecover))
            .Where(each => each.Bytes > minBytes && !each.Log.Config.IsFlushedByOwner).ToList();
        var bytes = candidates.Sum(static each => each.Bytes);
        if (bytes <= maxBytes)
            return;
        var due = new List<UnifiedLog>();
        foreach (var candidate in candidates.OrderByDescending(static each => each.Bytes))
        {
            due.Add(candidate.Log);
            bytes -= candidate.Bytes;
            if (bytes <= maxBytes / 2)
                break;
        }
        foreach (var logs in due.Chunk(FlushesPerCheckpoint).TakeWhile(_ => !stop.IsCancellationRequested))
        {
            ForEachOnline(logs, static log => log.RecoveryPoints.Advance());
            CheckpointRecoveryPoints(directory);
        }
    }

    private LoadedDirectory LoadDirectory(LogDirectoryState directory, long nowMs, Func<string, LogConfig?>? configOf)
    {
        var wasClean = directory.AtStart("Reading the clean shutdown marker", () => directory.CleanShutdown.Exists);
        var partitions = directory.AtStart("Listing its partitions", () => directory.ListPartitions(Retained));
        var opened = new UnifiedLog[partitions.Count];
        _options.Progress.OnFound(partitions.Count);
        try
        {
            using var recoveries = new SemaphoreSlim(Math.Max(1, _options.RecoveryThreads));
            var threads = _options.RecoveryThreads <= 1 ? 1 : Math.Max(_options.RecoveryThreads, OpeningThreads);
            LoadingThreads.ForEach(partitions.Count, threads, i =>
            {
                var (partition, name) = partitions[i];
                var context = ContextOf(directory, partition, configOf?.Invoke(partition.Topic), nowMs, name);
                context = context with { WasCleanShutdown = wasClean, Recoveries = recoveries, IsListed = true };
                opened[i] = Open(directory, context);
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
        return new LoadedDirectory(opened, wasClean);
    }

    private sealed record LoadedDirectory(UnifiedLog[] Logs, bool WasClean);
}

using System.Collections.Concurrent;
using Platform.Storage.Directories;
using Platform.Storage.Logs;
using Platform.Storage.Segments;

namespace Platform.Storage.Compaction;

/// <summary>Settings of a <see cref="LogCleaner"/>; a new value holds from the next pass on.</summary>
public sealed record LogCleanerOptions
{
    /// <summary>Memory for keys of one pass: <c>log.cleaner.dedupe.buffer.size</c> divided by the threads.</summary>
    public long MapBytes { get; init; } = 128L * 1024 * 1024;
    /// <summary><c>log.cleaner.io.buffer.load.factor</c>: how full the memory for keys may become.</summary>
    public double MapLoadFactor { get; init; } = 0.9;
    /// <summary>Bytes that are collected before they are written: <c>log.cleaner.io.buffer.size</c> divided by the
    /// threads.</summary>
    public int BufferBytes { get; init; } = 512 * 1024;
    /// <summary><c>platform.log.cleaner.replica.wait.ms</c>.</summary>
    public long ReplicaWaitMs { get; init; } = long.MaxValue;
}

/// <summary>A log that compaction leaves alone until the process starts again.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Log">Its log.</param>
/// <param name="Cause">Why: damage, with file and place.</param>
public sealed record UncleanableLog(TopicPartition Partition, UnifiedLog Log, Exception Cause);

/// <summary>A pass of compaction over one log.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="FirstDirtyOffset">Where the part began that was not compacted.</param>
/// <param name="EndOffset">Up to where the log is compacted now.</param>
/// <param name="Stats">Records and bytes.</param>
public sealed record CleanedLog(
    TopicPartition Partition, long FirstDirtyOffset, long EndOffset, CleanerStats Stats);

/// <summary>
/// Compaction of all logs of a node: picks the log with most to gain, one for each caller, and remembers those that
/// cannot be cleaned. It starts no threads: the host calls <see cref="CleanDirtiest"/> from as many as it likes.
/// Thread-safe.
/// </summary>
public sealed class LogCleaner
{
    private readonly Func<IReadOnlyList<UnifiedLog>> _logs;
    private readonly Func<UnifiedLog, bool> _isMoving;
    private readonly Action<LogDirectory> _keepCleanedOffsets;
    private readonly ConcurrentDictionary<UnifiedLog, byte> _inProgress = new();
    private readonly ConcurrentDictionary<UnifiedLog, UncleanableLog> _uncleanable = new();
    private readonly ConcurrentDictionary<UnifiedLog, long> _waitingForRoom = new();

    /// <param name="logs">Gives the logs of the node.</param>
    /// <param name="isMoving">True for a log that is being copied to another log directory: it stays as it is meanwhile.</param>
    /// <param name="keepCleanedOffsets">Writes to disk up to where logs are compacted.</param>
    internal LogCleaner(Func<IReadOnlyList<UnifiedLog>> logs, Func<UnifiedLog, bool> isMoving, Action<LogDirectory> keepCleanedOffsets) =>
        (_logs, _isMoving, _keepCleanedOffsets) = (logs, isMoving, keepCleanedOffsets);

    /// <summary>How long a log is passed over that did not fit on its disk when it was compacted: the others go on, which may
    /// make room for it.</summary>
    public const long FullDiskBackoffMs = 5 * 60_000;

    /// <summary>Settings.</summary>
    public LogCleanerOptions Options { get; set; } = new();

    /// <summary>A log was given up. Called once for each.</summary>
    public event Action<UncleanableLog>? GaveUp;

    /// <summary>Logs that were given up and are still here.</summary>
    public IReadOnlyCollection<UncleanableLog> Uncleanable
    {
        get
        {
            foreach (var log in _uncleanable.Keys.Where(static log => log.IsGone))
                _uncleanable.TryRemove(log, out _);
            return [.. _uncleanable.Values];
        }
    }

    /// <summary>The largest share of a log that is not compacted though it could be, from 0 to 1.</summary>
    public double MaxDirtyRatio(long nowMs) => Candidates(nowMs).Select(log => log.Ratio).DefaultIfEmpty().Max();

    /// <summary>The number of passes whose log directory does not respond.</summary>
    public int BlockedPasses => _inProgress.Keys.Count(IsUnresponsive);

    /// <summary>Bytes of logs that were given up and cannot shrink.</summary>
    public long UncleanableBytes => Uncleanable.Sum(static given => given.Log.SizeInBytes);

    /// <summary>Compacts the log whose settings ask for it most.</summary>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    /// <param name="pace">Is told of all bytes read and written. It may block to hold a rate, and throws
    /// <see cref="OperationCanceledException"/> to end the pass.</param>
    /// <returns>What was done; null when no log needs compaction, or the pass ended early.</returns>
    public CleanedLog? CleanDirtiest(long nowMs, Action<int> pace)
    {
        if (Take(nowMs) is not { } log)
            return null;
        try
        {
            return Clean(log.Log, nowMs, pace);
        }
        finally
        {
            _inProgress.TryRemove(log.Log, out _);
        }
    }

    private CleanableLog? Take(long nowMs)
    {
        lock (_inProgress)
        {
            foreach (var (log, untilMs) in _waitingForRoom)
                if (untilMs <= nowMs || log.IsGone)
                    _waitingForRoom.TryRemove(log, out _);
            var dirtiest = Candidates(nowMs).Where(log => log.IsDue && !_waitingForRoom.ContainsKey(log.Log))
                .OrderByDescending(static log => log.MustCleanNow).ThenByDescending(static log => log.Ratio)
                .FirstOrDefault();
            if (dirtiest is not null)
                _inProgress.TryAdd(dirtiest.Log, 0);
            return dirtiest;
        }
    }

    private IEnumerable<CleanableLog> Candidates(long nowMs) => _logs()
        .Where(log => log.Config.IsCompacted && !log.IsGone && log.LogDirectory.Failure is null &&
            !_isMoving(log) && !_inProgress.ContainsKey(log) && !_uncleanable.ContainsKey(log))
        .Where(static log => !IsUnresponsive(log))
        .Select(log => Look(log, nowMs)).OfType<CleanableLog>();

    private static bool IsUnresponsive(UnifiedLog log) => log.LogDirectory.Activity is { IsUnresponsive: true };

    private static CleanableLog? Look(UnifiedLog log, long nowMs)
    {
        try
        {
            return CleanableLog.Of(log, nowMs);
        }
        catch (ObjectDisposedException)
        {
            return null;        // a segment went meanwhile; the next look sees what came
        }
        catch (IOException error)
        {
            if (!log.IsGone)
                log.LogDirectory.OnError($"{log.TopicPartition}: checking the log for compaction failed", error);
            return null;
        }
    }

    private CleanedLog? Clean(UnifiedLog log, long nowMs, Action<int> pace)
    {
        var options = Options;
        var view = log.Compaction.Begin();
        var firstDirty = log.CleanedOffset ?? log.LogStartOffset;
        try
        {
            var resources = new CleanerResources(options.MapBytes, options.MapLoadFactor, options.BufferBytes, Pace);
            var (endOffset, stats) = new Cleaner(resources, nowMs, options.ReplicaWaitMs).Clean(log, view);
            log.Compaction.SetCleaned(view, endOffset);
            _keepCleanedOffsets(log.LogDirectory);
            return new CleanedLog(log.TopicPartition, firstDirty, endOffset, stats);
        }
        catch (Exception error) when (error is not OperationCanceledException && log.Compaction.IsOutdated(view))
        {
            return null;        // truncated, closed or deleted: whatever went wrong came from that
        }
        catch (Exception error) when (error is CorruptLogException or CorruptRecordException)
        {
            GiveUp(log, error);
            return null;
        }
        catch (Exception error) when (error is CleaningAbortedException or ObjectDisposedException or SegmentDeletedException)
        {
            return null;        // retention was there first: another pass may fare better
        }
        catch (ResourceExhaustedException exhausted)
        {
            _waitingForRoom[log] = nowMs + FullDiskBackoffMs;
            log.LogDirectory.ReportExhausted(exhausted, nowMs);
            return null;        // nothing changed; a pass after room was made fares better
        }
        catch (IOException error)
        {
            throw log.LogDirectory.OnError($"{log.TopicPartition}: compaction failed", error);
        }

        // A pass that continued would reopen its files, and Windows cannot rename their directory while they are open.
        void Pace(int bytes)
        {
            pace(bytes);
            if (log.Compaction.IsOutdated(view))
                throw new CleaningAbortedException(log.TopicPartition);
        }
    }

    private void GiveUp(UnifiedLog log, Exception cause)
    {
        var given = new UncleanableLog(log.TopicPartition, log, cause);
        if (_uncleanable.TryAdd(log, given))
            GaveUp?.Invoke(given);
    }
}

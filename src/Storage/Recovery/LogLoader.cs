using Platform.Storage.Checkpoints;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Indexes;
using Platform.Storage.Producers;
using Platform.Storage.Segments;

namespace Platform.Storage.Recovery;

/// <summary>What a log is opened with.</summary>
/// <param name="Files">The disk.</param>
/// <param name="LogDirectory">The directory that the partition's directory lies in.</param>
/// <param name="Path">The partition's own directory.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Config">Settings of the log.</param>
/// <param name="RecoveryPoint">Offset up to which everything was flushed.</param>
/// <param name="LogStartOffset">First offset that readers may see, as far as a checkpoint says.</param>
/// <param name="WasCleanShutdown">The log was closed in order, so that nothing needs to be checked.</param>
/// <param name="NowMs">The time, in ms since 1970.</param>
internal sealed record LogLoadContext(
    IFileSystem Files, LogDirectory LogDirectory, string Path, TopicPartition Partition,
    LogConfig Config, long RecoveryPoint, long LogStartOffset, bool WasCleanShutdown, long NowMs)
{
    /// <summary>Its directory has just been listed, so nobody needs to ask whether it exists.</summary>
    internal bool IsListed { get; init; }

    /// <summary>Offset up to which the log was compacted; null when it never was.</summary>
    internal long? CleanedOffset { get; init; }

    /// <summary>Called before offsets are missing from the log for the first time, to note that on disk.</summary>
    internal Action? BeforeGaps { get; init; }

    /// <summary>Called with the offset at which the log is about to be cut, once its recovery point is not behind that, to
    /// note it on disk.</summary>
    internal Action<long>? BeforeCut { get; init; }

    /// <summary>The log may begin before its first segment, in remote storage (KIP-405): its checkpoint counts. Settings
    /// decide, as soon as they are known, whether it really is a tiered one.</summary>
    internal bool MayBeTiered { get; init; }

    /// <summary>Taken while segments are read to the end: only so many at a time, as num.recovery.threads.per.data.dir says.</summary>
    internal SemaphoreSlim? Recoveries { get; init; }

    /// <summary>Writes the log start offsets of the directory, and returns false if that fails.</summary>
    internal Func<bool>? KeepLogStart { get; init; }

    /// <summary>Offsets may be missing, because the log is or was compacted. Settings alone do not tell: they are not
    /// known yet when logs are opened at the start of a broker, and the policy may have been another.</summary>
    internal bool MayHaveGaps => Config.IsCompacted || CleanedOffset is not null || HasTraces.Value;

    /// <summary>The log itself shows that it was compacted, which takes time to find out.</summary>
    internal Lazy<bool> HasTraces { get; set; } = new(false);
}

/// <summary>A log as it was found on disk.</summary>
internal sealed record LoadedLog(LogSegments Segments, LeaderEpochCache LeaderEpochs, ProducerStateManager Producers,
    Uuid TopicId, long LogStartOffset, long RecoveryPoint, LogOffsetMetadata End, LogRecoveryReport Recovery)
{
    internal RemovalPoint RemovalPoint { get; init; } = RemovalPoint.None;
}

/// <summary>What opening a log had to repair.</summary>
/// <param name="BatchesChecked">Batches whose checksum was verified.</param>
/// <param name="BytesTruncated">Bytes cut off because no valid batch began there.</param>
/// <param name="SegmentsDropped">Segments behind the damage, removed.</param>
/// <param name="IndexesRebuilt">Segments whose indexes were missing or damaged.</param>
public readonly record struct LogRecoveryReport(
    int BatchesChecked, long BytesTruncated, int SegmentsDropped, int IndexesRebuilt)
{
    /// <summary>Adds the counts of two reports.</summary>
    public static LogRecoveryReport operator +(LogRecoveryReport a, LogRecoveryReport b) => new(
        a.BatchesChecked + b.BatchesChecked, a.BytesTruncated + b.BytesTruncated,
        a.SegmentsDropped + b.SegmentsDropped, a.IndexesRebuilt + b.IndexesRebuilt);
}

/// <summary>
/// Opens the files of a partition: 1. finishes what a crash interrupted (<see cref="LogFileCleanup"/>); 2. takes the
/// segments from the directory listing; 3. after an unclean end checks everything from the recovery point on and cuts
/// the log at the first batch that is not whole; 4. reads leader epochs and producer state.
/// </summary>
internal sealed class LogLoader(LogLoadContext context)
{
    private readonly IFileSystem _files = context.Files;
    private readonly LeaderEpochCache _leaderEpochs = new(context.Files, context.Path);
    private LogRecoveryReport _report;
    private long _recoveryPoint = context.RecoveryPoint;
    private long _abortsIndexed = long.MaxValue;
    private bool _removed;

    /// <summary>Opens the log in its directory, which is created when missing.</summary>
    internal static LoadedLog Open(LogLoadContext context)
    {
        var isNew = false;
        try
        {
            isNew = !context.IsListed && !context.Files.DirectoryExists(context.Path);
            var loader = new LogLoader(context);
            return isNew ? loader.CreateNew() : loader.Load();
        }
        catch (ResourceExhaustedException) when (isNew)
        {
            // Nothing is lost: it can be made again, here or elsewhere.
            Discard(context.Files, context.Path);
            throw;
        }
        catch (IOException error) when (error is not (CorruptLogException or KafkaStorageException or OutOfDescriptorsException))
        {
            throw context.LogDirectory.Fail($"Opening the log of {context.Partition} failed", error);
        }
    }

    /// <summary>Removes the directory of a log that could not be made.</summary>
    internal static void Discard(IFileSystem files, string path)
    {
        try
        {
            files.DeleteDirectory(path);
        }
        catch (IOException)
        {
            return;     // what is left is an empty log, which the next attempt takes
        }
    }

    private LoadedLog Load()
    {
        var names = LogFileCleanup.Run(_files, context.Path);
        var topicId = names.ContainsKey(PartitionMetadataFile.FileName) ? PartitionMetadataFile.Read(_files, context.Path) : null;
        var isClean = TryLoadLeaderEpochs(names) && context.WasCleanShutdown;
        var segments = OpenSegments(names);
        context.HasTraces = new Lazy<bool>(() => CompactionTraces.AreIn(segments));
        CheckTransactionIndexes(segments, isClean, names.ContainsKey(TransactionIndexChecksums.FileName));
        var nextOffset = isClean ? ReadEnd(segments) : Recover(segments);
        RequireFlushed(segments, nextOffset);
        if (segments.Count == 0 || nextOffset < context.LogStartOffset)
            nextOffset = StartOver(segments, Math.Max(nextOffset, context.LogStartOffset));
        // Before anything is appended: segments that came back after a power cut would continue what is new.
        if (_removed)
            _files.SyncDirectory(context.Path);
        var snapshots = ProducerStateManager.SnapshotOffsets(names.Keys);
        var loaded = Finish(segments, nextOffset, topicId ?? Uuid.Zero, snapshots);
        // Each shutdown leaves a snapshot; those between segments are of no use but for the newest.
        if (snapshots.Count > 1)
            loaded.Producers.RemoveStraySnapshots(segments.Select(static segment => segment.BaseOffset).ToHashSet());
        if (names.ContainsKey(RemovalPoint.FileName))
            return loaded with { RemovalPoint = RemovalPoint.Read(_files, context.Path, context.CleanedOffset) };
        return loaded;
    }

    // What was on disk is there, or the disk has lost it; a log that was closed in order begins before it ends.
    private void RequireFlushed(List<LogSegment> segments, long nextOffset)
    {
        if (nextOffset < context.RecoveryPoint)
            throw Lost(segments, nextOffset, OffsetCheckpoint.RecoveryPointFile,
                $"although all offsets below {context.RecoveryPoint} had been flushed to disk");
        if (context.WasCleanShutdown && nextOffset < context.LogStartOffset)
            throw Lost(segments, nextOffset, OffsetCheckpoint.LogStartFile,
                $"although it was shut down cleanly with log start offset {context.LogStartOffset}");
    }

    private CorruptLogException Lost(List<LogSegment> segments, long nextOffset, string checkpoint, string although) =>
        new(segments.Count == 0 ? context.Path : segments[^1].File.Name,
            $"the log ends at offset {nextOffset}, {although}. To restore the records from another replica, move {context.Path} out of the log directory. "
            + $"To continue with the remaining records, remove the line of {context.Partition} from {Path.Combine(context.LogDirectory.Path, checkpoint)}");

    // Nothing in the directory needs to be looked for.
    private LoadedLog CreateNew()
    {
        var offset = context.LogStartOffset;
        _files.CreateDirectory(context.Path);
        var segment = LogSegment.Create(_files, context.Path, offset, context.Config.MaxIndexBytes, context.NowMs);
        var producers = new ProducerStateManager(_files, context.Path, context.Partition);
        return new LoadedLog(new LogSegments([segment]), _leaderEpochs, producers, Uuid.Zero, offset, offset,
            new LogOffsetMetadata(offset, offset, 0), default);
    }

    // A file of leader epochs that is damaged, empty or missing is made again from all batches.
    private bool TryLoadLeaderEpochs(Dictionary<string, FileSystemEntry> names)
    {
        try
        {
            if (names.ContainsKey(LeaderEpochCache.FileName))
                _leaderEpochs.Load();
            if (_leaderEpochs.LatestEpoch >= 0 || !names.Values.Any(IsSegmentWithRecords))
                return true;
        }
        catch (CorruptLogException)
        {
            _leaderEpochs.Clear();
        }
        _recoveryPoint = 0;
        return false;
    }

    private static bool IsSegmentWithRecords(FileSystemEntry entry) =>
        entry.Length > 0 && LogFileNames.TryParseOffset(entry.Name, LogFileNames.Log, out _);

    private LoadedLog Finish(List<LogSegment> segments, long nextOffset, Uuid topicId, List<long> snapshots)
    {
        var localStart = Math.Max(context.LogStartOffset, segments[0].BaseOffset);
        var logStart = context.MayBeTiered ? context.LogStartOffset : localStart;
        _leaderEpochs.TruncateFromEnd(nextOffset);
        _leaderEpochs.TruncateFromStart(logStart);
        var producers = new ProducerStateManager(_files, context.Path, context.Partition);
        ProducerReplay.Run(producers, segments, localStart, nextOffset, _abortsIndexed, snapshots);
        var end = new LogOffsetMetadata(nextOffset, segments[^1].BaseOffset, segments[^1].Size);
        FlushAbortedTransactions(segments);
        segments.ForEach(WriteIndexes);
        return new LoadedLog(new LogSegments([.. segments]), _leaderEpochs, producers, topicId, logStart,
            Math.Clamp(_recoveryPoint, segments[0].BaseOffset, nextOffset), end, _report);
    }

    private void FlushAbortedTransactions(List<LogSegment> segments)
    {
        try
        {
            foreach (var segment in segments)
                segment.AbortedTransactions.Flush();
            if (segments.Exists(static segment => segment.AbortedTransactions.NeedsChecksum))
                TransactionIndexChecksums.Write(_files, context.Path, segments);
        }
        catch (DiskFullException full)
        {
            // The entries stay in memory. The next flush starts at the recovery point, and must include them.
            _recoveryPoint = Math.Min(_recoveryPoint, _abortsIndexed);
            context.LogDirectory.ReportExhausted(full, context.NowMs);
        }
    }

    // Indexes that were rebuilt are kept, also when they hold no entry.
    private void WriteIndexes(LogSegment segment)
    {
        try
        {
            segment.Seal();
            segment.CloseUntilUsed();
        }
        catch (DiskFullException full)
        {
            // A node must start on a full disk, so that retention can free it. The entries stay in memory until the next flush.
            context.LogDirectory.ReportExhausted(full, context.NowMs);
        }
    }

    private List<LogSegment> OpenSegments(Dictionary<string, FileSystemEntry> names)
    {
        var segments = new List<LogSegment>();
        foreach (var entry in names.Values.OrderBy(entry => entry.Name, StringComparer.Ordinal))
        {
            if (!LogFileNames.TryParseOffset(entry.Name, LogFileNames.Log, out var baseOffset))
                continue;
            if (entry.Length > int.MaxValue)
                throw new CorruptLogException(LogFileNames.For(context.Path, baseOffset, LogFileNames.Log),
                    $"the file has {entry.Length} bytes, but a segment can have at most {int.MaxValue}");
            var digits = entry.Name[..^LogFileNames.Log.Length];
            var hasIndex = names.TryGetValue(digits + LogFileNames.OffsetIndex, out var index);
            var hasTimes = names.TryGetValue(digits + LogFileNames.TimeIndex, out var times);
            names.TryGetValue(digits + LogFileNames.TransactionIndex, out var aborted);
            var found = new SegmentFiles(
                entry.Length, index.Length, times.Length, entry.LastModifiedMs, hasIndex, hasTimes, aborted.Length);
            segments.Add(LogSegment.Open(_files, context.Path, baseOffset, found, context.Config.MaxIndexBytes));
        }
        return segments;
    }

    // Aborted transactions behind the recovery point may not have reached the disk, and nobody can tell whether those that did
    // are whole; those of a damaged index are lost. All are found in the log again when producers are replayed.
    private void CheckTransactionIndexes(List<LogSegment> segments, bool isClean, bool hasChecksums)
    {
        if (!isClean)
            _abortsIndexed = _recoveryPoint;
        var checksums = hasChecksums ? TransactionIndexChecksums.Read(_files, context.Path) : TransactionIndexChecksums.None;
        foreach (var segment in segments)
        {
            if (segment.AbortedTransactions.IsPlausible() && checksums.Matches(segment, isClean))
            {
                if (!isClean)
                    DropUnflushed(segment.AbortedTransactions, checksums.FlushedEntries(segment));
                continue;
            }
            segment.AbortedTransactions.Clear();
            _abortsIndexed = Math.Min(_abortsIndexed, segment.BaseOffset);
        }
    }

    private void DropUnflushed(TransactionIndex aborted, int? flushedEntries)
    {
        if (flushedEntries is { } count)
            aborted.KeepFirst(count);
        else
            aborted.TruncateTo(_recoveryPoint);
    }

    // After a clean end only indexes that are missing, or cannot be right, are rebuilt.
    private long ReadEnd(List<LogSegment> segments)
    {
        for (var i = 0; i < segments.Count; i++)
        {
            var isActive = i + 1 == segments.Count;
            if (isActive ? !segments[i].HasPlausibleIndexes : !segments[i].HasIndexes)
                Rebuild(segments[i], segments[i].BaseOffset);
        }
        return segments.Count == 0 ? 0 : segments[^1].ReadNextOffset();
    }

    private long Recover(List<LogSegment> segments)
    {
        for (var i = 0; i < segments.Count; i++)
        {
            var endOfSegment = i + 1 < segments.Count ? segments[i + 1].BaseOffset : long.MaxValue;
            var isFlushed = endOfSegment <= _recoveryPoint;
            if (isFlushed && segments[i].HasPlausibleIndexes)
                continue;
            var isCut = Rebuild(segments[i], isFlushed ? segments[i].BaseOffset : _recoveryPoint);
            // The last segment has no successor, and the search for gaps would read every batch header of the log.
            if (i + 1 == segments.Count)
                break;
            // Nothing may follow a hole, and only compaction makes holes that are none.
            if (segments[i].ReadNextOffset() is var next && next != endOfSegment && (isCut || !context.MayHaveGaps))
            {
                RequireFlushed(segments[..(i + 1)], next);
                DropSegmentsBehind(segments, i);
            }
        }
        return segments.Count == 0 ? 0 : segments[^1].ReadNextOffset();
    }

    private bool Rebuild(LogSegment segment, long fromOffset)
    {
        context.Recoveries?.Wait();
        LogRecoveryReport recovery;
        try
        {
            recovery = SegmentRecovery.Run(segment, fromOffset, context, _leaderEpochs);
        }
        finally
        {
            context.Recoveries?.Release();
        }
        _report += recovery;
        if (recovery.BytesTruncated > 0)
            segment.FlushTruncation();
        return recovery.BytesTruncated > 0;
    }

    private void DropSegmentsBehind(List<LogSegment> segments, int last)
    {
        for (var i = segments.Count - 1; i > last; i--)
        {
            Remove(segments[i]);
            segments.RemoveAt(i);
            _report += new LogRecoveryReport(0, 0, 1, 0);
        }
    }

    // No segment, or all of it lies in front of the log start: an empty log that begins there.
    private long StartOver(List<LogSegment> segments, long offset)
    {
        foreach (var segment in segments)
            Remove(segment);
        segments.Clear();
        _leaderEpochs.Clear();
        segments.Add(LogSegment.Create(_files, context.Path, offset, context.Config.MaxIndexBytes, context.NowMs));
        // The recovery point starts at this offset, so the segment must survive a power failure.
        if (offset > 0)
            _files.SyncDirectory(context.Path);
        return offset;
    }

    private void Remove(LogSegment segment)
    {
        foreach (var file in segment.MarkDeleted())
            _files.DeleteFile(file);
        segment.Release();
        _removed = true;
    }
}

using Platform.Storage.FileSystem;
using Platform.Storage.Segments;

namespace Platform.Storage.Directories;

/// <summary>One entry of <c>log.dirs</c>, and whether it still can be trusted. The first failed write or flush takes it
/// offline for the rest of the process: a kernel that reported an error forgets which pages it could not
/// write.</summary>
public sealed class LogDirectory(string path)
{
    private const long ReportIntervalMs = 60_000;
    private const long Never = long.MinValue;

    /// <summary>A quota fails writes although space is free. The directory is then full for this many checks.</summary>
    internal const int ChecksAfterFailedWrite = 5;

    /// <summary>For reports from where no time is known: they are passed on when there was none before.</summary>
    internal const long NoTime = -1;

    private KafkaStorageException? _failure;
    private long _fullReportedMs = Never;
    private long _descriptorsReportedMs = Never;
    private long _changes;
    private int _checksUntilWritable;
    private bool _isCordoned;

    /// <summary>The directory.</summary>
    public string Path { get; } = path;

    /// <summary>Its id (KIP-858); <see cref="UnknownId"/> when it could not be read.</summary>
    public Uuid Id { get; init; } = UnknownId;

    /// <summary>Stands for any directory that is offline.</summary>
    public static readonly Uuid UnknownId = new(0, 2);

    /// <summary>Why the directory is offline; null while it is online.</summary>
    public KafkaStorageException? Failure => Volatile.Read(ref _failure);

    /// <summary>Called once, on the thread that met the failure, perhaps under the lock of a log: do not call
    /// back.</summary>
    public event Action<KafkaStorageException>? Failed;

    /// <summary>Called while the disk is full, at most once a minute; the same rules as for
    /// <see cref="Failed"/>. The directory stays online: there may be room again.</summary>
    public event Action<DiskFullException>? Full;

    /// <summary>Called when a file cannot be opened for lack of descriptors; the same rules as for <see cref="Full"/>.</summary>
    public event Action<OutOfDescriptorsException>? OutOfDescriptors;

    /// <summary>True while only the reserve is left, or writes fail for lack of space.</summary>
    public bool IsFull => IsInReserve || Volatile.Read(ref _checksUntilWritable) > 0;

    /// <summary>True while the free space is too low for the records of producers.</summary>
    public bool IsInReserve => Reserve is { IsFull: true };

    /// <summary>True while new logs go elsewhere, as long as there is another directory (KIP-1066).</summary>
    public bool IsCordoned
    {
        get => Volatile.Read(ref _isCordoned);
        internal set => Volatile.Write(ref _isCordoned, value);
    }

    /// <summary>Do the paths of a setting name this directory? * names all.</summary>
    public bool IsAmong(IReadOnlyList<string> paths) => paths.Any(path => path == "*"
        || System.IO.Path.TrimEndingDirectorySeparator(System.IO.Path.GetFullPath(path)) == Path);

    /// <summary>Grows with every change of a log: what is done now and then for all of them is left out while it stands still.</summary>
    internal long Changes => Interlocked.Read(ref _changes);

    internal void OnChanged() => Interlocked.Increment(ref _changes);

    /// <summary>What clients' records may not use; null when they may fill the disk.</summary>
    internal DiskReserve? Reserve { get; init; }

    /// <summary>Writes out what logs of the directory got; null when that is left to the kernel.</summary>
    public WriteBehind? WriteBehind { get; internal init; }

    /// <summary>The calls on the directory; null if they are not timed.</summary>
    public DiskActivity? Activity { get; internal init; }

    /// <summary>Null if every fetch reads from the files.</summary>
    internal AppendCache? AppendCache { get; init; }

    /// <summary>A full disk takes the directory offline as a broken one does, so that other replicas lead.</summary>
    internal bool FailsWhenFull { get; init; }

    /// <summary>Updates <see cref="IsFull"/> without a write. Call it every second; it waits for the disk.</summary>
    /// <exception cref="IOException">The free space could not be read, or the spare file not written.</exception>
    public void CheckSpace(long nowMs)
    {
        // Such a directory fails only at a write, so that retention can free it after a restart.
        if (FailsWhenFull)
        {
            Reserve?.KeepSpareFile();
            return;
        }
        if (Reserve?.Check() is { } full)
        {
            Volatile.Write(ref _checksUntilWritable, 0);
            Report(full, nowMs);
        }
        else if (Volatile.Read(ref _checksUntilWritable) > 0)
        {
            Interlocked.Decrement(ref _checksUntilWritable);
        }
        else
        {
            Reserve?.KeepSpareFile();
        }
    }

    /// <summary>Like <see cref="ReportExhausted"/>, for an error that keeps a log from growing.</summary>
    internal void ReportFailedWrite(ResourceExhaustedException error, long nowMs)
    {
        if (error is DiskFullException && !IsInReserve)
            Volatile.Write(ref _checksUntilWritable, ChecksAfterFailedWrite);
        ReportExhausted(error, nowMs);
    }

    /// <summary>Reports a full disk or a lack of descriptors.</summary>
    /// <exception cref="KafkaStorageException">The directory is configured to go offline when it is full.</exception>
    internal void ReportExhausted(ResourceExhaustedException error, long nowMs)
    {
        if (Report(error, nowMs) is { } failure)
            throw failure;
    }

    /// <summary>Handles the error of an operation that can be retried, and returns the exception to throw. The directory stays
    /// online when only a resource was exhausted, or a segment was deleted meanwhile.</summary>
    internal KafkaStorageException OnError(string message, IOException error)
    {
        if (error is KafkaStorageException handled)
            return handled;
        if (error is SegmentDeletedException)
            return new KafkaStorageException(Path, $"{message}: {error.Message}", error);
        if (error is not ResourceExhaustedException exhausted)
            return Fail(message, error);
        return Report(exhausted, NoTime) ?? new KafkaStorageException(Path, $"{message}: {error.Message}", error);
    }

    /// <summary>Takes the directory offline, and returns what to throw.</summary>
    internal KafkaStorageException Fail(string message, Exception cause)
    {
        var failure =
            cause as KafkaStorageException ?? new KafkaStorageException(Path, $"{message}: {cause.Message}", cause);
        if (Interlocked.CompareExchange(ref _failure, failure, null) is null)
            Failed?.Invoke(failure);
        return failure;
    }

    internal void ThrowIfFailed()
    {
        if (Failure is { } failure)
            throw new KafkaStorageException(Path, $"The log directory is offline after this failure: {failure.Message}", failure);
    }

    // Returns the failure when the error takes the directory offline.
    private KafkaStorageException? Report(ResourceExhaustedException error, long nowMs)
    {
        if (error is OutOfDescriptorsException descriptors && IsReportDue(ref _descriptorsReportedMs, nowMs))
            OutOfDescriptors?.Invoke(descriptors);
        if (error is not DiskFullException full)
            return null;
        if (FailsWhenFull)
            return Fail("Writing failed", full);
        if (IsReportDue(ref _fullReportedMs, nowMs))
            Full?.Invoke(full);
        return null;
    }

    private static bool IsReportDue(ref long reportedMs, long nowMs)
    {
        var last = Interlocked.Read(ref reportedMs);
        if (last != Never && nowMs - last < ReportIntervalMs)
            return false;
        return Interlocked.CompareExchange(ref reportedMs, nowMs, last) == last;
    }
}

using Platform.Storage.Checkpoints;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Recovery;
using Platform.Storage.Segments;

namespace Platform.Storage.Logs;

/// <summary>What a partition has on this disk: its directory with segments and leader epochs, and the settings that hold for them.
/// Changed under <see cref="LogLocks.State"/>.</summary>
internal sealed class LocalLog
{
    private readonly DeletionQueue _deletions;
    private readonly Lock _checksumFileLock = new();
    private LogConfig _config;
    private long _durableFirstOffset;
    private bool _hasNewNames = true;
    private bool _isClosed;
    private bool _isLeaving;

    internal LocalLog(LogLoadContext context, LoadedLog loaded, DeletionQueue deletions)
    {
        (Files, Directory, Path, Partition) = (context.Files, context.LogDirectory, context.Path, context.Partition);
        (Segments, LeaderEpochs, TopicId) = (loaded.Segments, loaded.LeaderEpochs, loaded.TopicId);
        _config = context.Config;
        _deletions = deletions;
        _durableFirstOffset = FirstOffset;
    }

    internal IFileSystem Files { get; }
    internal LogDirectory Directory { get; }
    internal TopicPartition Partition { get; }
    internal LogSegments Segments { get; }
    internal LeaderEpochCache LeaderEpochs { get; }
    internal string Path { get; private set; }
    internal Uuid TopicId { get; private set; }

    internal LogConfig Config
    {
        get => Volatile.Read(ref _config);
        set => Volatile.Write(ref _config, value);
    }

    /// <summary>Base offset of the oldest segment.</summary>
    internal long FirstOffset => Segments.First.BaseOffset;

    /// <summary>A power failure brings back no segment below this offset.</summary>
    internal long DurableFirstOffset => Volatile.Read(ref _durableFirstOffset);

    internal bool IsClosed => Volatile.Read(ref _isClosed);

    /// <summary>True when its files are no longer where they were: the log is closed, or its directory was renamed.</summary>
    internal bool IsGone => IsClosed || Volatile.Read(ref _isLeaving);

    internal void ThrowIfUnusable()
    {
        if (Directory.Failure is not null)
            Directory.ThrowIfFailed();
        ObjectDisposedException.ThrowIf(_isClosed, typeof(UnifiedLog));
    }

    /// <summary>A flush and compaction both call this. They share no other lock, but use one temporary file.</summary>
    internal void WriteTransactionIndexChecksums()
    {
        lock (_checksumFileLock)
            TransactionIndexChecksums.Write(Files, Path, Segments.All);
    }

    /// <summary>Takes the log directory offline, and returns what to throw.</summary>
    internal KafkaStorageException Fail(string doing, Exception error) => Directory.Fail($"{Partition}: {doing} failed", error);

    /// <summary>Handles the error of an operation that can be retried; see <see cref="LogDirectory.OnError"/>.</summary>
    internal KafkaStorageException OnError(string doing, IOException error) => Directory.OnError($"{Partition}: {doing} failed", error);

    /// <summary>Runs file operations that must not stop halfway: any failure takes the log directory offline. For rare operations; the
    /// hot paths catch by themselves, without a closure.</summary>
    internal void Guarded(string doing, Action action)
    {
        ThrowIfUnusable();
        using var wait = DescriptorWait.Begin();
        try
        {
            action();
        }
        catch (IOException error) when (error is not CorruptLogException)
        {
            throw Fail(doing, error);
        }
    }

    /// <summary>Runs file operations that can be retried: a full disk or a lack of descriptors leaves the log directory online.</summary>
    internal void Retriable(string doing, Action action)
    {
        ThrowIfUnusable();
        try
        {
            action();
        }
        catch (IOException error) when (error is not CorruptLogException)
        {
            throw OnError(doing, error);
        }
    }

    /// <summary>Runs file operations whose result the next start can do without, and skips them when a resource is exhausted.</summary>
    internal void Optional(string doing, Action action)
    {
        try
        {
            Retriable(doing, action);
        }
        catch (KafkaStorageException) when (Directory.Failure is null)
        {
            return;
        }
    }

    internal void AssignTopicId(Uuid topicId)
    {
        if (TopicId == topicId)
            return;
        if (TopicId != Uuid.Zero)
            throw new InvalidOperationException($"{Path} belongs to topic id {TopicId}, not to {topicId}");
        ThrowIfUnusable();
        try
        {
            PartitionMetadataFile.Write(Files, Path, topicId);
        }
        catch (IOException error) when (error is not ResourceExhaustedException)
        {
            throw Fail("writing partition.metadata", error);
        }
        TopicId = topicId;
        _hasNewNames = true;
    }

    internal LogSegment CreateSegment(long offset, long nowMs)
    {
        var segment = LogSegment.Create(Files, Path, offset, Config.MaxIndexBytes, nowMs);
        _hasNewNames = true;
        return segment;
    }

    /// <summary>Renames the files of segments, and has them deleted later.</summary>
    internal void MarkDeleted(IEnumerable<LogSegment> segments, long dueMs)
    {
        foreach (var segment in segments)
        {
            foreach (var file in segment.MarkDeleted())
                _deletions.Add(file, isDirectory: false, dueMs);
        }
    }

    /// <summary>Makes a deletion of the oldest segments durable. The caller holds the structure lock.</summary>
    internal void SyncDeletion()
    {
        SyncNames();
        Volatile.Write(ref _durableFirstOffset, FirstOffset);
    }

    /// <summary>Makes names in the directory survive a power cut.</summary>
    internal void SyncNames() => Files.SyncDirectory(Path);

    /// <summary>The same for all that came since the last flush, the directory's own name included.</summary>
    internal void FlushNames()
    {
        if (!_hasNewNames)
            return;
        _hasNewNames = false;
        try
        {
            if (TopicId != Uuid.Zero)
                PartitionMetadataFile.Flush(Files, Path);
            SyncNames();
            Files.SyncDirectory(Directory.Path);
        }
        catch (ResourceExhaustedException)
        {
            _hasNewNames = true;
            throw;
        }
    }

    /// <summary>Renames the directory.</summary>
    /// <param name="path">Its new path.</param>
    /// <param name="goesOn">The log is still in use there.</param>
    internal void MoveTo(string path, bool goesOn)
    {
        Volatile.Write(ref _isLeaving, true);
        try
        {
            Retriable("renaming", () => Files.Move(Path, path));
        }
        catch (KafkaStorageException) when (Directory.Failure is null)
        {
            Volatile.Write(ref _isLeaving, false);
            throw;
        }
        Path = path;
        LeaderEpochs.MovedTo(path);
        foreach (var segment in Segments.All)
            segment.MovedTo(path);
        Guarded("renaming", () => Files.SyncDirectory(System.IO.Path.GetDirectoryName(path)!));
        Volatile.Write(ref _isLeaving, !goesOn);
    }

    internal void ReleaseFiles()
    {
        if (_isClosed)
            return;
        _isClosed = true;
        LogSegments.Release(Segments.All);
    }
}

namespace Platform.Storage.Segments;

/// <summary>A part of a segment's log file, to be sent by sendfile or copied. It stays readable until it is
/// disposed, even when retention deletes the segment meanwhile. While descriptors are scarce, its file may be closed and reopened.</summary>
public sealed class FileRecordsSlice : IRecordsSlice, IDisposable
{
    /// <summary>A response has room for few slices that are larger.</summary>
    private const int MaxCopiedBytes = 16 * 1024;

    private readonly SegmentFile _segment;
    private int _disposed;

    /// <summary>Takes over one ownership of <paramref name="segment"/>.</summary>
    internal FileRecordsSlice(SegmentFile segment, long position, int count)
    {
        _segment = segment;
        segment.HandToSlice();
        Position = position;
        SizeInBytes = count;
    }

    /// <summary>Where the slice begins in the file, in bytes.</summary>
    public long Position { get; }

    /// <inheritdoc/>
    public int SizeInBytes { get; }

    /// <summary>True when the log goes on in a newer segment, as far as the reader may see: however long somebody waits, a read from
    /// the same offset finds no more than this.</summary>
    public bool IsOfOlderSegment { get; internal init; }

    /// <summary>The file, opened for asynchronous use, for <c>Socket.SendPacketsAsync</c> together with
    /// <see cref="Position"/> and <see cref="SizeInBytes"/>. Shared: do not dispose or move it. Null when the log lies
    /// in memory: then <see cref="CopyTo(Span{byte})"/> is the only way. Hold a <see cref="Lease"/> while using it.</summary>
    public FileStream? Stream => _segment.SendStream;

    /// <summary>The threads for reads that would block; null to read on any thread.</summary>
    public IReadScheduler? Scheduler { get; set; }

    /// <summary>True while the file's disk is slow.</summary>
    public bool IsOnSlowDisk => Scheduler is { Activity.IsSlow: true };

    /// <summary>True if a copy does not need the file.</summary>
    public bool IsCached => _segment.Cached?.Contains(Position, SizeInBytes) == true;

    internal bool IsIn(SegmentFile file) => _segment == file;

    /// <summary>Keeps the file open until the result is disposed.</summary>
    /// <exception cref="EndOfStreamException">The segment was deleted while its file was closed.</exception>
    public FileLease Lease()
    {
        ObjectDisposedException.ThrowIf(_disposed != 0, this);
        _segment.ThrowIfSlicesAreLost();
        return _segment.Lease();
    }

    /// <inheritdoc/>
    public void CopyTo(Span<byte> destination) => CopyTo(destination[..SizeInBytes], from: 0);

    /// <summary>Fills <paramref name="destination"/> with a part that begins <paramref name="from"/> bytes into the slice.</summary>
    public void CopyTo(Span<byte> destination, int from)
    {
        ObjectDisposedException.ThrowIf(_disposed != 0, this);
        _segment.ThrowIfSlicesAreLost();
        var position = Position + from;
        if (_segment.Cached?.TryRead(destination, position) == true)
            return;
        var count = _segment.Read(destination, position);
        if (count < destination.Length)
            throw new CorruptLogException(
                _segment.Name, $"only {count} of {destination.Length} bytes could be read at position {position}");
    }

    /// <summary>The records, for a response that holds them until it is sent. While open files are scarce a small slice is copied and
    /// disposed, which saves opening its file again when the response is sent.</summary>
    public RecordsData ForResponse()
    {
        // Who waits for more bytes has to know of an older segment.
        if (SizeInBytes > MaxCopiedBytes || IsOfOlderSegment || !_segment.AreFilesScarce)
            return new RecordsData(this);
        var copy = GC.AllocateUninitializedArray<byte>(SizeInBytes);
        try
        {
            CopyTo(copy);
        }
        catch (IOException)
        {
            // Sending meets the same failure, and knows what to do about it.
            return new RecordsData(this);
        }
        Dispose();
        return new RecordsData(copy);
    }

    /// <summary>One more owner, who disposes the result on its own.</summary>
    public FileRecordsSlice Acquire()
    {
        ObjectDisposedException.ThrowIf(_disposed != 0 || !_segment.TryAcquire(), this);
        return new FileRecordsSlice(_segment, Position, SizeInBytes) { IsOfOlderSegment = IsOfOlderSegment, Scheduler = Scheduler };
    }

    /// <summary>The same as <see cref="Dispose"/>.</summary>
    public void Release() => Dispose();

    /// <summary>Lets go of the file. Calling it twice is no error.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 0)
            _segment.ReleaseSlice();
    }
}

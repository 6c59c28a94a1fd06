using Platform.Storage.FileSystem;

namespace Platform.Storage.Segments;

/// <summary>The log file of a segment, counted: it is gone when its segment and all readers in flight have let go, so that retention cannot close a
/// file that is being sent. Opened at its first use, and again when it was closed to make room for others.</summary>
internal sealed class SegmentFile(IFileSystem files, SegmentPath path) : MovableFile(files, path), IStorageFile
{
    // A slice counts in both halves of _counts, so that one read tells how many owners are no slices.
    private const long Slice = 1L << 32;

    private readonly Lock _flushing = new();
    private IStorageFile? _file;

    // The low half counts all owners. The high half counts those that are slices, which only wait to be sent.
    private long _counts = 1;

    // True from a write until the next flush begins.
    private volatile bool _isDirty;

    // True once the segment has released the file. Its path may then be deleted, or be given to another file.
    private volatile bool _isRetired;

    // True once the segment is out of its log. The file can then be deleted before its owners have finished.
    private volatile bool _isDeleted;

    // True when the descriptor was closed although a slice existed, until the file is opened again.
    private volatile bool _isClosedUnderSlice;

    // Set while unflushed data was written through a descriptor that is closed by now.
    private IDisposable? _retainedErrors;

    // The error of a flush that no caller waited for. Every later use of the file fails with it.
    private IOException? _flushFailure;

    /// <summary>The latest appends, for fetches only: the scrubber and recovery must see what the disk has. Null if none was cached.</summary>
    internal CachedAppends? Cached { get; set; }

    /// <summary>Called once the last owner has let go.</summary>
    internal Action? Gone { get; set; }

    /// <inheritdoc/>
    public long Length => With(static (file, _) => file.Length, 0);

    /// <summary>The file as a stream. Only an owner may ask, and use it until it lets go.</summary>
    public FileStream? SendStream => Current.SendStream;

    private IStorageFile Current
    {
        get
        {
            Used();
            if (Volatile.Read(ref _file) is { } open)
                return open;
            lock (Sync)
            {
                ObjectDisposedException.ThrowIf(Volatile.Read(ref _counts) == 0, this);
                ThrowIfFlushFailed();
                _file ??= Reopen();
                _isClosedUnderSlice = false;
                return _file;
            }
        }
    }

    /// <inheritdoc/>
    public int Read(Span<byte> destination, long position)
    {
        using var lease = Lease();
        while (true)
        {
            var file = Current;
            try
            {
                return file.Read(destination, position);
            }
            catch (ObjectDisposedException) when (WasClosed(file))
            {
                continue;
            }
        }
    }

    /// <inheritdoc/>
    public void Write(ReadOnlySpan<byte> source, long position)
    {
        using var lease = Lease();
        while (true)
        {
            var file = Current;
            try
            {
                file.Write(source, position);
                _isDirty = true;
                return;
            }
            catch (ObjectDisposedException) when (WasClosed(file))
            {
                continue;
            }
        }
    }

    /// <inheritdoc/>
    public void SetLength(long length) => With(static (file, length) => file.SetLength(length), length);

    /// <inheritdoc/>
    public void Reserve(long position, long count) => With(static (file, part) => file.Reserve(part.position, part.count), (position, count));

    /// <inheritdoc/>
    public void StartWriteback(long position, long count) =>
        With(static (file, part) => file.StartWriteback(part.position, part.count), (position, count));

    /// <inheritdoc/>
    public void Flush() => With(static (file, self) => self.Flush(file), this);

    /// <summary>Opens the file unless it is open. Only an owner may call it.</summary>
    internal void EnsureOpen() => _ = Current;

    /// <summary>Keeps the descriptor open until the result is disposed. The caller must be an owner.</summary>
    internal FileLease Lease()
    {
        ObjectDisposedException.ThrowIf(!TryAcquire(), this);
        return new FileLease(this);
    }

    /// <summary>One more owner; false when the file was closed for good.</summary>
    internal bool TryAcquire()
    {
        var counts = Volatile.Read(ref _counts);
        while (counts > 0)
        {
            var seen = Interlocked.CompareExchange(ref _counts, counts + 1, counts);
            if (seen == counts)
                return true;
            counts = seen;
        }
        return false;
    }

    /// <summary>One owner less; the last one closes.</summary>
    internal void Release() => Subtract(1);

    /// <summary>The file is about to be deleted. If it is missing from now on, the disk is not at fault.</summary>
    internal void MarkDeleted() => _isDeleted = true;

    /// <summary>The segment releases its own share.</summary>
    internal void Retire()
    {
        _isRetired = true;
        Release();
    }

    /// <summary>Hands the caller's share to a slice.</summary>
    internal void HandToSlice() => Interlocked.Add(ref _counts, Slice);

    /// <summary>Releases the share of a slice.</summary>
    internal void ReleaseSlice() => Subtract(Slice + 1);

    /// <summary>Throws when a slice cannot be sure that the path still names the file that it was read from.</summary>
    internal void ThrowIfSlicesAreLost()
    {
        if (_isRetired && _isClosedUnderSlice)
            throw new EndOfStreamException($"{Name} was deleted before its records were sent");
    }

    /// <summary>The same as <see cref="Release"/>.</summary>
    public void Dispose() => Release();

    /// <inheritdoc/>
    internal override void PrepareToClose()
    {
        if (!_isDirty || _isRetired || !TryAcquire())
            return;
        try
        {
            if (Volatile.Read(ref _file) is { } file)
                TryFlush(file);
        }
        catch (ObjectDisposedException)
        {
            // It was closed for a rename meanwhile.
        }
        finally
        {
            Release();
        }
    }

    /// <inheritdoc/>
    // Owners announce themselves before they look for the file, and here it is taken away before owners are looked for: one of both is noticed.
    protected override bool CloseUntilUse(CloseReason reason)
    {
        if (Interlocked.Exchange(ref _file, null) is not { } file)
            return true;
        var counts = Volatile.Read(ref _counts);
        var owners = (int)counts;
        var slices = (int)(counts / Slice);
        if (IsNeeded(reason, owners, slices))
        {
            _file = file;
            return false;
        }
        _isClosedUnderSlice = slices > 0;
        KeepWriteErrors(file);
        file.Dispose();
        return true;
    }

    private IStorageFile Reopen()
    {
        try
        {
            return OpenToKeep(FileOpening.Existing);
        }
        catch (FileNotFoundException missing) when (_isDeleted)
        {
            throw new SegmentDeletedException(Name, missing);
        }
    }

    // The segment itself is one of the owners until it is retired.
    private bool IsNeeded(CloseReason reason, int owners, int slices) => reason switch
    {
        CloseReason.Idle => _isRetired || owners > 1,
        CloseReason.Scarcity => _isRetired || owners - slices > 1,
        _ => false,
    };

    // After the last descriptor is closed, the system may forget that a background write failed, and a later flush would succeed.
    private void KeepWriteErrors(IStorageFile file)
    {
        if (!_isDirty || _isRetired || _flushFailure is not null)
            return;
        _retainedErrors ??= file.RetainWriteErrors();
        if (_retainedErrors is null)
            TryFlush(file);
    }

    private void TryFlush(IStorageFile file)
    {
        try
        {
            Flush(file);
        }
        catch (IOException)
        {
            return;     // the next use of the file throws it
        }
    }

    // The system reports a failed write to one flush only. The lock keeps a concurrent flush from succeeding in the meantime.
    private void Flush(IStorageFile file)
    {
        lock (_flushing)
        {
            ThrowIfFlushFailed();
            _isDirty = false;
            try
            {
                FlushInPlace(file);
            }
            catch (IOException error)
            {
                _flushFailure = error;
                throw;
            }
            Interlocked.Exchange(ref _retainedErrors, null)?.Dispose();
        }
    }

    private void ThrowIfFlushFailed()
    {
        if (_flushFailure is { } failure)
            throw new IOException(failure.Message, failure);
    }

    // True when the descriptor was closed for a rename while it was in use. The call is then repeated with a new one.
    private bool WasClosed(IStorageFile file) => Volatile.Read(ref _file) != file;

    private void Subtract(long share)
    {
        if (Interlocked.Add(ref _counts, -share) > 0)
            return;
        lock (Sync)
        {
            _file?.Dispose();
            _file = null;
            Interlocked.Exchange(ref _retainedErrors, null)?.Dispose();
            Closed();
        }
        Gone?.Invoke();
    }

    private void With<T>(Action<IStorageFile, T> use, T argument) => With((file, given) =>
    {
        use(file, given);
        return true;
    }, argument);

    private TResult With<T, TResult>(Func<IStorageFile, T, TResult> use, T argument)
    {
        using var lease = Lease();
        while (true)
        {
            var file = Current;
            try
            {
                return use(file, argument);
            }
            catch (ObjectDisposedException) when (WasClosed(file))
            {
                continue;
            }
        }
    }
}

/// <summary>Bytes of a segment that were appended, and that lie in memory only.</summary>
internal readonly record struct SegmentChunk(SegmentFile File, int Position, int Bytes);

using Platform.Storage.FileSystem;

namespace Platform.Storage.Segments;

/// <summary>The log file of a segment, counted: it is gone when its segment and all readers in flight have let go, so that retention cannot close a
/// file that is being sent. Opened at its first use, and again when it was closed to make room for others.</summary>
internal sealed class SegmentFile(IFileSystem files, SegmentPath path) : MovableFile(files, path), IStorageFile
{
    private IStorageFile? _file;
    private int _owners = 1;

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
                ObjectDisposedException.ThrowIf(Volatile.Read(ref _owners) == 0, this);
                return _file ??= OpenToKeep(FileOpening.Existing);
            }
        }
    }

    /// <inheritdoc/>
    public int Read(Span<byte> destination, long position)
    {
        Acquire();
        try
        {
            return Current.Read(destination, position);
        }
        finally
        {
            Release();
        }
    }

    /// <inheritdoc/>
    public void Write(ReadOnlySpan<byte> source, long position)
    {
        Acquire();
        try
        {
            Current.Write(source, position);
        }
        finally
        {
            Release();
        }
    }

    /// <inheritdoc/>
    public void SetLength(long length) => With(static (file, length) => file.SetLength(length), length);

    /// <inheritdoc/>
    public void Reserve(long position, long count) => With(static (file, part) => file.Reserve(part.position, part.count), (position, count));

    /// <inheritdoc/>
    public void StartWriteback(long position, long count) =>
        With(static (file, part) => file.StartWriteback(part.position, part.count), (position, count));

    // What failed to be written while the file was closed, the system tells whoever opens it next.
    /// <inheritdoc/>
    public void Flush() => With(static (file, _) => file.Flush(), 0);

    /// <summary>One more owner; false when the file was closed for good.</summary>
    internal bool TryAcquire()
    {
        var owners = Volatile.Read(ref _owners);
        while (owners > 0)
        {
            var seen = Interlocked.CompareExchange(ref _owners, owners + 1, owners);
            if (seen == owners)
                return true;
            owners = seen;
        }
        return false;
    }

    /// <summary>One owner less; the last one closes.</summary>
    internal void Release()
    {
        if (Interlocked.Decrement(ref _owners) > 0)
            return;
        lock (Sync)
        {
            _file?.Dispose();
            _file = null;
            Closed();
        }
        Gone?.Invoke();
    }

    /// <summary>The same as <see cref="Release"/>.</summary>
    public void Dispose() => Release();

    /// <inheritdoc/>
    // Owners announce themselves before they look for the file, and here it is taken away before owners are looked for: one of both is noticed.
    protected override bool CloseUntilUse()
    {
        var file = Interlocked.Exchange(ref _file, null);
        if (Volatile.Read(ref _owners) > 1)
        {
            _file = file;
            return false;
        }
        file?.Dispose();
        return true;
    }

    private void Acquire() => ObjectDisposedException.ThrowIf(!TryAcquire(), this);

    private void With<T>(Action<IStorageFile, T> use, T argument) => With((file, given) =>
    {
        use(file, given);
        return true;
    }, argument);

    private TResult With<T, TResult>(Func<IStorageFile, T, TResult> use, T argument)
    {
        Acquire();
        try
        {
            return use(Current, argument);
        }
        finally
        {
            Release();
        }
    }
}

/// <summary>Bytes of a segment that were appended, and that lie in memory only.</summary>
internal readonly record struct SegmentChunk(SegmentFile File, int Position, int Bytes);

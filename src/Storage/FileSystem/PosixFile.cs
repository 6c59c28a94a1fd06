using Microsoft.Win32.SafeHandles;

namespace Platform.Storage.FileSystem;

/// <summary>A file on disk: pread and pwrite through one descriptor, which also serves sendfile.</summary>
internal sealed class PosixFile(string path, SafeFileHandle handle, RunningFlushes flushes) : IStorageFile
{
    private FileStream? _sendStream;

    public long Length
    {
        get
        {
            try
            {
                return RandomAccess.GetLength(handle);
            }
            catch (Exception error) when (FileErrors.NeedsTranslation(error))
            {
                throw FileErrors.Translate(error, path);
            }
        }
    }

    // The handle is opened as asynchronous, because Socket.SendPacketsAsync on Windows accepts no other stream.
    public FileStream? SendStream
    {
        get
        {
            if (Volatile.Read(ref _sendStream) is { } existing)
                return existing;
            var created = new FileStream(handle, FileAccess.Read, bufferSize: 0, isAsync: true);
            var first = Interlocked.CompareExchange(ref _sendStream, created, null);
            if (first is null)
                return created;
            GC.SuppressFinalize(created);       // the winner owns the shared handle
            return first;
        }
    }

    public int Read(Span<byte> destination, long position)
    {
        try
        {
            return ReadFully(destination, position);
        }
        catch (Exception error) when (FileErrors.NeedsTranslation(error))
        {
            throw FileErrors.Translate(error, path);
        }
    }

    public void Write(ReadOnlySpan<byte> source, long position)
    {
        try
        {
            RandomAccess.Write(handle, source, position);
        }
        catch (Exception error) when (FileErrors.NeedsTranslation(error))
        {
            throw FileErrors.Translate(error, path);
        }
    }

    public void SetLength(long length)
    {
        try
        {
            RandomAccess.SetLength(handle, length);
        }
        catch (Exception error) when (FileErrors.NeedsTranslation(error))
        {
            throw FileErrors.Translate(error, path);
        }
    }

    public void Reserve(long position, long count)
    {
        // Not every file system can (EOPNOTSUPP) and a full disk shows when bytes are really written.
        if (PortableIo.UsesLinuxCalls)
            _ = LinuxCalls.Allocate(handle, LinuxCalls.FallocateKeepSize, position, count);
    }

    public void StartWriteback(long position, long count)
    {
        // An error that the disk meets is kept for the next flush: only waiting for the pages would take it away.
        if (PortableIo.UsesLinuxCalls)
            _ = LinuxCalls.SyncFileRange(handle, position, count, LinuxCalls.SyncFileRangeWrite);
    }

    public void Flush()
    {
        try
        {
            FlushToDisk();
        }
        catch (Exception error) when (FileErrors.NeedsTranslation(error))
        {
            throw FileErrors.Translate(error, path);
        }
    }

    public IDisposable? RetainWriteErrors() => PortableIo.UsesLinuxCalls ? InodePin.TryCreate(handle) : null;

    public void Dispose()
    {
        _sendStream?.Dispose();
        handle.Dispose();
    }

    private int ReadFully(Span<byte> destination, long position)
    {
        var total = 0;
        while (total < destination.Length)
        {
            var count = RandomAccess.Read(handle, destination[total..], position + total);
            if (count == 0)
                break;
            total += count;
        }
        return total;
    }

    private void FlushToDisk()
    {
        using var running = flushes.Begin(path);
        if (OperatingSystem.IsWindows())
        {
            RandomAccess.FlushToDisk(handle);
            return;
        }
        var isFlushed = PortableIo.UsesLinuxCalls ? LinuxCalls.FlushData(handle) == 0 : UnixCalls.TryFlush(handle);
        if (!isFlushed)
            throw FileErrors.LastError($"Flushing {path}");
    }
}

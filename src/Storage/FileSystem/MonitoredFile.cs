namespace Platform.Storage.FileSystem;

/// <summary>A file of a <see cref="MonitoredFileSystem"/>.</summary>
internal sealed class MonitoredFile(IStorageFile file, DiskActivity activity) : IStorageFile
{
    private int _score;

    public long Length => Checked().Length;

    public FileStream? SendStream => file.SendStream;

    public int Read(Span<byte> destination, long position)
    {
        var call = activity.Begin(DiskCallKind.Read, destination.Length);
        try
        {
            return Checked().Read(destination, position);
        }
        finally
        {
            call.End(ref _score);
        }
    }

    public void Write(ReadOnlySpan<byte> source, long position)
    {
        var call = activity.Begin(DiskCallKind.Write, source.Length);
        try
        {
            Checked().Write(source, position);
        }
        finally
        {
            call.End(ref _score);
        }
    }

    public void SetLength(long length)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        Checked().SetLength(length);
    }

    public void Reserve(long position, long count)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        Checked().Reserve(position, count);
    }

    // Not timed: it is meant to wait while the disk is busy.
    public void StartWriteback(long position, long count) => Checked().StartWriteback(position, count);

    public void Flush()
    {
        using var call = activity.Begin(DiskCallKind.Flush);
        Checked().Flush();
    }

    public IDisposable? RetainWriteErrors() => file.RetainWriteErrors();

    public void Dispose() => file.Dispose();

    private IStorageFile Checked()
    {
        NodeWideScope.CheckDiskCall();
        return file;
    }
}

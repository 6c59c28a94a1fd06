namespace Platform.Storage.FileSystem;

/// <summary>Reports the calls on one log directory to its <see cref="DiskActivity"/>. Deletions and volume flushes are not
/// timed, because they can take many seconds on a healthy disk.</summary>
internal sealed class MonitoredFileSystem(IFileSystem files, DiskActivity activity) : IFileSystem
{
    public OpenFiles OpenFiles => files.OpenFiles;

    public IStorageFile OpenFile(string path, FileOpening opening)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        return new MonitoredFile(Checked().OpenFile(path, opening), activity);
    }

    public bool FileExists(string path)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        return Checked().FileExists(path);
    }

    public bool DirectoryExists(string path)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        return Checked().DirectoryExists(path);
    }

    public void CreateDirectory(string path)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        Checked().CreateDirectory(path);
    }

    public void Move(string source, string destination)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        Checked().Move(source, destination);
    }

    public void SyncDirectory(string path)
    {
        using var call = activity.Begin(DiskCallKind.Flush);
        Checked().SyncDirectory(path);
    }

    public long AvailableBytes(string directory)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        return Checked().AvailableBytes(directory);
    }

    public IReadOnlyList<FileSystemEntry> List(string directory) => Checked().List(directory);

    public void SetModified(string path, long modifiedMs) => Checked().SetModified(path, modifiedMs);

    public void DeleteFile(string path) => Checked().DeleteFile(path);

    public void DeleteDirectory(string path) => Checked().DeleteDirectory(path);

    public IVolume? OpenVolume(string directory) => Checked().OpenVolume(directory);

    public IDisposable? TryLock(string path) => Checked().TryLock(path);

    public long TotalBytes(string directory) => Checked().TotalBytes(directory);

    private IFileSystem Checked()
    {
        NodeWideScope.CheckDiskCall();
        return files;
    }
}

namespace Platform.Storage.FileSystem;

/// <summary>Reports the calls on one log directory to its <see cref="DiskActivity"/>. Deletions and volume flushes are not
/// timed, because they can take many seconds on a healthy disk.</summary>
internal sealed class MonitoredFileSystem(IFileSystem files, DiskActivity activity) : IFileSystem
{
    public OpenFiles OpenFiles => files.OpenFiles;

    public IStorageFile OpenFile(string path, FileOpening opening)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        return new MonitoredFile(files.OpenFile(path, opening), activity);
    }

    public bool FileExists(string path)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        return files.FileExists(path);
    }

    public bool DirectoryExists(string path)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        return files.DirectoryExists(path);
    }

    public void CreateDirectory(string path)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        files.CreateDirectory(path);
    }

    public void Move(string source, string destination)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        files.Move(source, destination);
    }

    public void SyncDirectory(string path)
    {
        using var call = activity.Begin(DiskCallKind.Flush);
        files.SyncDirectory(path);
    }

    public long AvailableBytes(string directory)
    {
        using var call = activity.Begin(DiskCallKind.Other);
        return files.AvailableBytes(directory);
    }

    public IReadOnlyList<FileSystemEntry> List(string directory) => files.List(directory);

    public void SetModified(string path, long modifiedMs) => files.SetModified(path, modifiedMs);

    public void DeleteFile(string path) => files.DeleteFile(path);

    public void DeleteDirectory(string path) => files.DeleteDirectory(path);

    public IVolume? OpenVolume(string directory) => files.OpenVolume(directory);

    public IDisposable? TryLock(string path) => files.TryLock(path);

    public long TotalBytes(string directory) => files.TotalBytes(directory);
}

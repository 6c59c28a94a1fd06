using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Platform.Backup.Stores;

/// <summary>Backups in a directory. Only the owner can read the files and folders that it creates.</summary>
internal sealed partial class DirectoryStore(string path) : IBackupStore
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
    private FileStream? _lock;

    public void BeginWriting()
    {
        if (File.Exists(_root))
            throw new BackupException($"{_root} is a file. The destination must be a directory");
        CreateFolder(_root);
        var lockPath = PathOf("lock");
        var existed = File.Exists(lockPath);
        try
        {
            _lock = CreateFile(lockPath);
        }
        catch (IOException error) when (existed)
        {
            throw new BackupException($"cannot lock {lockPath}: {error.Message.TrimEnd('.')}. "
                + "If another 'platform backup create' is running, wait until it has finished. Otherwise check that the directory is writable", error);
        }
    }

    public Task<Dictionary<string, long>> ListAsync(string folder, CancellationToken cancellation)
    {
        var directory = new DirectoryInfo(PathOf(folder));
        var files = directory.Exists ? directory.EnumerateFiles("*", SearchOption.AllDirectories) : [];
        return Task.FromResult(files.ToDictionary(file => Path.GetRelativePath(_root, file.FullName).Replace('\\', '/'), file => file.Length));
    }

    public Task<Stream?> OpenAsync(string name, CancellationToken cancellation)
    {
        try
        {
            return Task.FromResult<Stream?>(new FileStream(PathOf(name), FileMode.Open, FileAccess.Read, FileShare.Read, 0, FileOptions.SequentialScan));
        }
        catch (IOException error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return Task.FromResult<Stream?>(null);
        }
    }

    public IPendingFile Create(string name)
    {
        var target = PathOf(name);
        CreateFolder(Path.GetDirectoryName(target)!);
        return new PendingFile(target);
    }

    public Task DeleteAsync(string name, CancellationToken cancellation)
    {
        var file = new FileInfo(PathOf(name));
        if (!file.Exists)
            return Task.CompletedTask;
        file.Delete();
        for (var folder = file.Directory!; folder.FullName != _root && !folder.EnumerateFileSystemInfos().Any(); folder = folder.Parent!)
            folder.Delete();
        return Task.CompletedTask;
    }

    public void Dispose() => _lock?.Dispose();

    public override string ToString() => _root;

    private string PathOf(string name) => Path.Combine(_root, name);

    private static FileStream CreateFile(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = OwnerOnly;
        return new FileStream(path, options);
    }

    private static void CreateFolder(string path)
    {
        if (Directory.Exists(path) || Path.GetDirectoryName(path) is not { } parent)
            return;
        CreateFolder(parent);
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute);
        SyncFolder(parent);
    }

    // Without this, a power failure could keep a manifest and lose the names of its files. .NET cannot open a directory.
    private static void SyncFolder(string path)
    {
        if (OperatingSystem.IsWindows())
            return;
        var descriptor = OpenForReading(path, flags: 0);
        if (descriptor < 0)
            throw new IOException($"cannot open {path}: {Marshal.GetLastPInvokeErrorMessage()}");
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        RandomAccess.FlushToDisk(handle);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenForReading(string path, int flags);

    private sealed class PendingFile(string target) : IPendingFile
    {
        private readonly FileStream _file = CreateFile(target + ".partial");

        public void Write(ReadOnlySpan<byte> bytes) => _file.Write(bytes);

        // A flush can block for seconds, which would stall the thread pool and with it the fetches of other partitions. The caller must not
        // continue on the short-lived thread: a pooled buffer that it returned there would be lost with the thread.
        public Task CommitAsync(CancellationToken cancellation) => Task.Factory.StartNew(
            Commit, cancellation, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously, TaskScheduler.Default);

        public void Dispose()
        {
            _file.Dispose();
            File.Delete(_file.Name);
        }

        private void Commit()
        {
            _file.Flush(flushToDisk: true);
            _file.Dispose();
            File.Move(_file.Name, target, overwrite: true);
            SyncFolder(Path.GetDirectoryName(target)!);
        }
    }
}

using System.IO.Enumeration;
using System.Runtime.InteropServices;

namespace Platform.Storage.FileSystem;

/// <summary>Files on the machine's disks. Flushes files and directories by own system calls with the result
/// checked. Every call goes through <see cref="Call{T}"/>, which retries and classifies errors.</summary>
public sealed class PosixFileSystem : IFileSystem
{
    private const int RetryIntervalMs = 20;
    private const int MaxDescriptorWaitMs = 30_000;
    private const int MaxInUseWaitMs = 1_000;
    private const FileAttributes Missing = (FileAttributes)(-1);

    // By default, .NET lists an unreadable directory as empty, and skips the partitions of a topic whose name begins with a dot.
    private static readonly EnumerationOptions ListEverything = new() { IgnoreInaccessible = false, AttributesToSkip = 0 };

    private readonly RunningFlushes _flushes = new();

    /// <inheritdoc/>
    public OpenFiles OpenFiles { get; init; } = new(DescriptorLimit.ForLogs);

    /// <inheritdoc/>
    public IStorageFile OpenFile(string path, FileOpening opening)
    {
        var mode = opening switch
        {
            FileOpening.Existing or FileOpening.ReadOnly => FileMode.Open,
            FileOpening.ExistingOrNew => FileMode.OpenOrCreate,
            _ => FileMode.CreateNew,
        };
        const FileShare share = FileShare.ReadWrite | FileShare.Delete;
        var access = opening == FileOpening.ReadOnly ? FileAccess.Read : FileAccess.ReadWrite;
        var handle = Call(path, () => File.OpenHandle(path, mode, access, share, FileOptions.Asynchronous));
        // Even with relatime, each read after an append would write the inode. The call fails for another user's file, which is harmless.
        if (PortableIo.UsesLinuxCalls)
            _ = LinuxCalls.Control(handle, LinuxCalls.SetStatusFlags, LinuxCalls.NoAccessTime);
        return new PosixFile(path, handle, _flushes);
    }

    /// <inheritdoc/>
    public bool FileExists(string path) => AttributesOf(path) is { } attributes && !attributes.HasFlag(FileAttributes.Directory);

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => AttributesOf(path) is { } attributes && attributes.HasFlag(FileAttributes.Directory);

    /// <inheritdoc/>
    public IReadOnlyList<FileSystemEntry> List(string directory)
    {
        var entries = Call(directory, () => new FileSystemEnumerable<FileSystemEntry>(directory, ToEntry, ListEverything).ToList());
        entries.RemoveAll(static entry => !entry.IsDirectory && entry.Name.StartsWith('.'));
        entries.Sort(static (a, b) => string.CompareOrdinal(a.Name, b.Name));
        return entries;
    }

    /// <inheritdoc/>
    public void CreateDirectory(string path) => Call(path, () => Directory.CreateDirectory(path));

    /// <inheritdoc/>
    public void Move(string source, string destination)
    {
        if (DirectoryExists(source))
            ChangeNames([source], () => Directory.Move(source, destination));
        else
            ChangeNames([source, destination], () => File.Move(source, destination, overwrite: true));
    }

    /// <inheritdoc/>
    public void SetModified(string path, long modifiedMs) =>
        Call(path, () => File.SetLastWriteTimeUtc(path, DateTimeOffset.FromUnixTimeMilliseconds(modifiedMs).UtcDateTime));

    /// <inheritdoc/>
    public void DeleteFile(string path)
    {
        try
        {
            ChangeNames([path], () => File.Delete(path));
        }
        catch (DirectoryNotFoundException)
        {
            return;     // the file is as gone as its directory
        }
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        if (DirectoryExists(path))
            ChangeNames([path], () => Directory.Delete(path, recursive: true));
    }

    /// <inheritdoc/>
    public void SyncDirectory(string path) => Call(path, () =>
    {
        if (OperatingSystem.IsWindows())
            return;     // NTFS journals names; there is no handle to flush
        using var running = _flushes.Begin(path);
        using var directory = UnixCalls.OpenDirectory(path);
        // EINVAL: a file system that has nothing to flush for a directory.
        if (!UnixCalls.TryFlush(directory) && Marshal.GetLastPInvokeError() != UnixCalls.InvalidArgument)
            throw FileErrors.LastError($"Flushing directory {path}");
    });

    /// <inheritdoc/>
    public IVolume? OpenVolume(string directory) => Call<IVolume?>(
        directory, () => PortableIo.UsesLinuxCalls ? new PosixVolume(directory, UnixCalls.OpenDirectory(directory)) : null);

    /// <inheritdoc/>
    public IDisposable? TryLock(string path) => Call(path, () => FileLock.TryTake(path));

    /// <inheritdoc/>
    public long AvailableBytes(string directory) => Call(directory, () => new DriveInfo(Path.GetFullPath(directory)).AvailableFreeSpace);

    /// <inheritdoc/>
    public long TotalBytes(string directory) => Call(directory, () => new DriveInfo(Path.GetFullPath(directory)).TotalSize);

    // Size and time take a system call, and a log directory holds a directory for each partition.
    private static FileSystemEntry ToEntry(ref System.IO.Enumeration.FileSystemEntry entry)
    {
        var name = entry.FileName.ToString();
        if (entry.IsDirectory)
            return new(name, IsDirectory: true, Length: 0, LastModifiedMs: 0);
        var modifiedMs = entry.LastWriteTimeUtc.ToUnixTimeMilliseconds();
        // When stat fails, .NET reports an empty file from the year 1601. A second attempt throws, unless the file is gone.
        if (modifiedMs < 0 && entry.ToFileSystemInfo() is FileInfo file)
        {
            file.Refresh();
            if (file.Attributes != Missing)
                return new(name, IsDirectory: false, file.Length, new DateTimeOffset(file.LastWriteTimeUtc).ToUnixTimeMilliseconds());
        }
        return new(name, IsDirectory: false, entry.Length, modifiedMs);
    }

    // File.Exists and Directory.Exists report an unreadable path as missing.
    private FileAttributes? AttributesOf(string path)
    {
        var attributes = Call(path, () => new FileInfo(path).Attributes);
        return attributes == Missing ? null : attributes;
    }

    // Windows does not rename a directory that holds an open file, and does not replace an open file. Files of logs reopen
    // themselves, so they are closed. Others, such as those of a virus scanner, are usually closed soon.
    private void ChangeNames(string[] paths, Action change) => Call(paths[0], () =>
    {
        for (var waitedMs = 0; ; waitedMs += RetryIntervalMs)
        {
            try
            {
                change();
                return;
            }
            catch (Exception error) when (waitedMs < MaxInUseWaitMs && MayBeInUse(error))
            {
                if (waitedMs > 0)
                    Thread.Sleep(RetryIntervalMs);
                // A flush on a busy disk can outlast the limit, and the directory has not failed because of that.
                while (Array.Exists(paths, _flushes.IsAnyAt))
                    Thread.Sleep(RetryIntervalMs);
                Array.ForEach(paths, OpenFiles.CloseAllAt);
            }
        }
    });

    private static bool MayBeInUse(Exception error) => FileErrors.KindOf(error) is FileErrorKind.AccessDenied or FileErrorKind.Locked;

    private void Call(string path, Action call) => Call(path, () =>
    {
        call();
        return true;
    });

    private T Call<T>(string path, Func<T> call)
    {
        var waitedMs = 0;
        while (true)
        {
            try
            {
                return call();
            }
            catch (Exception error) when (FileErrors.NeedsTranslation(error))
            {
                if (FileErrors.KindOf(error) != FileErrorKind.OutOfDescriptors || !TryFreeDescriptor(ref waitedMs))
                    throw FileErrors.Translate(error, path);
            }
        }
    }

    // Returns true when another attempt may succeed.
    private bool TryFreeDescriptor(ref int waitedMs)
    {
        if (OpenFiles.MakeRoom() > 0)
            return true;
        if (!DescriptorWait.IsActive || waitedMs >= MaxDescriptorWaitMs)
            return false;
        Thread.Sleep(RetryIntervalMs);
        waitedMs += RetryIntervalMs;
        return true;
    }
}

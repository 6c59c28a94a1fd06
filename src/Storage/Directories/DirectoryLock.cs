using Platform.Storage.FileSystem;

namespace Platform.Storage.Directories;

/// <summary>The <c>.lock</c> file that keeps two processes, of Platform or of Apache Kafka, out of one log directory.</summary>
public static class DirectoryLock
{
    /// <summary>Name of the file.</summary>
    public const string FileName = ".lock";

    /// <summary>True when the directory has the file. A node leaves it behind when it stops.</summary>
    public static bool Exists(IFileSystem files, string directory) => files.FileExists(Path.Combine(directory, FileName));

    /// <summary>Locks the directory until the result is disposed.</summary>
    /// <exception cref="LogDirectoryException">Another process holds the lock.</exception>
    public static IDisposable Take(IFileSystem files, string directory) =>
        files.TryLock(Path.Combine(directory, FileName)) ?? throw new LogDirectoryException(
            $"{directory} is in use: another process, or another node in this process, holds {FileName}. "
            + "Stop the Platform or Apache Kafka node that uses the directory, or correct log.dirs and metadata.log.dir");
}

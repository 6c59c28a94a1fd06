namespace Platform.Backup.Stores;

/// <summary>The place that holds backups. Names are relative, with / between folders. <c>ToString</c> returns the location.</summary>
/// <remarks>Failures are <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/>.</remarks>
internal interface IBackupStore : IDisposable
{
    /// <summary>Creates the location if possible, and keeps other writers out until the store is disposed.</summary>
    void BeginWriting();

    /// <summary>The sizes of all files below a folder, by name.</summary>
    Task<Dictionary<string, long>> ListAsync(string folder, CancellationToken cancellation);

    /// <summary>Opens a seekable stream, or returns null if the file does not exist.</summary>
    Task<Stream?> OpenAsync(string name, CancellationToken cancellation);

    IPendingFile Create(string name);

    /// <summary>Deletes a file if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken cancellation);
}

/// <summary>A file that is being written. Disposing it before the commit discards it.</summary>
internal interface IPendingFile : IDisposable
{
    void Write(ReadOnlySpan<byte> bytes);

    /// <summary>Makes the file durable and visible in one step. It replaces a file of the same name.</summary>
    Task CommitAsync(CancellationToken cancellation);
}

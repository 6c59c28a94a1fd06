using System.Collections.Concurrent;
using Platform.Backup.Stores;

namespace Platform.Tests.Backups;

/// <summary>A directory that lets a test act, or fail, in the middle of a run. The callbacks receive the file name.</summary>
internal sealed class InterceptedStore(string path) : IBackupStore
{
    private readonly DirectoryStore _store = new(path);
    private readonly ConcurrentDictionary<string, bool> _read = new();

    public Func<string, Task> BeforeCommit { get; init; } = _ => Task.CompletedTask;

    /// <summary>A restore reads a file first to verify it, and then to send it.</summary>
    public Func<string, Task> BeforeSecondRead { get; init; } = _ => Task.CompletedTask;

    public void BeginWriting() => _store.BeginWriting();

    public Task<Dictionary<string, long>> ListAsync(string folder, CancellationToken cancellation) => _store.ListAsync(folder, cancellation);

    public async Task<Stream?> OpenAsync(string name, CancellationToken cancellation)
    {
        if (!_read.TryAdd(name, true))
            await BeforeSecondRead(name);
        return await _store.OpenAsync(name, cancellation);
    }

    public IPendingFile Create(string name) => new InterceptedFile(_store.Create(name), () => BeforeCommit(name));

    public Task DeleteAsync(string name, CancellationToken cancellation) => _store.DeleteAsync(name, cancellation);

    public void Dispose() => _store.Dispose();

    private sealed class InterceptedFile(IPendingFile file, Func<Task> beforeCommit) : IPendingFile
    {
        public void Write(ReadOnlySpan<byte> bytes) => file.Write(bytes);

        public async Task CommitAsync(CancellationToken cancellation)
        {
            await beforeCommit();
            await file.CommitAsync(cancellation);
        }

        public void Dispose() => file.Dispose();
    }
}

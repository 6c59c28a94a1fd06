namespace Platform.Storage.FileSystem;

/// <summary>The paths that are being flushed. A flush keeps its file open until the disk responds. Thread-safe.</summary>
internal sealed class RunningFlushes
{
    private readonly Lock _lock = new();
    private readonly List<string> _paths = [];

    /// <summary>Lists a path until the result is disposed.</summary>
    internal Scope Begin(string path)
    {
        lock (_lock)
            _paths.Add(path);
        return new Scope(this, path);
    }

    /// <summary>True while a path, or a file in that directory, is being flushed.</summary>
    internal bool IsAnyAt(string path)
    {
        lock (_lock)
            return _paths.Exists(flushed => flushed == path || Path.GetDirectoryName(flushed) == path);
    }

    internal readonly struct Scope(RunningFlushes flushes, string path) : IDisposable
    {
        public void Dispose()
        {
            lock (flushes._lock)
                flushes._paths.Remove(path);
        }
    }
}

using Platform.Storage.Directories;

namespace Platform.Broker.Disks;

/// <summary>The <see cref="DirectoryIo"/> of each log directory of a broker. Thread-safe.</summary>
/// <param name="ioThreads">The current value of num.io.threads.</param>
/// <param name="time">The clock.</param>
internal sealed class DirectoryIoSet(Func<int> ioThreads, TimeProvider time)
{
    private readonly Lock _lock = new();
    private volatile DirectoryIo[] _all = [];

    /// <summary>Lets a request skip the search for slow partitions.</summary>
    public bool IsAnySlow => Array.Exists(_all, static io => io.IsSlow);

    public DirectoryIo Of(LogDirectory directory)
    {
        lock (_lock)
        {
            if (Array.Find(_all, io => io.Directory == directory) is { } known)
                return known;
            _all = [.. _all, new DirectoryIo(directory, ioThreads, time)];
            return _all[^1];
        }
    }
}

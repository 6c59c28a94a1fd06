using System.Collections.Concurrent;
using Platform.Storage.Directories;

namespace Platform.Broker.Disks;

/// <summary>Separate threads in each log directory for one kind of work. Thread-safe.</summary>
internal sealed class DirectoryThreads(string name, int maxThreads, TimeProvider time)
{
    private readonly ConcurrentDictionary<LogDirectory, WorkerPool> _pools = new();

    public WorkerPool Of(LogDirectory directory) => _pools.GetOrAdd(directory, NewPool);

    /// <summary>Continues on a thread of the directory.</summary>
    public ThreadSwitch SwitchTo(LogDirectory directory) => new(Of(directory).Queue);

    private WorkerPool NewPool(LogDirectory directory) => new(name, () => maxThreads, time);
}

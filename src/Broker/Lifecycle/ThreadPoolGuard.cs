namespace Platform.Broker.Lifecycle;

/// <summary>
/// Replaces threads of .NET's pool that block on a disk before its directory is known to be slow. Raft's connections, heartbeats
/// and timers need that pool, and it adds only two threads per second by itself. Confined to one thread.
/// </summary>
internal sealed class ThreadPoolGuard : IDisposable
{
    private const int ThreadsPerCheck = 4;
    private const int MaxAddedThreads = 256;

    // The nodes of one process share the pool.
    private static readonly Lock MinimumLock = new();

    private long _completed = -1;
    private bool _hadPendingWork;
    private int _addedThreads;

    /// <summary>The number of work items that wait for a thread.</summary>
    public static long QueueLength => ThreadPool.PendingWorkItemCount;

    /// <summary>True if work waited at the last two checks, and none completed between them.</summary>
    public bool IsStarved { get; private set; }

    /// <summary>Call it several times a second.</summary>
    public void Check(bool isAnyDiskSlow)
    {
        var completed = ThreadPool.CompletedWorkItemCount;
        var hasPendingWork = QueueLength > 0;
        IsStarved = hasPendingWork && _hadPendingWork && completed == _completed;
        _completed = completed;
        _hadPendingWork = hasPendingWork;
        if (!isAnyDiskSlow)
            Add(-_addedThreads);
        else if (IsStarved && _addedThreads < MaxAddedThreads)
            Add(ThreadsPerCheck);
    }

    /// <inheritdoc/>
    public void Dispose() => Add(-_addedThreads);

    private void Add(int threads)
    {
        if (threads == 0)
            return;
        lock (MinimumLock)
        {
            ThreadPool.GetMinThreads(out var workers, out var completionPorts);
            if (ThreadPool.SetMinThreads(workers + threads, completionPorts))
                _addedThreads += threads;
        }
    }
}

namespace Platform.Broker.Disks;

/// <summary>
/// Runs blocking work in the order of arrival, on threads that start on demand and exit when idle. On .NET's thread
/// pool, such work would delay the timers and connections of the whole process.
/// </summary>
internal sealed class WorkerPool(string name, Func<int> maxThreads, TimeProvider time)
{
    private const int MaxIdleMs = 10_000;

    private readonly Queue<Action> _queue = new();
    private int _threads;

    // Includes the threads that were woken and have not taken their work yet.
    private int _idleThreads;

    /// <summary>The current limit. After it was lowered, the surplus threads exit when their work is done.</summary>
    public int MaxThreads => maxThreads();

    public int BusyThreads => Math.Max(0, Volatile.Read(ref _threads) - Volatile.Read(ref _idleThreads));

    /// <summary>The number of queued items.</summary>
    public int Waiting => _queue.Count;

    /// <summary>True if new work would start at once. It is read without the lock, so it is only a hint.</summary>
    public bool HasCapacity => BusyThreads + Waiting < MaxThreads;

    /// <summary>Returns at once. The work must not throw.</summary>
    public void Queue(Action work)
    {
        if (time is IEventLoop || !TryQueue(work))
            Background.Queue(time, work);
    }

    // False if there is no thread, and the system allows no more.
    private bool TryQueue(Action work)
    {
        lock (_queue)
        {
            if (_queue.Count >= _idleThreads && _threads < MaxThreads && DedicatedThread.TryStart(name, RunAll) is not null)
                _threads++;
            if (_threads == 0)
                return false;
            _queue.Enqueue(work);
            Monitor.Pulse(_queue);
            return true;
        }
    }

    private int? RunAll()
    {
        while (Take() is { } work)
            work();
        return null;
    }

    // Null if the thread must exit.
    private Action? Take()
    {
        lock (_queue)
        {
            if (_threads > MaxThreads)
            {
                _threads--;
                return null;
            }
            _idleThreads++;
            var isWoken = true;
            while (_queue.Count == 0 && isWoken)
                isWoken = Monitor.Wait(_queue, MaxIdleMs);
            _idleThreads--;
            if (_queue.TryDequeue(out var work))
                return work;
            _threads--;
            return null;
        }
    }
}

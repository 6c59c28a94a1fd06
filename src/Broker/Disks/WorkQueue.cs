namespace Platform.Broker.Disks;

/// <summary>
/// Limits one partition's share of a <see cref="WorkerPool"/>. Work starts in the order of arrival, and the queue returns its
/// thread after each item, so that a busy partition cannot starve the others. Thread-safe.
/// </summary>
internal sealed class WorkQueue(Func<WorkerPool> threads, Func<int> maxRunning)
{
    private readonly Queue<Action> _waiting = new();
    private int _running;

    /// <summary>True if no work waits or runs.</summary>
    public bool IsIdle => Volatile.Read(ref _running) == 0;

    /// <summary>True if new work would start at once.</summary>
    public bool CanStart => Volatile.Read(ref _running) < maxRunning() && threads().HasCapacity;

    /// <summary>Returns at once. The work must not throw.</summary>
    public void Queue(Action work)
    {
        lock (_waiting)
        {
            _waiting.Enqueue(work);
            if (_running >= maxRunning())
                return;
            _running++;
        }
        threads().Queue(RunNext);
    }

    /// <summary>Runs the waiting work on the calling thread. Call it only when that work no longer needs the disk.</summary>
    public void Drain()
    {
        while (Take() is { } work)
            work();
    }

    private Action? Take()
    {
        lock (_waiting)
            return _waiting.TryDequeue(out var work) ? work : null;
    }

    private void RunNext()
    {
        Take()?.Invoke();
        lock (_waiting)
        {
            if (_waiting.Count == 0)
            {
                _running--;
                return;
            }
        }
        threads().Queue(RunNext);
    }
}

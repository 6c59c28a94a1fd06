using Platform.Broker.Disks;

namespace Platform.Broker.Replication;

/// <summary>Flushes a partition's log for appends that wait until they are on disk. At most one flush runs at a time;
/// all appends that come meanwhile share the next one.</summary>
internal sealed class GroupCommit(Action flush, Func<WorkerPool> threads)
{
    private const int Idle = 0;
    private const int Running = 1;
    private const int AskedAgain = 2;
    private int _state;

    /// <summary>What is in the log now will be flushed soon. Returns at once.</summary>
    public void Request()
    {
        while (true)
        {
            var state = Volatile.Read(ref _state);
            if (state == AskedAgain)
                return;
            if (Interlocked.CompareExchange(ref _state, state + 1, state) != state)
                continue;
            if (state == Idle)
                threads().Queue(Run);
            return;
        }
    }

    private void Run()
    {
        // Set before the flush, because a later append may miss it.
        Interlocked.Exchange(ref _state, Running);
        flush();
        // A busy partition goes to the end of the queue, so that it cannot keep a thread from the others.
        if (Interlocked.CompareExchange(ref _state, Idle, Running) != Running)
            threads().Queue(Run);
    }
}

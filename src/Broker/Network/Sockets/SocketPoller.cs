using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Platform.Broker.Network.Sockets;

/// <summary>
/// Threads that wait for sockets and run whatever waited, so that a request wakes one thread and not two (ADR 29). Each takes one socket at a
/// time, so a slow request holds up no other. They start as they are needed; while all are stuck, on a disk for example, more start.
/// </summary>
/// <param name="usualThreads">The most there are while none is stuck.</param>
[SupportedOSPlatform("linux")]
internal sealed class SocketPoller(int usualThreads)
{
    /// <summary>The watchdog's interval while threads make progress. Each of its wakeups costs as much as a request.</summary>
    private const int WatchMs = 30;

    /// <summary>The interval at which extra threads start during a stall.</summary>
    private const int StuckMs = 10;

    private const int MaxExtraThreads = 64;

    /// <summary>Extra threads stay this long after the last stall: a slow disk is usually slow again.</summary>
    private const int LingerMs = 1_000;

    private readonly Epoll _epoll = new();
    private readonly ConcurrentDictionary<long, SocketWatch> _watches = new();
    private readonly Lock _lock = new();
    private WorkLoop? _watchdog;
    private long _lastId;
    private long _lastStallMs;
    private int _freeThreads;
    private volatile int _threads;
    private volatile bool _isWatched;
    private volatile bool _hasProgress;

    /// <summary>The poller of broker listeners. More threads than processors would only take turns, in the middle of requests.</summary>
    public static SocketPoller Shared { get; } = new(Math.Max(2, Environment.ProcessorCount));

    /// <summary>The poller of controller listeners, whose threads never wait for a data disk (ADR 35).</summary>
    public static SocketPoller ForControllers { get; } = new(usualThreads: 2);

    /// <summary>How many threads there are now.</summary>
    public int Threads => _threads;

    /// <summary>The number of threads that are serving a socket.</summary>
    public int BusyThreads => Math.Max(0, _threads - Volatile.Read(ref _freeThreads));

    /// <summary>True if no thread is free, although extra threads have replaced blocked ones.</summary>
    public bool IsBlocked => _threads >= usualThreads + MaxExtraThreads && Volatile.Read(ref _freeThreads) == 0;

    private bool HasStalledRecently => TimeProvider.System.SteadyMs() - Volatile.Read(ref _lastStallMs) < LingerMs;

    /// <summary>Takes in a watch, and returns its id. No id is used twice, unlike descriptors.</summary>
    public long Add(SocketWatch watch)
    {
        if (_threads == 0)
            TryStartThread(upTo: 1);
        var id = Interlocked.Increment(ref _lastId);
        _watches[id] = watch;
        return id;
    }

    /// <summary>Forgets a watch; an event that is on its way is dropped.</summary>
    public void Remove(long id) => _watches.TryRemove(id, out _);

    /// <inheritdoc cref="Epoll.Arm"/>
    public void Arm(SafeHandle socket, long id, Readiness wanted, bool isNew) => _epoll.Arm(socket, id, wanted, isNew);

    private int? Serve()
    {
        TurnQueue.Attach();
        Interlocked.Increment(ref _freeThreads);
        while (true)
        {
            var (id, ready) = _epoll.Wait();
            _hasProgress = true;
            if (Interlocked.Decrement(ref _freeThreads) == 0)
                OnAllBusy();
            Dispatch(id, ready);
            if (_threads > usualThreads && TryEndThread())
            {
                TurnQueue.Detach();
                return null;
            }
            Interlocked.Increment(ref _freeThreads);
        }
    }

    // On its own, so that a thread that waits keeps no connection alive.
    private void Dispatch(long id, Readiness ready)
    {
        if (_watches.TryGetValue(id, out var watch))
            watch.OnReady(ready);
        TurnQueue.Run();
    }

    private void OnAllBusy()
    {
        if (_threads < usualThreads)
            TryStartThread(upTo: usualThreads);
        if (_isWatched)
            return;
        lock (_lock)
        {
            _watchdog ??= DedicatedThread.TryStart("request watch", Watch);
            _isWatched = _watchdog is not null;
            _watchdog?.Wake();
        }
    }

    // A quiet node has no timer running: the watchdog sleeps until all threads are busy again.
    private int? Watch()
    {
        if (_hasProgress)
        {
            _hasProgress = false;
            return HasStalledRecently ? StuckMs : WatchMs;
        }
        _isWatched = false;
        // Whoever takes the last free thread after this sees the flag, and wakes the watchdog.
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref _freeThreads) > 0)
            return Timeout.Infinite;
        _isWatched = true;
        Volatile.Write(ref _lastStallMs, TimeProvider.System.SteadyMs());
        TryStartThread(upTo: usualThreads + MaxExtraThreads);
        return StuckMs;
    }

    private void TryStartThread(int upTo)
    {
        lock (_lock)
        {
            if (_threads >= upTo)
                return;
            // Counted first: the thread may serve a socket before this one goes on.
            _threads++;
            if (DedicatedThread.TryStart("requests", Serve) is null)
                _threads--;
        }
    }

    private bool TryEndThread()
    {
        lock (_lock)
        {
            if (_threads <= usualThreads || HasStalledRecently)
                return false;
            _threads--;
        }
        // The others may all be stuck by now.
        if (Volatile.Read(ref _freeThreads) == 0)
            OnAllBusy();
        return true;
    }
}

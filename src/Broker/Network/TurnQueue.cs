using System.Collections.Concurrent;
using System.Diagnostics;
using Platform.Client;

namespace Platform.Broker.Network;

/// <summary>
/// Work that a request thread runs after it has served a socket, when it holds no lock (ADR 29). A request that changes many partitions then wakes
/// each waiting request once, and the response leaves without a second thread.
/// </summary>
internal static class TurnQueue
{
    /// <summary>
    /// The rest goes to the thread pool, so that the responses to many waiting consumers are sent in parallel. With up
    /// to two cores, a turn that takes 2 ms has usually been preempted, and more threads would only compete with it.
    /// </summary>
    private static readonly TimeSpan MaxRunTime = TimeSpan.FromMilliseconds(Environment.ProcessorCount > 2 ? 2 : 20);

    private static readonly ConcurrentDictionary<Thread, ConcurrentQueue<Action>> All = new();

    /// <summary>Null on threads that take no turns.</summary>
    [ThreadStatic]
    private static ConcurrentQueue<Action>? _queue;

    /// <summary>From now on, the calling thread must call <see cref="Run"/> after each turn.</summary>
    public static void Attach() => All[Thread.CurrentThread] = _queue = new();

    public static void Detach() => All.TryRemove(Thread.CurrentThread, out _);

    /// <summary>A thread that blocks on a disk must not keep the responses of other requests.</summary>
    public static void MoveAllToThreadPool()
    {
        foreach (var (_, queue) in All)
        {
            for (var left = queue.Count; left > 0 && queue.TryDequeue(out var work); left--)
                Background.Queue(TimeProvider.System, work);
        }
    }

    /// <summary>Runs a check after this thread's turn. Other threads run it at once. It must not throw.</summary>
    public static void Defer(Action check)
    {
        if (_queue is { } queue)
            queue.Enqueue(check);
        else
            check();
    }

    /// <summary>Completes a task whose continuations run synchronously, but never under the caller, which may hold locks.</summary>
    public static void Resume(TimeProvider time, Action complete)
    {
        if (_queue is { } queue)
            queue.Enqueue(complete);
        else if (time is IEventLoop)
            complete();     // the simulator runs each continuation as an event of its own
        else
            Background.Queue(time, complete);
    }

    /// <summary>Completes after the work that this thread has queued so far.</summary>
    public static Task AfterQueuedAsync()
    {
        if (_queue is not { IsEmpty: false } queue)
            return Task.CompletedTask;
        var done = new TaskCompletionSource();
        queue.Enqueue(done.SetResult);
        return done.Task;
    }

    /// <summary>Runs the work of the turn that has ended, and the work that this adds.</summary>
    public static void Run()
    {
        if (_queue is not { IsEmpty: false } queue)
            return;
        var start = Stopwatch.GetTimestamp();
        while (queue.TryDequeue(out var work))
        {
            if (Stopwatch.GetElapsedTime(start) < MaxRunTime)
                work();
            else
                Background.Queue(TimeProvider.System, work);
        }
    }
}

namespace Platform.Client;

/// <summary>The event loop of this thread, for code that was written before <see cref="IEventLoop"/>.</summary>
public abstract class EventLoopContext : SynchronizationContext, IEventLoop
{
    /// <summary>That of this thread, or null.</summary>
    public static EventLoopContext? Here => Current as EventLoopContext;

    internal static TimeProvider Time => Here is { } events ? new ContextTime(events) : TimeProvider.System;

    /// <inheritdoc/>
    public abstract Random Random { get; }

    /// <inheritdoc/>
    public abstract void Schedule(int delayMs, Action work);

    private sealed class ContextTime(IEventLoop events) : TimeProvider, IEventLoop
    {
        public Random Random => events.Random;

        public void Schedule(int delayMs, Action work) => events.Schedule(delayMs, work);
    }
}

// What the first release offered: these find the event loop by the thread.
public static partial class Background
{
    private const string HandItIn = "Pass the clock, which determines where work runs.";

    /// <summary>For tasks that somebody else completes, who must not run what waits for them.</summary>
    [Obsolete(HandItIn)]
    public static TaskCreationOptions Continuations => ContinuationsUnder(EventLoopContext.Time);

    /// <summary>Runs work soon; returns at once.</summary>
    [Obsolete(HandItIn)]
    public static void Queue(Action work) => Queue(EventLoopContext.Time, work);

    /// <summary>Runs work soon; returns at once.</summary>
    [Obsolete(HandItIn)]
    public static void Queue(IThreadPoolWorkItem work) => Queue(EventLoopContext.Time, work);

    /// <summary>A source of chance for one owner.</summary>
    [Obsolete(HandItIn)]
    public static Random NewRandom() => NewRandom(EventLoopContext.Time);

    /// <summary>Starts asynchronous work that leaves its caller at once.</summary>
    [Obsolete(HandItIn)]
    public static Task Run(Func<Task> work) => Run(EventLoopContext.Time, work);

    /// <summary>A loop that takes its turns one after the other, on a thread of its own.</summary>
    [Obsolete(HandItIn)]
    public static WorkLoop Loop(string name, Func<int?> turn) => Loop(EventLoopContext.Time, name, turn);

    /// <summary>Cancels; whoever hears of it does not go on under the caller.</summary>
    [Obsolete(HandItIn)]
    public static Task CancelAsync(CancellationTokenSource source) => CancelAsync(EventLoopContext.Time, source);

    /// <summary>Waits for a semaphore.</summary>
    [Obsolete(HandItIn)]
    public static Task EnterAsync(this SemaphoreSlim semaphore, CancellationToken cancellation) =>
        semaphore.EnterAsync(EventLoopContext.Time, cancellation);
}

namespace Platform.Broker.Replication;

/// <summary>A deadline that lives in a <see cref="TimingWheel"/>; derive from it, so that arming allocates nothing.</summary>
internal abstract class TimerNode
{
    internal TimerNode? Previous { get; set; }
    internal TimerNode? Next { get; set; }
    internal int Slot { get; set; }

    /// <summary>Null unless the node is armed.</summary>
    internal TimingWheelStripe? Stripe { get; set; }

    /// <summary>When it is due, in ms of the wheel's clock.</summary>
    public long DeadlineMs { get; internal set; }

    /// <summary>The deadline has passed. Called on the wheel's thread without its locks.</summary>
    public abstract void OnExpired();
}

/// <summary>The deadlines of a broker's waiting requests. Threads are spread over several wheels, so that they do not share one lock.</summary>
internal sealed class TimingWheel(TimeProvider time, int stripes) : IDisposable
{
    /// <summary>Precision of deadlines, in ms.</summary>
    public const int TickMs = 10;

    // Each stripe has its own timer, whose wakeups cost more than a few threads lose at one lock.
    private const int CoresPerStripe = 4;

    private readonly TimingWheelStripe[] _stripes = [.. Enumerable.Range(0, stripes).Select(_ => new TimingWheelStripe(time))];

    /// <summary>The simulator gets one stripe, because a seed must give the same run on every machine.</summary>
    public TimingWheel(TimeProvider time)
        : this(time, time is IEventLoop ? 1 : Math.Max(1, Environment.ProcessorCount / CoresPerStripe))
    {
    }

    /// <summary>The wheel's clock: monotonic, in ms.</summary>
    public long NowMs => time.SteadyMs();

    /// <summary>Nodes that wait.</summary>
    public int Count => _stripes.Sum(static stripe => stripe.Count);

    /// <summary>Arms a node that is not armed.</summary>
    public void Schedule(TimerNode node, long delayMs) =>
        _stripes[Environment.CurrentManagedThreadId % _stripes.Length].Schedule(node, delayMs);

    /// <summary>Expires everything that was due at <paramref name="nowMs"/>.</summary>
    public void Advance(long nowMs) => Array.ForEach(_stripes, stripe => stripe.Advance(nowMs));

    /// <inheritdoc/>
    public void Dispose() => Array.ForEach(_stripes, static stripe => stripe.Dispose());
}

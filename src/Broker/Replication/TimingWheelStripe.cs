namespace Platform.Broker.Replication;

/// <summary>
/// Hashed timing wheel: constant cost to arm and cancel, and nothing allocated. Wakes only when something may be due, so that a broker at
/// rest costs nothing.
/// </summary>
internal sealed class TimingWheelStripe : IDisposable
{
    private const int TickMs = TimingWheel.TickMs;
    private const int SlotCount = 512;

    private readonly TimerNode?[] _slots = new TimerNode?[SlotCount];
    private readonly Lock _lock = new();
    private readonly TimeProvider _time;
    private readonly ITimer _ticker;
    private long _currentTick;
    private long _wakesAtTick = long.MaxValue;
    private int _armed;

    public TimingWheelStripe(TimeProvider time)
    {
        _time = time;
        _currentTick = NowMs / TickMs;
        _ticker = time.CreateTimer(_ => Advance(NowMs), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private long NowMs => _time.SteadyMs();

    /// <summary>Nodes that wait.</summary>
    public int Count => Volatile.Read(ref _armed);

    /// <summary>Arms a node that is not armed.</summary>
    public void Schedule(TimerNode node, long delayMs)
    {
        lock (_lock)
        {
            if (_armed == 0)
                _currentTick = NowMs / TickMs;
            node.DeadlineMs = NowMs + Math.Max(0, delayMs);
            // Never in the slot of the tick that is being handled: round up.
            var tick = Math.Max(_currentTick + 1, (node.DeadlineMs + TickMs - 1) / TickMs);
            Link(node, (int)(tick % SlotCount));
            _armed++;
            WakeAt(tick);
        }
    }

    /// <summary>Disarms; false when the node had expired or was never armed.</summary>
    public bool Cancel(TimerNode node)
    {
        lock (_lock)
        {
            if (node.Stripe != this)
                return false;
            Unlink(node);
            return true;
        }
    }

    /// <summary>Expires everything that was due at <paramref name="nowMs"/>.</summary>
    public void Advance(long nowMs)
    {
        for (var due = TakeDue(nowMs); due is not null;)
        {
            var next = due.Next;
            due.Next = null;
            due.OnExpired();
            due = next;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _ticker.Dispose();

    private void WakeAt(long tick)
    {
        if (tick >= _wakesAtTick)
            return;
        _wakesAtTick = tick;
        _ticker.Change(TimeSpan.FromMilliseconds(Math.Max(1, tick * TickMs - NowMs)), Timeout.InfiniteTimeSpan);
    }

    // The first tick whose slot holds anything, perhaps of a later turn of the wheel.
    private long NextTick()
    {
        for (var tick = _currentTick + 1; _armed > 0 && tick <= _currentTick + SlotCount; tick++)
            if (_slots[tick % SlotCount] is not null)
                return tick;
        return long.MaxValue;
    }

    // A chain through Next of all nodes that are due.
    private TimerNode? TakeDue(long nowMs)
    {
        TimerNode? due = null;
        lock (_lock)
        {
            var tick = nowMs / TickMs;
            var steps = Math.Min(tick - _currentTick, SlotCount);
            for (var step = 1; step <= steps; step++)
                TakeDueOfSlot((int)((_currentTick + step) % SlotCount), nowMs, ref due);
            _currentTick = Math.Max(_currentTick, tick);
            _wakesAtTick = long.MaxValue;
            if (NextTick() is < long.MaxValue and var next)
                WakeAt(next);
        }
        return due;
    }

    private void TakeDueOfSlot(int slot, long nowMs, ref TimerNode? due)
    {
        for (var node = _slots[slot]; node is not null;)
        {
            var next = node.Next;
            if (node.DeadlineMs <= nowMs)
            {
                Unlink(node);
                node.Next = due;
                due = node;
            }
            node = next;
        }
    }

    private void Link(TimerNode node, int slot)
    {
        node.Stripe = this;
        node.Slot = slot;
        node.Previous = null;
        node.Next = _slots[slot];
        if (node.Next is { } head)
            head.Previous = node;
        _slots[slot] = node;
    }

    private void Unlink(TimerNode node)
    {
        if (node.Previous is { } previous)
            previous.Next = node.Next;
        else
            _slots[node.Slot] = node.Next;
        if (node.Next is { } next)
            next.Previous = node.Previous;
        node.Stripe = null;
        node.Previous = node.Next = null;
        _armed--;
    }
}

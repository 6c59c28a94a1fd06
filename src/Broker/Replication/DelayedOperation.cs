using Platform.Broker.Network;

namespace Platform.Broker.Replication;

/// <summary>A request that waits for a condition or its deadline, whichever comes first. Completes exactly once, which
/// also cancels its timer.</summary>
internal abstract class DelayedOperation : TimerNode
{
    private int _completed;

    /// <summary>True when the operation needs no more attention.</summary>
    public bool IsCompleted => Volatile.Read(ref _completed) != 0;

    /// <summary>Tests the condition and completes when it holds.</summary>
    /// <param name="place">The number under which the operation watches what has changed.</param>
    public bool TryComplete(int place = 0) => !IsCompleted && IsSatisfied(place) && Complete();

    /// <summary>Completes with what there is; false when it had completed before.</summary>
    public bool Complete()
    {
        if (!TryMarkCompleted())
            return false;
        OnComplete();
        return true;
    }

    /// <inheritdoc/>
    public override void OnExpired() => Complete();

    /// <summary>False once a change of the partition under this number no longer matters.</summary>
    public virtual bool WaitsFor(int place) => !IsCompleted;

    /// <summary>Completes without calling <see cref="OnComplete"/>; false if it had completed before.</summary>
    protected bool TryMarkCompleted()
    {
        if (Interlocked.Exchange(ref _completed, 1) != 0)
            return false;
        Stripe?.Cancel(this);
        return true;
    }

    /// <summary>Does the condition hold, now that something has changed?</summary>
    protected abstract bool IsSatisfied(int place);

    /// <summary>Hands out the result.</summary>
    protected abstract void OnComplete();
}

/// <summary>Operations that wait for something to happen to one partition. Checked after every change, outside of the
/// partition's lock, since completing an operation sends its response.</summary>
internal sealed class OperationWatchers
{
    // Made when needed: brokers hold partitions by the ten thousand, and hardly anybody waits for most of them.
    private Lock? _lock;
    private List<(DelayedOperation Operation, int Place)>? _operations;
    private Action? _checkNow;
    private volatile bool _any;

    /// <summary>True if an operation may be waiting.</summary>
    public bool IsWatched => _any;

    /// <summary>Adds an operation; the caller then tests it once more, in case the condition came true in between.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="place">What it is told when this partition changes, if it watches several.</param>
    public void Watch(DelayedOperation operation, int place = 0)
    {
        lock (LazyInitializer.EnsureInitialized(ref _lock))
        {
            _operations ??= [];
            // It takes the place of one that is over: a fetch of ten thousand partitions need not be taken out of each.
            var over = _operations.FindIndex(static one => !one.Operation.WaitsFor(one.Place));
            if (over < 0)
                _operations.Add((operation, place));
            else
                _operations[over] = (operation, place);
            _any = true;
        }
    }

    /// <summary>Tests all operations and forgets those that are complete. A request thread does so after its turn.</summary>
    public void Check()
    {
        // Most appends find nobody waiting: one volatile read.
        if (_any)
            TurnQueue.Defer(_checkNow ??= CheckNow);
    }

    private void CheckNow()
    {
        (DelayedOperation Operation, int Place)[] operations;
        lock (_lock!)
            operations = [.. _operations!];
        foreach (var (operation, place) in operations)
            operation.TryComplete(place);
        Forget();
    }

    /// <summary>Forgets operations that completed elsewhere, by a deadline or through another partition.</summary>
    public void Forget()
    {
        if (Volatile.Read(ref _lock) is not { } guard)
            return;
        lock (guard)
        {
            _operations?.RemoveAll(static one => !one.Operation.WaitsFor(one.Place));
            _any = _operations is { Count: > 0 };
        }
    }
}

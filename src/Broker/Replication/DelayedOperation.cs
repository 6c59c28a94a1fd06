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

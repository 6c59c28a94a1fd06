namespace Platform.Broker.Network;

/// <summary>A produce request that has no response yet.</summary>
internal interface IPendingProduce
{
    bool IsCompleted { get; }

    /// <summary>Appends or queues the records of all partitions. It can block on a disk that has just stalled.</summary>
    /// <param name="resume">Continues the caller's work on another thread; null if that is impossible.</param>
    /// <returns>False if another thread has taken over, and calls <paramref name="resume"/>.</returns>
    bool TryAppend(Action? resume);

    /// <summary>Fails the partitions that have another leader by now, even if a thread is blocked in their append.</summary>
    void FailLostPartitions();
}

/// <summary>The produce requests in flight on one connection, in their order. Thread-safe.</summary>
internal sealed class ProducePipeline
{
    private readonly Lock _lock = new();
    private readonly Queue<IPendingProduce> _requests = new();
    private long _lastProgressMs = long.MinValue / 2;

    // Confined to the connection's loop.
    private IPendingProduce? _deferred;

    public int Count => _requests.Count;

    /// <summary>When the oldest request last completed without a timeout, on the steady clock.</summary>
    public long LastProgressMs => Volatile.Read(ref _lastProgressMs);

    /// <summary>Leaves the appends to the connection's loop, which first queues the request's pending response.</summary>
    public void Defer(IPendingProduce request)
    {
        Invariant.Check(_deferred is null, "A produce request overtook an earlier one of its connection.");
        _deferred = request;
    }

    public IPendingProduce? TakeDeferred()
    {
        var deferred = _deferred;
        _deferred = null;
        return deferred;
    }

    public void Add(IPendingProduce request)
    {
        lock (_lock)
            _requests.Enqueue(request);
    }

    /// <param name="progressMs">The current time, or null if the request has timed out.</param>
    public void OnCompleted(long? progressMs)
    {
        lock (_lock)
        {
            while (_requests.TryPeek(out var oldest) && oldest.IsCompleted)
            {
                _requests.Dequeue();
                _lastProgressMs = progressMs ?? _lastProgressMs;
            }
        }
    }

    /// <inheritdoc cref="IPendingProduce.FailLostPartitions"/>
    public void FailLostPartitions()
    {
        IPendingProduce[] requests;
        lock (_lock)
            requests = [.. _requests];
        foreach (var request in requests)
            request.FailLostPartitions();
    }
}

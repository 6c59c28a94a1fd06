namespace Platform.Broker.Network;

/// <summary>
/// Grants bytes in the order of arrival, and takes no lock unless a request waits. An empty pool grants any size, so
/// a request above its capacity is served alone.
/// </summary>
internal sealed class RequestMemoryPool(string name, long capacityBytes)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<Waiter> _queue = [];
    private long _usedBytes;
    private long _grantsAfterWait;
    private int _waiting;
    private RequestMemoryPool? _diskShare;

    public string Name => name;

    public long CapacityBytes => capacityBytes;

    public long UsedBytes => Volatile.Read(ref _usedBytes);

    /// <summary>The number of requests that wait for memory.</summary>
    public int Waiting => Volatile.Read(ref _waiting);

    /// <summary>The number of requests that have waited and got their memory.</summary>
    public long GrantsAfterWait => Volatile.Read(ref _grantsAfterWait);

    /// <summary>Requests that wait for a slow disk also reserve here, which leaves half to the other disks.</summary>
    public RequestMemoryPool DiskShare =>
        _diskShare ?? LazyInitializer.EnsureInitialized(ref _diskShare, () => new(name, capacityBytes / 2));

    /// <summary>Counts bytes that are already in memory, even beyond the capacity.</summary>
    public void Overdraw(int bytes) => Interlocked.Add(ref _usedBytes, bytes);

    public bool TryReserve(int bytes) => Waiting == 0 && TryTake(bytes);

    /// <summary>Waits for the bytes. A canceled wait has reserved nothing.</summary>
    public async Task ReserveAsync(int bytes, CancellationToken cancellation)
    {
        var waiter = new Waiter(bytes, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        LinkedListNode<Waiter> node;
        lock (_lock)
        {
            node = _queue.AddLast(waiter);
            // Counted first: a concurrent release either sees this waiter, or has freed its bytes before Grant runs.
            Interlocked.Increment(ref _waiting);
            Grant();
        }
        using var registration = cancellation.Register(() => Cancel(node));
        await waiter.Granted.Task;
    }

    public void Release(int bytes)
    {
        var usedBytes = Interlocked.Add(ref _usedBytes, -bytes);
        Invariant.Check(usedBytes >= 0, "Request memory was released twice.");
        if (Waiting == 0)
            return;
        lock (_lock)
            Grant();
    }

    private bool TryTake(int bytes)
    {
        while (true)
        {
            var used = UsedBytes;
            if (used > 0 && used + bytes > capacityBytes)
                return false;
            if (Interlocked.CompareExchange(ref _usedBytes, used + bytes, used) == used)
                return true;
        }
    }

    private void Grant()
    {
        while (_queue.First is { } node && TryTake(node.Value.Bytes))
        {
            Remove(node);
            _grantsAfterWait++;
            node.Value.Granted.SetResult();
        }
    }

    private void Cancel(LinkedListNode<Waiter> node)
    {
        lock (_lock)
        {
            if (node.Value.Granted.Task.IsCompleted)
                return;
            Remove(node);
            Grant();
            node.Value.Granted.SetCanceled();
        }
    }

    private void Remove(LinkedListNode<Waiter> node)
    {
        _queue.Remove(node);
        Interlocked.Decrement(ref _waiting);
    }

    private readonly record struct Waiter(int Bytes, TaskCompletionSource Granted);
}

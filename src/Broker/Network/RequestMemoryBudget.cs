using Platform.Storage;

namespace Platform.Broker.Network;

/// <summary>Divides queued.max.request.bytes into pools, so that a request waits only for its own kind (ADR 35).</summary>
internal sealed class RequestMemoryBudget(long maxBytes, MemoryLimit heap)
{
    private const int MaxSmallBytes = 64 * 1024;

    private readonly long _maxOrdinaryBytes = Math.Max(MaxSmallBytes, maxBytes / 16);
    private readonly RequestMemoryPool _smallProduce = new("small_produce", maxBytes / 8);
    private readonly RequestMemoryPool _produce = new("produce", maxBytes / 8 * 3);
    private readonly RequestMemoryPool _other = new("other", maxBytes / 4);
    private readonly RequestMemoryPool _large = new("large", maxBytes / 4);

    /// <summary>A request above a small configured budget is still served if the heap has room for it.</summary>
    public long MaxRequestBytes { get; } = Math.Max(maxBytes, heap.QueuedRequests);

    /// <summary>Null on controller listeners.</summary>
    public IDiskBacklog? DiskBacklog { get; set; }

    public IReadOnlyList<RequestMemoryPool> Pools => [_smallProduce, _produce, _other, _large];

    /// <exception cref="ProtocolException">The request can never fit.</exception>
    public RequestMemoryPool PoolFor(int bytes, bool isProduce)
    {
        if (bytes > MaxRequestBytes)
        {
            throw new ProtocolException(
                $"the request size of {bytes} bytes exceeds the request memory of {MaxRequestBytes} bytes. Send smaller "
                + $"requests, or raise the node's memory limit or {BrokerConfigs.QueuedMaxRequestBytes.Name}");
        }
        if (bytes > _maxOrdinaryBytes)
            return _large;
        if (!isProduce)
            return _other;
        return bytes <= MaxSmallBytes ? _smallProduce : _produce;
    }
}

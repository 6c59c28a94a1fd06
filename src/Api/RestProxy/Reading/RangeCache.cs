using Platform.Client;

namespace Platform.Api.RestProxy.Reading;

/// <summary>Readers with equal keys see the same record at each offset.</summary>
/// <param name="Caller">Identifies the caller, because the broker has authorized the fetch only for that caller.</param>
/// <param name="TopicId">The topic.</param>
/// <param name="Partition">The partition's number.</param>
/// <param name="LeaderEpoch">An unclean election can replace records.</param>
/// <param name="ReadsCommitted">The isolation level.</param>
internal readonly record struct RangeKey(Guid Caller, Uuid TopicId, int Partition, int LeaderEpoch, bool ReadsCommitted);

/// <summary>
/// Keeps the records that did not fit into a page for the next one. A broker sends whole batches, so pages of ten
/// records would otherwise fetch a large batch a hundred times. A miss only costs a fetch. Thread-safe.
/// </summary>
internal sealed class RangeCache(TimeProvider time)
{
    public const long MaxBytes = 32 << 20;

    private const long MaxAgeMs = 60_000;

    private readonly Lock _lock = new();
    private readonly LinkedList<Entry> _oldestFirst = [];
    private readonly Dictionary<RangeKey, List<LinkedListNode<Entry>>> _byKey = [];
    private long _bytes;

    public void Add(RangeKey key, FetchedRange range)
    {
        // Brokers before Kafka 2.8 have no topic ids.
        if (key.TopicId == Uuid.Zero || range.Bytes > MaxBytes / 2)
            return;
        lock (_lock)
        {
            if (!_byKey.TryGetValue(key, out var nodes))
                _byKey[key] = nodes = [];
            nodes.Add(_oldestFirst.AddLast(new Entry(key, range, time.SteadyMs())));
            _bytes += range.Bytes;
            Evict();
        }
    }

    /// <summary>Removes and returns a range that contains the offset, if there is one.</summary>
    public FetchedRange? Take(RangeKey key, long offset)
    {
        lock (_lock)
        {
            Evict();
            if (_byKey.GetValueOrDefault(key)?.FindLast(node => node.Value.Range.Contains(offset)) is not { } found)
                return null;
            Remove(found);
            return found.Value.Range;
        }
    }

    private void Evict()
    {
        var expiredMs = time.SteadyMs() - MaxAgeMs;
        while (_oldestFirst.First is { } oldest && (_bytes > MaxBytes || oldest.Value.AddedMs < expiredMs))
            Remove(oldest);
    }

    private void Remove(LinkedListNode<Entry> node)
    {
        _oldestFirst.Remove(node);
        _bytes -= node.Value.Range.Bytes;
        var nodes = _byKey[node.Value.Key];
        nodes.Remove(node);
        if (nodes.Count == 0)
            _byKey.Remove(node.Value.Key);
    }

    private sealed record Entry(RangeKey Key, FetchedRange Range, long AddedMs);
}

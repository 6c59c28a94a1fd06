namespace Platform.Api.RestProxy.Idempotency;

/// <summary>Replaces the topic of idempotency keys in a process that is not authorized to use it.</summary>
internal sealed class LocalKeyRecords
{
    public const long MaxBytes = 128 * 1024 * 1024;

    // The array header and the entries in the two collections.
    private const int OverheadBytes = 96;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, byte[]> _values = [];
    private readonly Queue<(long Offset, long ExpiresAtMs)> _byAge = new();
    private long _bytes;
    private long _nextOffset;

    /// <summary>Keeps a record, and passes its offset to <paramref name="apply"/> before the next one is added.</summary>
    public long Add(byte[] value, long expiresAtMs, Action<long> apply)
    {
        lock (_lock)
        {
            _values.Add(_nextOffset, value);
            _byAge.Enqueue((_nextOffset, expiresAtMs));
            _bytes += OverheadBytes + value.Length;
            apply(_nextOffset);
            return _nextOffset++;
        }
    }

    public byte[]? Find(long offset)
    {
        lock (_lock)
            return _values.GetValueOrDefault(offset);
    }

    /// <summary>Removes the expired records, and returns whether there is room for more.</summary>
    public bool MakeRoom(long nowMs)
    {
        lock (_lock)
        {
            while (_byAge.TryPeek(out var oldest) && oldest.ExpiresAtMs <= nowMs)
            {
                _values.Remove(_byAge.Dequeue().Offset, out var value);
                _bytes -= OverheadBytes + value!.Length;
            }
            return _bytes < MaxBytes;
        }
    }
}

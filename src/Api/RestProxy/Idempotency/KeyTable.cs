namespace Platform.Api.RestProxy.Idempotency;

/// <summary>A key that is in use. Its plan and its response stay in the topic, at these offsets.</summary>
internal readonly record struct KeyState(long RequestDigest, long ClaimOffset, long ResponseOffset, long ExpiresAtMs)
{
    public const long NoOffset = -1;

    public bool IsComplete => ResponseOffset != NoOffset;
}

/// <summary>The keys that are in use. All proxies apply the same records in order, so they agree on the winning claim.</summary>
internal sealed class KeyTable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<UInt128, KeyState> _keys = [];
    private readonly Queue<(UInt128 Id, long ExpiresAtMs)> _byAge = new();

    public int Count
    {
        get
        {
            lock (_lock)
                return _keys.Count;
        }
    }

    public KeyState? Find(UInt128 id, long nowMs)
    {
        lock (_lock)
        {
            Evict(nowMs);
            return _keys.TryGetValue(id, out var state) && state.ExpiresAtMs > nowMs ? state : null;
        }
    }

    /// <param name="record">The next record of the topic.</param>
    /// <param name="offset">Its offset.</param>
    /// <param name="timestampMs">Its timestamp. It decides whether an earlier claim has expired, since clocks differ.</param>
    /// <param name="nowMs">The local time.</param>
    public void Apply(in KeyRecord record, long offset, long timestampMs, long nowMs)
    {
        lock (_lock)
        {
            Evict(nowMs);
            var isKnown = _keys.TryGetValue(record.Id, out var state);
            var isAboutOpenClaim = isKnown && !state.IsComplete && state.ClaimOffset == record.ClaimOffset;
            switch (record.Type)
            {
                case KeyRecordType.Claim when !isKnown || state.ExpiresAtMs <= timestampMs || isAboutOpenClaim:
                    _keys[record.Id] = new KeyState(record.RequestDigest, offset, KeyState.NoOffset, record.ExpiresAtMs);
                    _byAge.Enqueue((record.Id, record.ExpiresAtMs));
                    break;
                case KeyRecordType.Response when isAboutOpenClaim:
                    _keys[record.Id] = state with { ResponseOffset = offset };
                    break;
                case KeyRecordType.Release when isAboutOpenClaim:
                    _keys.Remove(record.Id);
                    break;
            }
        }
    }

    public void Clear()
    {
        lock (_lock)
        {
            _keys.Clear();
            _byAge.Clear();
        }
    }

    private void Evict(long nowMs)
    {
        while (_byAge.TryPeek(out var oldest) && oldest.ExpiresAtMs <= nowMs)
        {
            _byAge.Dequeue();
            if (_keys.TryGetValue(oldest.Id, out var state) && state.ExpiresAtMs <= nowMs)
                _keys.Remove(oldest.Id);
        }
    }
}

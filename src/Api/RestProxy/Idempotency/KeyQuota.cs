namespace Platform.Api.RestProxy.Idempotency;

/// <summary>
/// Limits the unexpired keys, each of which needs about 100 bytes of memory in every proxy. Beyond that limit, each
/// caller gets a part of a reserve, so that one caller cannot lock out the others. Thread-safe.
/// </summary>
internal sealed class KeyQuota(long lifetimeMs)
{
    public const int MaxKeys = 2_000_000;

    /// <summary>For one caller, in one process and one key lifetime.</summary>
    public const int ReservedKeysPerCaller = 10_000;

    private const int ReservedKeys = 500_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _reservedByCaller = new(StringComparer.Ordinal);
    private long _resetAtMs;

    public bool TryTake(string caller, int unexpiredKeys, long nowMs)
    {
        if (unexpiredKeys < MaxKeys)
            return true;
        if (unexpiredKeys >= MaxKeys + ReservedKeys)
            return false;
        lock (_lock)
        {
            if (nowMs >= _resetAtMs)
            {
                _reservedByCaller.Clear();
                _resetAtMs = nowMs + lifetimeMs;
            }
            var taken = _reservedByCaller.GetValueOrDefault(caller);
            if (taken == ReservedKeysPerCaller)
                return false;
            _reservedByCaller[caller] = taken + 1;
            return true;
        }
    }
}

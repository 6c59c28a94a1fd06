namespace Platform.Streams.State;

/// <summary>A number that only grows and survives a restart, such as an operator's stream time. It starts at -1.</summary>
internal sealed class StoredNumber : ICachedSection
{
    private readonly byte[] _key;
    private long _flushed;

    public StoredNumber(OperatorState state, params byte[] key)
    {
        _key = key;
        Value = _flushed = state.Store.Get(key) is { } stored ? ByteKeys.NumberAt(stored, 0) : -1;
        state.Add(this);
    }

    public long Value { get; private set; }

    /// <summary>Raises the number to at least <paramref name="value"/>, and returns it.</summary>
    public long Advance(long value) => Value = Math.Max(Value, value);

    public void Flush(List<StoreWrite> writes)
    {
        if (Value != _flushed)
            writes.Add(new(_key, ByteKeys.Of(Value)));
        _flushed = Value;
    }
}

namespace Platform.Streams.Records;

internal delegate void RecordHandler<TKey, TValue>(in StreamRecord<TKey, TValue> record);

/// <summary>Passes the results of an operator to the operators that follow it, in the order in which they were added.</summary>
internal sealed class Outlet<TKey, TValue>
{
    private RecordHandler<TKey, TValue>? _handlers;

    public void Add(RecordHandler<TKey, TValue> handler) => _handlers += handler;

    public void Forward(in StreamRecord<TKey, TValue> record) => _handlers?.Invoke(record);
}

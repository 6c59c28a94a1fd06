using Platform.Protocol.Records;
using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>Stores the rows of a table and sends each change with its old value, either at once or coalesced at the next commit.</summary>
internal sealed class TableWriter<TKey, TValue>
{
    private const byte RowsSection = 0;

    private readonly KeyValueStore<TKey, TValue> _rows;
    private readonly Codec<TValue> _values;
    private readonly Outlet<TKey, Change<TValue>> _output;
    private readonly long? _versionIntervalMs;

    /// <summary>The values that were sent since the last commit, before their rows changed again.</summary>
    private readonly Dictionary<KeyValueStore<TKey, TValue>.Row, Optional<TValue>> _sent = [];

    public TableWriter(OperatorContext context, Codec<TKey> keys, Codec<TValue> values, Outlet<TKey, Change<TValue>> output)
    {
        _rows = new(context.State, RowsSection, keys, values);
        _values = values;
        _output = output;
        if (!context.CoalescesUpdates)
            return;
        _rows.OnFlush = SendCoalesced;
        _versionIntervalMs = context.VersionIntervalMs;
    }

    public static IStoreReader<TKey, TValue> Reader(OperatorState state, Codec<TKey> keys, Codec<TValue> values) =>
        StoreReader<TKey, TValue>.Of(new(state, RowsSection, keys, values));

    /// <summary>Stores a change of an upstream table.</summary>
    public void Materialize(in StreamRecord<TKey, Change<TValue>> record)
    {
        var row = FindForUpdate(record.Key, record.Timestamp);
        Update(row, _values.Copy(record.Value.New), record.Timestamp, record.Headers);
    }

    /// <summary>Adds a record of a stream to the aggregate of its key.</summary>
    public void Aggregate<TInput>(in StreamRecord<TKey, TInput> record, Aggregator<TInput, TValue> aggregator)
    {
        if (record.Key is null || record.IsTombstone)
            return;
        var row = FindForUpdate(record.Key, record.Timestamp);
        var aggregate = aggregator.Apply(Editable(row), record.Value, _values);
        Update(row, aggregate, Math.Max(row.Timestamp, record.Timestamp), record.Headers);
    }

    /// <summary>Replaces a row of a grouped table in one step, so that no intermediate aggregate is sent.</summary>
    public void Reaggregate<TInput>(in StreamRecord<TKey, Change<TInput>> record, Aggregator<TInput, TValue> aggregator)
    {
        var row = FindForUpdate(record.Key, record.Timestamp);
        var aggregate = Editable(row);
        if (record.Value.Old.HasValue && aggregate.HasValue)
            aggregate = Optional<TValue>.Of(aggregator.Subtract!(aggregate.Value, record.Value.Old.Value));
        if (record.Value.New.HasValue)
            aggregate = aggregator.Apply(aggregate, record.Value.New.Value, _values);
        Update(row, aggregate, Math.Max(row.Timestamp, record.Timestamp), record.Headers);
    }

    // A join looks up the value of a record's time. In a backlog, one commit can span hours of event time.
    private KeyValueStore<TKey, TValue>.Row FindForUpdate(TKey key, long timestamp)
    {
        var row = _rows.Find(key);
        if (_versionIntervalMs is not { } interval || !row.IsDirty)
            return row;
        var isFirst = !_sent.GetValueOrDefault(row, row.Committed).HasValue;
        if (isFirst || timestamp / interval > row.Timestamp / interval)
        {
            SendCoalesced(row);
            _sent[row] = _values.Copy(row.Value);
        }
        return row;
    }

    // The current value is needed as the old value of the next update, unless a coalesced update is already pending.
    private Optional<TValue> Editable(CachedRow<TValue> row) =>
        row.IsDirty && _rows.OnFlush is not null ? row.Value : _values.Copy(row.Value);

    private void Update(KeyValueStore<TKey, TValue>.Row row, Optional<TValue> value, long timestamp, ReadOnlyMemory<RecordHeader> headers)
    {
        var old = row.Value;
        _rows.Set(row, value, timestamp);
        if (_rows.OnFlush is null)
            _output.Forward(new(row.Key, new(old, _values.Copy(value)), timestamp) { Headers = headers });
    }

    private void SendCoalesced(KeyValueStore<TKey, TValue>.Row row)
    {
        var old = _sent.Count > 0 && _sent.Remove(row, out var sent) ? sent : row.Committed;
        if (old.HasValue || row.Value.HasValue)
            _output.Forward(new(row.Key, new(old, _values.Copy(row.Value)), row.Timestamp));
    }
}

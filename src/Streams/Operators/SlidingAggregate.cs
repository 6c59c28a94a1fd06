using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>
/// Aggregates a stream in sliding windows (KIP-450). Each record defines a window that ends at it, and one that starts just after it as soon as
/// that one has a record. Existing windows are updated incrementally, and a new window is computed from the stored records.
/// </summary>
internal sealed class SlidingAggregate<TKey, TValue, TAggregate>(
    OperatorContext context, WindowDefinition windows, Aggregator<TValue, TAggregate> aggregator, WindowTable<TKey, TAggregate> table,
    Codec<TKey> keys, Codec<TValue> values)
{
    private const byte SequenceSection = 10;
    private const byte RecordsSection = 11;

    private readonly StoredNumber _sequence = new(context.State, SequenceSection);
    private readonly TimeSeriesStore<TKey, TValue> _records = new(context.State, RecordsSection, keys, values, windows.Size + windows.Grace);

    public void Process(in StreamRecord<TKey, TValue> record)
    {
        if (record.Key is null || record.Value is null)
            return;
        table.AdvanceStreamTime(record.Timestamp);
        if (table.IsClosed(Math.Max(0, record.Timestamp - windows.Size)))
            context.Counters.CountLate();
        if (!table.IsClosed(record.Timestamp + 1))
            Add(record);
        table.CloseWindows();
        _records.ExpireBefore(record.Timestamp - windows.Size - windows.Grace - 1);
    }

    private void Add(in StreamRecord<TKey, TValue> record)
    {
        var time = record.Timestamp;
        var leftStart = Math.Max(0, time - windows.Size);
        var records = _records.Open(record.Key, leftStart - 1);
        var previous = records.IndexOf(time) - 1;
        var previousTime = previous >= 0 && records.Rows[previous].Time >= leftStart - 1 ? records.Rows[previous].Time : (long?)null;
        _records.Set(_records.RowAt(records, time, _sequence.Advance(_sequence.Value + 1)), Optional<TValue>.Of(record.Value), time);

        var series = table.Store.Open(record.Key, records.KeyBytes, leftStart);
        var existing = series.Between(leftStart, time);
        existing.Reverse();
        foreach (var row in existing.Where(row => !table.IsClosed(row.Time)))
            table.Update(row, aggregator.Apply(row.Value, record.Value), Math.Max(row.Timestamp, time));
        if (previousTime is not null)
            Create(series, records, previousTime.Value + 1);
        Create(series, records, leftStart);
        Create(series, records, time + 1);
    }

    private void Create(TimeSeries<TKey, TAggregate> series, TimeSeries<TKey, TValue> records, long start)
    {
        if (table.IsClosed(start) || series.Find(start, 0) is { Value.HasValue: true })
            return;
        var members = records.Between(start, start + windows.Size);
        if (members.Count == 0)
            return;
        Optional<TAggregate> aggregate = default;
        foreach (var member in members.OrderBy(static member => member.Id))
            aggregate = aggregator.Apply(aggregate, member.Value.Value);
        table.Update(table.Store.RowAt(series, start), aggregate, members[^1].Time);
    }
}

using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>The replaced rows of a table, which are kept until the stream of a join has passed them (ADR 49).</summary>
/// <remarks>The time of an entry is that of the update that replaced it, and its timestamp is the row's own.</remarks>
internal sealed class RowHistory<TKey, TValue>
{
    public const byte ClockSection = 1;
    private const byte RowsSection = 2;
    private const byte TimersSection = 3;

    /// <summary>Timers delete the entries. All are in one segment, so a lookup is a single scan.</summary>
    private const long Unlimited = long.MaxValue;

    private readonly StreamClock _clock;
    private readonly TimeSeriesStore<TKey, TValue> _rows;
    private readonly TimerQueue _timers;

    public RowHistory(OperatorState state, StreamClock clock, Codec<TKey> keys, Codec<TValue> values)
    {
        _rows = new(state, RowsSection, keys, values, Unlimited);
        _timers = new(state, TimersSection);
        _clock = clock;
        _clock.OnAdvance(Expire);
    }

    /// <summary>Keeps a row that an update with this timestamp is about to replace.</summary>
    public void Add(KeyValueStore<TKey, TValue>.Row row, long replacedAt)
    {
        if (!row.Value.HasValue || replacedAt <= _clock.Time || replacedAt <= row.Timestamp)
            return;
        var entry = _rows.RowAt(_rows.Open(row.Key, row.KeyBytes, replacedAt, replacedAt), replacedAt);
        if (entry.Value.HasValue)
            return;
        _rows.Set(entry, row.Value, row.Timestamp);
        _timers.Add(new(replacedAt, 0, row.KeyBytes, replacedAt, 0));
        _clock.Observe(replacedAt);
    }

    /// <summary>Returns the value that a row had at a time, or a later one if none is known.</summary>
    /// <remarks>Compaction and caches drop values, so a row may have existed before its first known value.</remarks>
    public Optional<TValue> ValueAt(KeyValueStore<TKey, TValue>.Row row, long time)
    {
        var after = Math.Max(time, _clock.Time);
        if (after >= _rows.LatestTime || (row.Value.HasValue && row.Timestamp <= time))
            return row.Value;
        var series = _rows.OpenWithNext(row.Key, after + 1, after);
        var replacedAt = series.TimeAfter(after);
        if (replacedAt == after)
            return row.Value;
        var entry = series.Find(replacedAt, 0)!;
        return entry.Timestamp <= time || !row.Value.HasValue ? entry.Value : row.Value;
    }

    private long Expire()
    {
        while (_timers.TryTakeDue(_clock.Time, out var timer))
        {
            if (_rows.OpenSerialized(timer.KeyBytes, timer.Time).Find(timer.Time, timer.Id) is { } entry)
                _rows.Set(entry, default, timer.Time);
        }
        return _timers.NextDue;
    }
}

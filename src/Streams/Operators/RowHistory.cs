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
    private readonly TimeSeriesStore<TKey, Optional<TValue>> _rows;
    private readonly TimerQueue _timers;

    public RowHistory(OperatorState state, StreamClock clock, Codec<TKey> keys, Codec<TValue> values)
    {
        var codec = new Codec<Optional<TValue>>(
            row => row.HasValue ? [1, .. values.Write(row.Value)] : [0],
            data => data!.Value.Span[0] == 1 ? new(true, values.Read(data.Value[1..])) : default);
        _rows = new(state, RowsSection, keys, codec, Unlimited);
        _timers = new(state, TimersSection);
        _clock = clock;
        _clock.OnAdvance(Expire);
    }

    /// <summary>Keeps a row, or its absence, that an update with this timestamp is about to replace.</summary>
    public void Add(KeyValueStore<TKey, TValue>.Row row, long replacedAt) =>
        Add(row.KeyBytes, row.Value, row.Value.HasValue ? row.Timestamp : -1, replacedAt);

    /// <summary>Ends a row's history at the time of an update. A rebuilt table repeats its past that way.</summary>
    public void Truncate(KeyValueStore<TKey, TValue>.Row row, long time)
    {
        var after = Math.Max(time, _clock.Time);
        if (after >= _rows.LatestTime || (row.Value.HasValue && row.Timestamp <= time))
            return;
        var later = _rows.Open(row.Key, row.KeyBytes, after + 1).Between(after + 1, long.MaxValue);
        if (later is [var first, ..])
            Add(row.KeyBytes, first.Value.Value, first.Timestamp, time);
        foreach (var entry in later)
            _rows.Set(entry, default, entry.Time);
    }

    /// <summary>Returns the value that a row had at a time, or a later one if none is known.</summary>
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
        return entry.Timestamp <= time || !row.Value.HasValue ? entry.Value.Value : row.Value;
    }

    private void Add(byte[] keyBytes, Optional<TValue> value, long timestamp, long replacedAt)
    {
        if (replacedAt <= _clock.Time || replacedAt <= timestamp)
            return;
        var entry = _rows.OpenRow(keyBytes, replacedAt);
        if (entry.Value.HasValue)
            return;
        _rows.Set(entry, new(true, value), timestamp);
        _timers.Add(new(replacedAt, 0, keyBytes, replacedAt, 0));
        _clock.Observe(replacedAt);
    }

    private long Expire()
    {
        while (_timers.TryTakeDue(_clock.Time, out var timer))
            _rows.Set(_rows.OpenRow(timer.KeyBytes, timer.Time), default, timer.Time);
        return _timers.NextDue;
    }
}

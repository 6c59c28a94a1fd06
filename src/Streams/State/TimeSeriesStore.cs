using System.Buffers.Binary;
using Platform.Streams.Records;

namespace Platform.Streams.State;

/// <summary>
/// Rows by key and time, which expire as stream time advances. A stored key is the segment of the time, the delimited key, the time and the id.
/// Segments keep expired rows together. Each expired row gets a tombstone, so the changelog needs no time-based retention.
/// </summary>
internal sealed class TimeSeriesStore<TKey, TValue> : ICachedSection
{
    private const int MinSegmentMs = 1_000;
    private const int SeriesOverheadBytes = 250;

    /// <summary>A commit deletes this many expired rows, plus two for each row that it writes.</summary>
    private const int MinExpirationsPerCommit = 10_000;

    /// <summary>A lookup also caches the key's later rows, unless those span more segments than this.</summary>
    private const int MaxSegmentsAhead = 8;

    private const byte RowsPart = 0;
    private const byte SegmentLengthPart = 1;
    private const byte HorizonPart = 2;
    private const byte LatestPart = 3;
    private const int KeyOffset = 2 + sizeof(long);

    private readonly IByteStore _store;
    private readonly byte _section;
    private readonly Codec<TKey> _keys;
    private readonly RowCodec<TValue> _values;
    private readonly long _segmentMs;
    private readonly StoredNumber _horizon;
    private readonly StoredNumber _latest;
    private readonly Dictionary<byte[], TimeSeries<TKey, TValue>> _series = new(ByteKeys.Comparer);
    private readonly List<TimedRow<TKey, TValue>> _dirty = [];

    /// <summary>Every row with a later time is in the cache, so lookups of recent times need no read.</summary>
    private long _latestUncached;

    /// <summary>The store has no expired row before this key.</summary>
    private byte[] _expiredUpTo;
    private long _cachedRows;

    public TimeSeriesStore(OperatorState state, byte section, Codec<TKey> keys, Codec<TValue> values, long retention)
    {
        _store = state.Store;
        _section = section;
        _keys = keys;
        _values = new RowCodec<TValue>(values);
        // The length is stored, because existing rows must be found after the retention has changed.
        var segmentLength = new StoredNumber(state, section, SegmentLengthPart);
        _segmentMs = segmentLength.Value > 0 ? segmentLength.Value : segmentLength.Advance(Math.Max(MinSegmentMs, retention / 2));
        _horizon = new StoredNumber(state, section, HorizonPart);
        _latest = new StoredNumber(state, section, LatestPart);
        _latestUncached = _latest.Value;
        _expiredUpTo = SegmentStart(0);
        state.Add(this);
    }

    /// <summary>Called at a commit for each row that has changed, in the order of the first changes.</summary>
    public Action<TimedRow<TKey, TValue>>? OnFlush { get; set; }

    /// <summary>Rows before this time have expired.</summary>
    public long Horizon => Math.Max(0, _horizon.Value);

    /// <summary>The largest time that a row has had, or -1.</summary>
    public long LatestTime => _latest.Value;

    public long CachedBytes => (_cachedRows * _values.CachedBytesPerRow) + ((long)_series.Count * SeriesOverheadBytes);

    public int PendingUpdates => OnFlush is null ? 0 : _dirty.Count;

    public void ExpireBefore(long time) => _horizon.Advance(time);

    /// <summary>Returns the series of a key with all unexpired rows of a time range. It may have others too.</summary>
    public TimeSeries<TKey, TValue> Open(TKey key, long from, long to = long.MaxValue) =>
        Open(key, _keys.Write(key), from, to);

    public TimeSeries<TKey, TValue> OpenSerialized(byte[] keyBytes, long time) =>
        Open(ReadKey(keyBytes), keyBytes, time, time);

    public TimeSeries<TKey, TValue> Open(TKey key, byte[] keyBytes, long from, long to = long.MaxValue)
    {
        var series = SeriesOf(key, keyBytes);
        // While a watermark holds the stream time, the rows can span a whole backlog. Each segment costs a scan.
        var isFarBehind = (LastUnreadOf(series) / _segmentMs) - (to / _segmentMs) > MaxSegmentsAhead;
        Load(series, from, isFarBehind ? to : long.MaxValue, stopAfter: long.MaxValue);
        return series;
    }

    /// <summary>Returns the row of a time, which has no value if it is new. It reads no other row.</summary>
    public TimedRow<TKey, TValue> OpenRow(byte[] keyBytes, long time)
    {
        var series = SeriesOf(ReadKey(keyBytes), keyBytes);
        Load(series, time, time, stopAfter: long.MaxValue);
        return RowAt(series, time);
    }

    /// <summary>Returns the series of a key with the unexpired rows of a time range and the next later row.</summary>
    public TimeSeries<TKey, TValue> OpenWithNext(TKey key, long from, long to)
    {
        var series = SeriesOf(key, _keys.Write(key));
        Load(series, from, long.MaxValue, stopAfter: to);
        return series;
    }

    /// <summary>Returns a row, which has no value if it is new.</summary>
    public TimedRow<TKey, TValue> RowAt(TimeSeries<TKey, TValue> series, long time, long id = 0)
    {
        var index = series.IndexOf(time, id);
        if (index == series.Rows.Count || series.Rows[index].CompareTo(time, id) != 0)
        {
            series.Rows.Insert(index, new(series, time, id));
            _cachedRows++;
        }
        return series.Rows[index];
    }

    public void Set(TimedRow<TKey, TValue> row, Optional<TValue> value, long timestamp)
    {
        _latest.Advance(row.Time);
        if (row.Set(value, timestamp))
            _dirty.Add(row);
    }

    /// <summary>Lists the committed rows of all keys without caching them.</summary>
    public IEnumerable<TimedRow<TKey, TValue>> ScanCommitted()
    {
        foreach (var (key, value) in _store.Scan(SegmentStart(Horizon / _segmentMs), [_section, RowsPart + 1]))
        {
            ReadOnlyMemory<byte> rest = key.AsMemory(KeyOffset);
            var keyBytes = ByteKeys.TakeDelimited(ref rest).ToArray();
            var row = Read(new(_keys.Read(keyBytes), keyBytes), key, value);
            if (row.Time >= Horizon)
                yield return row;
        }
    }

    public void Flush(List<StoreWrite> writes)
    {
        if (_dirty.Count == 0)
            return;
        foreach (var row in _dirty)
        {
            OnFlush?.Invoke(row);
            // A row that expires between two commits is never written.
            if (row.Time >= Horizon && (row.Value.HasValue || row.Committed.HasValue))
                writes.Add(new(KeyOf(row.Time / _segmentMs, row.Series.KeyBytes, row.Time, row.Id), _values.Write(row)));
            row.MarkCommitted();
        }
        DeleteExpired(writes, MinExpirationsPerCommit + (2 * _dirty.Count));
        _dirty.Clear();
        DropDeadRows();
    }

    public void Evict(bool all)
    {
        foreach (var (key, series) in _series)
        {
            if (all || !series.IsRecent)
            {
                _series.Remove(key);
                _cachedRows -= series.Rows.Count;
                if (series.Rows.Count > 0)
                    _latestUncached = Math.Max(_latestUncached, series.Rows[^1].Time);
            }
            series.IsRecent = false;
        }
    }

    private void DropDeadRows()
    {
        var horizon = Horizon;
        Predicate<TimedRow<TKey, TValue>> isDead = row => row.Time < horizon || !row.Value.HasValue;
        foreach (var (key, series) in _series)
        {
            _cachedRows -= series.Rows.RemoveAll(isDead);
            if (series.Rows.Count == 0)
                _series.Remove(key);
        }
    }

    private void DeleteExpired(List<StoreWrite> writes, int limit)
    {
        var end = SegmentStart(Horizon / _segmentMs);
        if (ByteKeys.Comparer.Compare(_expiredUpTo, end) >= 0)
            return;
        foreach (var (key, _) in _store.Scan(_expiredUpTo, end))
        {
            if (limit-- == 0)
            {
                _expiredUpTo = key;
                return;
            }
            writes.Add(new(key, null));
        }
        _expiredUpTo = end;
    }

    private TKey ReadKey(byte[] keyBytes) =>
        _series.TryGetValue(keyBytes, out var known) ? known.Key : _keys.Read(keyBytes);

    private TimeSeries<TKey, TValue> SeriesOf(TKey key, byte[] keyBytes)
    {
        if (!_series.TryGetValue(keyBytes, out var series))
            _series.Add(keyBytes, series = new(key, keyBytes));
        series.IsRecent = true;
        return series;
    }

    private long LastUnreadOf(TimeSeries<TKey, TValue> series) => Math.Min(series.LoadedFrom - 1, _latestUncached);

    private void Load(TimeSeries<TKey, TValue> series, long from, long to, long stopAfter)
    {
        from = Math.Max(from, Horizon);
        var lastUnread = LastUnreadOf(series);
        if (from > lastUnread || (TryReadAll(series, from, Math.Min(to, lastUnread), stopAfter) && to >= lastUnread))
            series.LoadedFrom = Math.Min(series.LoadedFrom, from);
    }

    // Returns false if it has stopped at a row after the given time.
    private bool TryReadAll(TimeSeries<TKey, TValue> series, long from, long to, long stopAfter)
    {
        var loaded = new List<TimedRow<TKey, TValue>>();
        var hasStopped = false;
        foreach (var row in Scan(series, from, to))
        {
            if (series.Find(row.Time, row.Id) is null)
                loaded.Add(row);
            hasStopped = row.Time > stopAfter;
            if (hasStopped)
                break;
        }
        _cachedRows += loaded.Count;
        if (loaded.Count > 0)
            series.Merge(loaded);
        return !hasStopped;
    }

    private IEnumerable<TimedRow<TKey, TValue>> Scan(TimeSeries<TKey, TValue> series, long from, long to)
    {
        for (var segment = from / _segmentMs; from <= to && segment <= to / _segmentMs; segment++)
        {
            var first = KeyOf(segment, series.KeyBytes, from, 0);
            foreach (var (key, value) in _store.Scan(first, KeyOf(segment, series.KeyBytes, to + 1, 0)))
                yield return Read(series, key, value);
        }
    }

    private TimedRow<TKey, TValue> Read(TimeSeries<TKey, TValue> series, byte[] key, byte[] value)
    {
        var timeOffset = key.Length - (2 * sizeof(long));
        var row = new TimedRow<TKey, TValue>(series, ByteKeys.NumberAt(key, timeOffset), ByteKeys.NumberAt(key, timeOffset + sizeof(long)));
        row.Load(value, _values);
        return row;
    }

    private byte[] SegmentStart(long segment) => [_section, RowsPart, .. ByteKeys.Of(segment)];

    private byte[] KeyOf(long segment, byte[] keyBytes, long time, long id)
    {
        var key = new byte[KeyOffset + sizeof(int) + keyBytes.Length + (2 * sizeof(long))];
        key[0] = _section;
        key[1] = RowsPart;
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(2), segment);
        BinaryPrimitives.WriteInt32BigEndian(key.AsSpan(KeyOffset), keyBytes.Length);
        keyBytes.CopyTo(key, KeyOffset + sizeof(int));
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(^(2 * sizeof(long))), time);
        BinaryPrimitives.WriteInt64BigEndian(key.AsSpan(^sizeof(long)), id);
        return key;
    }
}

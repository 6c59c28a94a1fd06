namespace Platform.Streams.State;

/// <summary>A row of a <see cref="TimeSeriesStore{TKey, TValue}"/> that needs attention when stream time reaches <paramref name="Due"/>.</summary>
/// <param name="Due">The stream time.</param>
/// <param name="Rank">Orders the timers that are due together, before their keys do: the side of a join, or the start of a session.</param>
/// <param name="KeyBytes">The serialized key of the row.</param>
/// <param name="Time">The time of the row.</param>
/// <param name="Id">The id of the row.</param>
internal readonly record struct RowTimer(long Due, long Rank, byte[] KeyBytes, long Time, long Id);

/// <summary>Stored timers in the order in which they are due. Only the earliest and the uncommitted timers are in memory.</summary>
internal sealed class TimerQueue : ICachedSection
{
    private const int LoadedTimers = 1_000;
    private const int TimerBytes = 200;
    private const int RankOffset = 1 + sizeof(long);
    private const int KeyOffset = RankOffset + sizeof(long);

    private readonly IByteStore _store;
    private readonly byte _section;
    private readonly SortedSet<byte[]> _timers = new(ByteKeys.Comparer);
    private readonly HashSet<byte[]> _uncommitted = new(ByteKeys.Comparer);
    private readonly List<byte[]> _fired = [];

    /// <summary>Stored timers from this key on have not been read. Null if all have.</summary>
    private byte[]? _unreadFrom;

    /// <summary>No timer is due before this time.</summary>
    private long _earliest = -1;

    public TimerQueue(OperatorState state, byte section)
    {
        _store = state.Store;
        _section = section;
        _unreadFrom = [section];
        state.Add(this);
    }

    public long CachedBytes => (long)(_timers.Count + _fired.Count) * TimerBytes;

    /// <summary>A lower bound for the next due time. It is exact after <see cref="TryTakeDue"/> has failed.</summary>
    public long NextDue => _earliest;

    /// <summary>Adds a timer, unless an equal one is pending.</summary>
    public void Add(in RowTimer timer)
    {
        byte[] key =
            [_section, .. ByteKeys.Of(timer.Due), .. ByteKeys.Of(timer.Rank), .. timer.KeyBytes, .. ByteKeys.Of(timer.Time), .. ByteKeys.Of(timer.Id)];
        if (_timers.Add(key))
            _uncommitted.Add(key);
        _earliest = Math.Min(_earliest, timer.Due);
    }

    public bool TryTakeDue(long streamTime, out RowTimer timer)
    {
        timer = default;
        if (streamTime < _earliest)
            return false;
        if (_unreadFrom is not null && (_timers.Count == 0 || ByteKeys.Comparer.Compare(_timers.Min, _unreadFrom) >= 0))
            ReadMore(_unreadFrom);
        var key = _timers.Min;
        _earliest = key is null ? long.MaxValue : ByteKeys.NumberAt(key, 1);
        if (key is null || streamTime < _earliest)
            return false;
        _timers.Remove(key);
        if (!_uncommitted.Remove(key))
            _fired.Add(key);
        var timeOffset = key.Length - (2 * sizeof(long));
        timer = new(_earliest, ByteKeys.NumberAt(key, RankOffset), key[KeyOffset..timeOffset], ByteKeys.NumberAt(key, timeOffset),
            ByteKeys.NumberAt(key, timeOffset + sizeof(long)));
        return true;
    }

    public void Flush(List<StoreWrite> writes)
    {
        writes.AddRange(_fired.Select(static key => new StoreWrite(key, null)));
        writes.AddRange(_uncommitted.Select(static key => new StoreWrite(key, [])));
        _fired.Clear();
        _uncommitted.Clear();
        if (_timers.Count > LoadedTimers)
            Evict(all: true);
    }

    public void Evict(bool all)
    {
        if (!all || _timers.Min is not { } first)
            return;
        if (_unreadFrom is null || ByteKeys.Comparer.Compare(first, _unreadFrom) < 0)
            _unreadFrom = first;
        _timers.Clear();
    }

    private void ReadMore(byte[] from)
    {
        var count = 0;
        _unreadFrom = null;
        foreach (var (key, _) in _store.Scan(from, ByteKeys.EndOf([_section])))
        {
            if (count++ == LoadedTimers)
            {
                _unreadFrom = key;
                return;
            }
            _timers.Add(key);
            _uncommitted.Remove(key);
        }
    }
}

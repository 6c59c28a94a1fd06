using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>Joins each record of a stream with a table's row. An update of the table yields no result.</summary>
internal sealed class StreamTableJoin<TKey, TLeft, TRight, TResult>(
    OperatorContext context, JoinKind kind, Codec<TKey> keys, Codec<TRight> values, Func<TLeft, TRight?, TResult> join, Outlet<TKey, TResult> output)
{
    private const byte TableSection = 0;

    private readonly KeyValueStore<TKey, TRight> _table = new(context.State, TableSection, keys, values);

    /// <summary>Null if the task merges both sides by timestamp, so that the table is never ahead.</summary>
    private readonly RowHistory<TKey, TRight>? _history =
        context.Clock is { } clock ? new(context.State, clock, keys, values) : null;

    /// <param name="record">The record.</param>
    /// <param name="time">The time that its source partition has reached.</param>
    public void ProcessStream(in StreamRecord<TKey, TLeft> record, long time)
    {
        if (record.IsTombstone)
            return;
        var right = record.Key is null ? default : values.Copy(Find(record.Key, time));
        if (right.HasValue || kind == JoinKind.Left)
            output.Forward(record.WithValue(join(record.Value, right.Value)));
    }

    public void ProcessTable(in StreamRecord<TKey, Change<TRight>> record, long time, StreamBacklog backlog)
    {
        var row = _table.Find(record.Key);
        _history?.Truncate(row, time);
        // Users often load a table after the stream that a repartitioning join enriches, and expect matches.
        if (backlog == StreamBacklog.Overtaken || (backlog == StreamBacklog.Possible && row.Value.HasValue))
            _history?.Add(row, time);
        _table.Set(row, values.Copy(record.Value.New), _history is null ? record.Timestamp : time);
    }

    private Optional<TRight> Find(TKey key, long time)
    {
        var row = _table.Find(key);
        return _history is null ? row.Value : _history.ValueAt(row, time);
    }
}

/// <summary>Whether a join's stream has unprocessed records that are earlier than an update of the table.</summary>
internal enum StreamBacklog
{
    None,

    /// <summary>Other tasks write the stream, and they may lag.</summary>
    Possible,

    /// <summary>Such a record waits in a source partition, so a merge by timestamp would have taken it first.</summary>
    Overtaken,
}

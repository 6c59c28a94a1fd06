using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>Joins each record of a stream with the current row of a table. A change of the table alone yields no result.</summary>
internal sealed class StreamTableJoin<TKey, TLeft, TRight, TResult>(
    OperatorContext context, JoinKind kind, Codec<TKey> keys, Codec<TRight> values, Func<TLeft, TRight?, TResult> join, Outlet<TKey, TResult> output)
{
    private const byte TableSection = 0;

    private readonly KeyValueStore<TKey, TRight> _table = new(context.State, TableSection, keys, values);

    public void ProcessStream(in StreamRecord<TKey, TLeft> record)
    {
        if (record.IsTombstone)
            return;
        var right = record.Key is null ? default : values.Copy(_table.Find(record.Key).Value);
        if (right.HasValue || kind == JoinKind.Left)
            output.Forward(record.WithValue(join(record.Value, right.Value)));
    }

    public void ProcessTable(in StreamRecord<TKey, Change<TRight>> record) =>
        _table.Set(_table.Find(record.Key), values.Copy(record.Value.New), record.Timestamp);
}

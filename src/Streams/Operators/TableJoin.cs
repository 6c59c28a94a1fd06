using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>Joins two tables by key. It stores both sides itself, so each old result is exactly the one that it sent before.</summary>
internal sealed class TableJoin<TKey, TLeft, TRight, TResult>(
    OperatorContext context, JoinKind kind, JoinCodecs<TKey, TLeft, TRight> codecs, Func<TLeft?, TRight?, TResult> join,
    Outlet<TKey, Change<TResult>> output)
{
    private const byte LeftSection = 0;
    private const byte RightSection = 1;

    private readonly KeyValueStore<TKey, TLeft> _left = new(context.State, LeftSection, codecs.Keys, codecs.Left);
    private readonly KeyValueStore<TKey, TRight> _right = new(context.State, RightSection, codecs.Keys, codecs.Right);

    public void ProcessLeft(in StreamRecord<TKey, Change<TLeft>> record)
    {
        var left = _left.Find(record.Key);
        var right = _right.Find(record.Key);
        var old = Join(left.Value, right.Value);
        _left.Set(left, codecs.Left.Copy(record.Value.New), record.Timestamp);
        if (right.Value.HasValue || kind.HasFlag(JoinKind.Left))
            output.Forward(new(record.Key, new(old, Join(left.Value, right.Value)), LaterOf(record.Timestamp, right)) { Headers = record.Headers });
    }

    public void ProcessRight(in StreamRecord<TKey, Change<TRight>> record)
    {
        var left = _left.Find(record.Key);
        var right = _right.Find(record.Key);
        var old = Join(left.Value, right.Value);
        _right.Set(right, codecs.Right.Copy(record.Value.New), record.Timestamp);
        if (left.Value.HasValue || kind.HasFlag(JoinKind.Right))
            output.Forward(new(record.Key, new(old, Join(left.Value, right.Value)), LaterOf(record.Timestamp, left)) { Headers = record.Headers });
    }

    private static long LaterOf<TValue>(long timestamp, CachedRow<TValue> other) => other.Value.HasValue ? Math.Max(timestamp, other.Timestamp) : timestamp;

    private Optional<TResult> Join(Optional<TLeft> left, Optional<TRight> right)
    {
        var hasResult = (left.HasValue && (right.HasValue || kind.HasFlag(JoinKind.Left))) || (right.HasValue && kind.HasFlag(JoinKind.Right));
        if (!hasResult)
            return default;
        return Optional<TResult>.Of(join(codecs.Left.Copy(left).Value, codecs.Right.Copy(right).Value));
    }
}

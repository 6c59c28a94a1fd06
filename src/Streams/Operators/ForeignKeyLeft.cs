using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>The left half of a foreign-key join. It subscribes each row to its foreign key, and joins the responses with the current rows.</summary>
internal sealed class ForeignKeyLeft<TKey, TLeft, TRight, TResult>(
    OperatorContext context, JoinKind kind, JoinCodecs<TKey, TLeft, TRight> codecs, Func<TLeft, byte[]?> foreignKeyOf,
    Func<TLeft, TRight?, TResult> join, Outlet<TKey, Change<TResult>> output)
{
    private const byte RowsSection = 0;

    private readonly KeyValueStore<TKey, TLeft> _rows = new(context.State, RowsSection, codecs.Keys, codecs.Left);

    public Outlet<byte[], Subscription> Subscriptions { get; } = new();

    public void ProcessLeft(in StreamRecord<TKey, Change<TLeft>> record)
    {
        var row = _rows.Find(record.Key);
        var existed = row.Value.HasValue;
        var oldKey = existed ? foreignKeyOf(row.Value.Value) : null;
        var newKey = record.Value.New.HasValue ? foreignKeyOf(record.Value.New.Value) : null;
        _rows.Set(row, codecs.Left.Copy(record.Value.New), record.Timestamp);
        var hasMoved = oldKey is not null && (newKey is null || !ByteKeys.Comparer.Equals(oldKey, newKey));
        if (hasMoved)
            Subscriptions.Forward(new(oldKey!, new(SubscriptionKind.Unsubscribe, row.KeyBytes), record.Timestamp));

        if (newKey is not null)
        {
            var subscription = kind == JoinKind.Left || hasMoved ? SubscriptionKind.RespondAlways : SubscriptionKind.RespondIfPresent;
            Subscriptions.Forward(new(newKey, new(subscription, row.KeyBytes), record.Timestamp));
        }
        else if (hasMoved || (kind == JoinKind.Left && (existed || row.Value.HasValue)))
            Send(row, default, record.Timestamp);
    }

    public void ProcessResponse(in StreamRecord<byte[], SubscriptionResponse> record)
    {
        var row = _rows.Find(codecs.Keys.Read(record.Key));
        // The row may have been deleted, or may refer to another foreign key, since it subscribed.
        if (!row.Value.HasValue || foreignKeyOf(row.Value.Value) is not { } current || !ByteKeys.Comparer.Equals(current, record.Value.ForeignKey))
            return;
        Send(row, record.Value.RightValue is { } right ? Optional<TRight>.Of(codecs.Right.Read(right)) : default, record.Timestamp);
    }

    private void Send(KeyValueStore<TKey, TLeft>.Row left, Optional<TRight> right, long timestamp)
    {
        var hasResult = left.Value.HasValue && (right.HasValue || kind == JoinKind.Left);
        var result = hasResult ? Optional<TResult>.Of(join(codecs.Left.Copy(left.Value).Value, right.Value)) : default;
        output.Forward(new(left.Key, new(default, result), timestamp));
    }
}

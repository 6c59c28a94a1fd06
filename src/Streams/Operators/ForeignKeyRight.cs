using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>The right half of a foreign-key join. It sends a right row to each left row that refers to it, and again whenever it changes.</summary>
internal sealed class ForeignKeyRight<TKey, TValue>(
    OperatorContext context, Codec<TKey> keys, Codec<TValue> values, Outlet<byte[], SubscriptionResponse> responses)
{
    private const byte RowsSection = 0;
    private const byte SubscribersSection = 1;

    private readonly KeyValueStore<byte[], byte[]> _rows = new(context.State, RowsSection, Codecs.Bytes, Codecs.Bytes);

    /// <summary>Each key is a delimited foreign key followed by a primary key.</summary>
    private readonly KeyValueStore<byte[], byte[]> _subscribers = new(context.State, SubscribersSection, Codecs.Bytes, Codecs.Bytes);

    public void ProcessSubscription(in StreamRecord<byte[], Subscription> record)
    {
        var (kind, primaryKey) = record.Value;
        var subscriber = _subscribers.Find([.. ByteKeys.Delimit(record.Key), .. primaryKey]);
        _subscribers.Set(subscriber, new(kind != SubscriptionKind.Unsubscribe, []), record.Timestamp);
        if (kind == SubscriptionKind.Unsubscribe)
            return;
        var row = _rows.Find(record.Key);
        if (row.Value.HasValue)
            responses.Forward(new(primaryKey, new(record.Key, row.Value.Value), Math.Max(record.Timestamp, row.Timestamp)));
        else if (kind == SubscriptionKind.RespondAlways)
            responses.Forward(new(primaryKey, new(record.Key, null), record.Timestamp));
    }

    public void ProcessRight(in StreamRecord<TKey, Change<TValue>> record)
    {
        var row = _rows.Find(keys.Write(record.Key));
        _rows.Set(row, record.Value.New.Select(values.Write), record.Timestamp);
        var response = new SubscriptionResponse(row.Key, row.Value.Value);
        var prefix = ByteKeys.Delimit(row.Key);
        foreach (var subscriber in _subscribers.Scan(prefix))
            responses.Forward(new(subscriber.Key[prefix.Length..], response, record.Timestamp));
    }
}

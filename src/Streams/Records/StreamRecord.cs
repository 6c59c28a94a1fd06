using Platform.Protocol.Records;

namespace Platform.Streams;

/// <summary>A record that flows through a topology.</summary>
/// <param name="Key">The key, which may be null in a stream.</param>
/// <param name="Value">The value, which may be null in a stream.</param>
/// <param name="Timestamp">The event time, in milliseconds since 1970.</param>
public readonly record struct StreamRecord<TKey, TValue>(TKey Key, TValue Value, long Timestamp)
{
    /// <summary>The headers. A result has those of the record that caused it, unless the result was cached or delayed.</summary>
    public ReadOnlyMemory<RecordHeader> Headers { get; init; }

    /// <summary>Whether the record has no value. If the value's type cannot be null, <see cref="Value"/> is then its default value.</summary>
    public bool IsTombstone => HasPlaceholder || Value is null;

    /// <summary>Whether the value stands for a null that its type cannot hold.</summary>
    internal bool HasPlaceholder { get; private init; }

    internal static StreamRecord<TKey, TValue> Tombstone(TKey key, long timestamp, ReadOnlyMemory<RecordHeader> headers) =>
        new(key, default!, timestamp) { Headers = headers, HasPlaceholder = default(TValue) is not null };

    internal StreamRecord<TNewKey, TValue> WithKey<TNewKey>(TNewKey key) => new(key, Value, Timestamp) { Headers = Headers, HasPlaceholder = HasPlaceholder };

    internal StreamRecord<TKey, TResult> AsTombstone<TResult>() => StreamRecord<TKey, TResult>.Tombstone(Key, Timestamp, Headers);

    internal StreamRecord<TKey, TResult> WithValue<TResult>(TResult value) => new(Key, value, Timestamp) { Headers = Headers };

    internal StreamRecord<TNewKey, TResult> With<TNewKey, TResult>(TNewKey key, TResult value) => new(key, value, Timestamp) { Headers = Headers };
}

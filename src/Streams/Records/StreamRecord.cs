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

    internal StreamRecord<TKey, TResult> WithValue<TResult>(TResult value) => new(Key, value, Timestamp) { Headers = Headers };

    internal StreamRecord<TNewKey, TResult> With<TNewKey, TResult>(TNewKey key, TResult value) => new(key, value, Timestamp) { Headers = Headers };
}

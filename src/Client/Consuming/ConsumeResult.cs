using Platform.Protocol.Records;

namespace Platform.Client.Consuming;

/// <summary>Who set the timestamp of a record.</summary>
public enum TimestampType
{
    /// <summary>The producer.</summary>
    CreateTime = 0,
    /// <summary>The broker.</summary>
    LogAppendTime = 1,
}

/// <summary>
/// A record that was read. Key, value and headers are slices of what was received: they stay valid, but keep the whole
/// response in memory; copy what is to be kept for long.
/// </summary>
public readonly record struct ConsumeResult
{
    /// <summary>Where it was read.</summary>
    public TopicPartition TopicPartition { get; init; }

    /// <summary>Its offset.</summary>
    public long Offset { get; init; }

    /// <summary>In ms since 1970, or -1.</summary>
    public long Timestamp { get; init; }

    /// <summary>Who set the timestamp.</summary>
    public TimestampType TimestampType { get; init; }

    /// <summary>Leader epoch in which it was written, or -1.</summary>
    public int LeaderEpoch { get; init; }

    /// <summary>The key, or null.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>The value, or null.</summary>
    public ReadOnlyMemory<byte>? Value { get; init; }

    /// <summary>The headers.</summary>
    public RecordHeaders Headers { get; init; }

    /// <summary>The bytes of the key, the value and the headers.</summary>
    internal int Size => (Key?.Length ?? 0) + (Value?.Length ?? 0) + Headers.Size;

    /// <summary>A record as it was read; it goes on referring to the memory that it was read from.</summary>
    internal static ConsumeResult Of(TopicPartition partition, in RecordBatchHeader batch, in Record record) => new()
    {
        TopicPartition = partition,
        Offset = record.Offset,
        Timestamp = record.Timestamp,
        TimestampType = batch.IsLogAppendTime ? TimestampType.LogAppendTime : TimestampType.CreateTime,
        LeaderEpoch = batch.PartitionLeaderEpoch,
        Key = record.Key,
        Value = record.Value,
        Headers = record.Headers,
    };
}

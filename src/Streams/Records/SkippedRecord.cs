namespace Platform.Streams;

/// <summary>An input record that could not be deserialized or has an invalid timestamp.</summary>
/// <param name="TopicPartition">The partition of the record.</param>
/// <param name="Offset">The offset of the record.</param>
/// <param name="Reason">The cause, which may quote a part of the record.</param>
public sealed record SkippedRecord(TopicPartition TopicPartition, long Offset, string Reason)
{
    /// <summary>The key of the record.</summary>
    public ReadOnlyMemory<byte>? Key { get; init; }

    /// <summary>The value of the record.</summary>
    public ReadOnlyMemory<byte>? Value { get; init; }
}

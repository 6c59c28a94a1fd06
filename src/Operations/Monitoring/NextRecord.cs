namespace Platform.Operations.Monitoring;

/// <summary>An offset in a partition.</summary>
internal readonly record struct LogPosition(TopicPartition Partition, long Offset);

/// <summary>The result of reading a partition at a group's position.</summary>
/// <param name="Offset">
/// Offset of the first record that a consumer would receive. If the response held only transaction markers and aborted records, the offset after them.
/// </param>
/// <param name="Kind">Whether a record was found.</param>
internal sealed record NextRecord(long Offset, NextRecordKind Kind)
{
    /// <summary>The record's timestamp in ms since 1970; null if it has none, or if no record was found.</summary>
    public long? TimestampMs { get; init; }

    /// <summary>Whether the record has a key; null if no record was found.</summary>
    public bool? HasKey { get; init; }

    /// <summary>Whether the record belongs to a transaction whose outcome is unknown.</summary>
    public bool MayBeAborted { get; init; }
}

/// <summary>What a read at a group's position found.</summary>
internal enum NextRecordKind
{
    /// <summary>A record that the group has not consumed.</summary>
    Record,

    /// <summary>Only transaction markers and aborted records.</summary>
    NoRecord,

    /// <summary>The read failed, for example because the dashboard has no ACL to read the topic.</summary>
    Unreadable,
}

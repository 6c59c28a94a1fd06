namespace Platform.Api.RestProxy.V3.Consume.Viewer;

/// <summary>The positions and limits for a message viewer. With offsets, only the listed partitions are read. Otherwise all partitions are read
/// from the beginning, from a timestamp in milliseconds since 1970, or from the end.</summary>
internal sealed record ViewRecordsRequest(
    IReadOnlyList<ViewOffset>? Offsets = null, bool? FromBeginning = null, long? Timestamp = null,
    int? MaxPollRecords = null, int? MessageMaxBytes = null, long? FetchMaxBytes = null);

/// <summary>The next offset to read in a partition.</summary>
internal sealed record ViewOffset(int PartitionId, long Offset);

/// <summary>Records by partition.</summary>
internal sealed record ViewRecordsResponse(
    string ClusterId, string TopicName, IReadOnlyList<ViewPartition> PartitionDataList);

/// <summary>The records of a partition, and the offset for the next request.</summary>
internal sealed record ViewPartition(int PartitionId, long NextOffset, IReadOnlyList<ViewRecord> Records);

/// <summary>A record. The key and value are JSON or text. Other data, and data that does not match its schema, is {"__raw__": base64}.</summary>
internal sealed record ViewRecord(
    int PartitionId, long Offset, long Timestamp, string TimestampType, IReadOnlyList<ViewHeader> Headers,
    JsonElement? Key, JsonElement? Value, string? KeyDecodingError, string? ValueDecodingError,
    ViewExceeded ExceededFields);

/// <summary>A header; its value is base64.</summary>
internal sealed record ViewHeader(string Key, byte[]? Value);

/// <summary>The parts of a record that were omitted because they exceed message_max_bytes.</summary>
internal sealed record ViewExceeded(bool Key, bool Value);

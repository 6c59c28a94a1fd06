namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>A page of records, with the position of the next page.</summary>
internal sealed record KafkaRecordList(
    string Kind, ListMetadata Metadata, string Position, IReadOnlyList<KafkaRecord> Data);

/// <summary>A record. The key and value have the same format as in a produce request. Only the lines of a stream with a group
/// have a position.</summary>
internal sealed record KafkaRecord(
    string TopicName, int PartitionId, long Offset, DateTimeOffset Timestamp, string TimestampType,
    IReadOnlyList<KafkaRecordHeader> Headers, KafkaRecordData? Key, KafkaRecordData? Value, string? Position = null);

/// <summary>A read in a consumer group. member names the worker. offset (earliest or latest) is where a new group starts. Each of headers is
/// name=value. The other fields are the parameters of GET records.</summary>
internal sealed record PollRecordsRequest(
    string Group, string? Member = null, string? Position = null, string? Offset = null, int? MaxRecords = null,
    long? MaxBytes = null, int? WaitMs = null, string? KeyFormat = null, string? ValueFormat = null,
    string? IsolationLevel = null, bool? SkipMissing = null, string? Key = null, IReadOnlyList<string>? Headers = null);

/// <summary>The position up to which a group has handled its records. leave_group hands the member's partitions to the others at once.</summary>
internal sealed record CommitRecordsRequest(string Group, string Position, bool? LeaveGroup = null);

/// <summary>A header; its value is base64.</summary>
internal sealed record KafkaRecordHeader(string Name, byte[]? Value);

/// <summary>
/// Key or value: type is BINARY (data is base64), STRING, JSON (data is any JSON value), or AVRO, JSONSCHEMA or PROTOBUF
/// with the id of the schema. message names a Protobuf message other than the first. raw has the bytes of an encoded null.
/// </summary>
internal sealed record KafkaRecordData(string Type, int? SchemaId, JsonElement? Data, string? Message = null, byte[]? Raw = null);

namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>A page of records, with the position of the next page.</summary>
internal sealed record KafkaRecordList(
    string Kind, ListMetadata Metadata, string Position, IReadOnlyList<KafkaRecord> Data);

/// <summary>A record. The key and value have the same format as in a produce request.</summary>
internal sealed record KafkaRecord(
    string TopicName, int PartitionId, long Offset, DateTimeOffset Timestamp, string TimestampType,
    IReadOnlyList<KafkaRecordHeader> Headers, KafkaRecordData? Key, KafkaRecordData? Value);

/// <summary>A header; its value is base64.</summary>
internal sealed record KafkaRecordHeader(string Name, byte[]? Value);

/// <summary>
/// Key or value: type is BINARY (data is base64), STRING, JSON (data is any JSON value), or AVRO, JSONSCHEMA or PROTOBUF
/// with the id of the schema. message names a Protobuf message other than the first. raw has the bytes of an encoded null.
/// </summary>
internal sealed record KafkaRecordData(string Type, int? SchemaId, JsonElement? Data, string? Message = null, byte[]? Raw = null);

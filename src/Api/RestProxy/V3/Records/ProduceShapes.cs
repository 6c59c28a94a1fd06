namespace Platform.Api.RestProxy.V3.Records;

/// <summary>A record to produce. A request body contains one record, or several concatenated records.</summary>
internal sealed record ProduceRequest(
    int? PartitionId = null, IReadOnlyList<ProduceHeader>? Headers = null, ProduceData? Key = null,
    ProduceData? Value = null, DateTimeOffset? Timestamp = null);

/// <summary>A header; its value is base64.</summary>
internal sealed record ProduceHeader(string Name, byte[]? Value = null);

/// <summary>A key or value. type is BINARY (data is base64), STRING or JSON (data is any JSON value). With a schema as text, it is AVRO,
/// JSONSCHEMA or PROTOBUF. Without a type, the schema comes from the registry: schema_id, schema_version, or the latest version. message selects
/// a Protobuf message by its full name. raw (base64) replaces data, and is written unchanged.</summary>
internal sealed record ProduceData(
    string? Type = null, string? Subject = null, string? SubjectNameStrategy = null, int? SchemaId = null,
    int? SchemaVersion = null, string? Schema = null, JsonElement? Data = null, string? Message = null, byte[]? Raw = null);

/// <summary>The result for a record: error_code is 200, or an error code with a message. Only the entries of a batch have an id.</summary>
internal sealed record ProduceResponse(
    int ErrorCode, string? Message, string? ClusterId, string? TopicName, int? PartitionId, long? Offset,
    DateTimeOffset? Timestamp, ProduceResponseData? Key, ProduceResponseData? Value, string? Id);

/// <summary>Type and size in bytes of a key or value as it was written.</summary>
internal sealed record ProduceResponseData(
    string Type, int Size, string? Subject = null, int? SchemaId = null, int? SchemaVersion = null);

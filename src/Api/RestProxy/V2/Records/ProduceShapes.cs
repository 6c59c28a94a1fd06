using System.Text.Json.Serialization;

namespace Platform.Api.RestProxy.V2.Records;

/// <summary>
/// Records to produce. The formats avro, jsonschema and protobuf need the id or the text of a schema.
/// </summary>
internal sealed record ProduceRecordsRequest(
    IReadOnlyList<ProduceRecordItem?>? Records, string? KeySchema = null, int? KeySchemaId = null,
    string? ValueSchema = null, int? ValueSchemaId = null);

/// <summary>A record to produce. The partition is allowed only if the path has none. Headers and the timestamp, in milliseconds since 1970,
/// extend Confluent's API. Topic and offset are ignored, so that a consumed record can be produced again unchanged.</summary>
internal sealed record ProduceRecordItem(
    JsonElement? Key = null, JsonElement? Value = null, int? Partition = null, IReadOnlyList<V2Header>? Headers = null,
    long? Timestamp = null, string? Topic = null, long? Offset = null);

/// <summary>A header; its value is base64 or null.</summary>
internal sealed record V2Header(string Key, byte[]? Value = null);

/// <summary>The result for each record, in the order of the request.</summary>
internal sealed record ProduceRecordsResponse(
    IReadOnlyList<ProducedOffset> Offsets, int? KeySchemaId = null, int? ValueSchemaId = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? ErrorCode = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Message = null);

/// <summary>The partition and offset of a record, or the reason why it was rejected.</summary>
internal sealed record ProducedOffset(int? Partition, long? Offset, int? ErrorCode, string? Error);

using System.Text.Json.Serialization;

namespace Platform.Api.RestProxy.V2.Instances;

/// <summary>The config of a new consumer instance. Numbers and booleans may be sent as strings. For older clients, responseMinBytes is an alias
/// of fetch.min.bytes, and requestWaitMs of consumer.request.timeout.ms.</summary>
internal sealed record CreateConsumerRequest(
    string? Name = null, string? Id = null, string? Format = null,
    [property: JsonPropertyName("auto.offset.reset")] string? AutoOffsetReset = null,
    [property: JsonPropertyName("auto.commit.enable")] bool? AutoCommitEnable = null,
    [property: JsonPropertyName("fetch.min.bytes")] int? FetchMinBytes = null,
    [property: JsonPropertyName("consumer.request.timeout.ms")] int? ConsumerRequestTimeoutMs = null,
    [property: JsonPropertyName("responseMinBytes")] int? ResponseMinBytes = null,
    [property: JsonPropertyName("requestWaitMs")] int? RequestWaitMs = null,
    [property: JsonPropertyName("isolation.level")] string? IsolationLevel = null);

/// <summary>A new consumer instance and the base URL for its requests.</summary>
internal sealed record CreateConsumerResponse(string InstanceId, string BaseUri);

/// <summary>Topics by name, or by a regular expression that matches the whole name.</summary>
internal sealed record SubscriptionRequest(IReadOnlyList<string>? Topics = null, string? TopicPattern = null);

/// <summary>The topics that an instance subscribes to.</summary>
internal sealed record SubscriptionResponse(IReadOnlyList<string> Topics);

/// <summary>A partition of a topic.</summary>
internal sealed record PartitionItem(string Topic, int Partition)
{
    public TopicPartition ToTopicPartition() => new(Topic, Partition);
}

/// <summary>Several partitions.</summary>
internal sealed record PartitionList(IReadOnlyList<PartitionItem>? Partitions);

/// <summary>An offset in a partition. In a commit, it is the last consumed record; otherwise it is the next record to consume.</summary>
internal sealed record OffsetItem(string Topic, int Partition, long Offset, string? Metadata = null)
{
    public TopicPartition ToTopicPartition() => new(Topic, Partition);
}

/// <summary>A timestamp in a partition. It selects the first record at or after that time.</summary>
internal sealed record TimestampItem(string Topic, int Partition, DateTimeOffset Timestamp, string? Metadata = null)
{
    public TopicPartition ToTopicPartition() => new(Topic, Partition);
}

/// <summary>The positions to seek to, by offset or by timestamp.</summary>
internal sealed record SeekRequest(
    IReadOnlyList<OffsetItem>? Offsets = null, IReadOnlyList<TimestampItem>? Timestamps = null);

/// <summary>Several offsets.</summary>
internal sealed record OffsetList(IReadOnlyList<OffsetItem>? Offsets);

/// <summary>A consumed record. The key and value are in the embedded format of the instance.</summary>
internal sealed record ConsumedRecord(
    string Topic, JsonElement? Key, JsonElement? Value, int Partition, long Offset, int? ErrorCode, string? Error,
    IReadOnlyList<Records.V2Header>? Headers, long? Timestamp, byte[]? RawKey, byte[]? RawValue);

using Platform.Api.RestProxy.V3.Records;

namespace Platform.Api.RestProxy.V3.Transactions;

/// <summary>Records and offsets that are committed atomically.</summary>
internal sealed record TransactionRequest(
    IReadOnlyList<TransactionRecord>? Records = null, IReadOnlyList<TransactionOffset>? Offsets = null);

/// <summary>A record to write.</summary>
internal sealed record TransactionRecord(
    string TopicName, int? PartitionId = null, IReadOnlyList<ProduceHeader>? Headers = null, ProduceData? Key = null,
    ProduceData? Value = null, DateTimeOffset? Timestamp = null);

/// <summary>The offset to commit for a consumer group, which is the next record to consume.</summary>
internal sealed record TransactionOffset(
    string ConsumerGroupId, string TopicName, int PartitionId, long Offset, string? Metadata = null);

/// <summary>The partitions and offsets of the committed records, in the order of the request.</summary>
internal sealed record TransactionResponse(string ClusterId, IReadOnlyList<TransactionRecordResponse> Records);

/// <summary>The partition and offset of a record.</summary>
internal sealed record TransactionRecordResponse(string TopicName, int PartitionId, long Offset);

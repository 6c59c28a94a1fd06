using System.Text.Json.Serialization;
using Platform.Client.Producing;

namespace Platform.Api.RestProxy.Idempotency;

/// <summary>The response of a completed request. The body is null if it was too long to be stored.</summary>
internal sealed record StoredResponse(int Status, string? ContentType, byte[]? Body, string? Location = null);

/// <summary>How the records of a request are written. Every retry follows the same plan.</summary>
/// <param name="TimestampMs">The timestamp of the records that have none.</param>
/// <param name="Batches">Those of one partition are written in this order.</param>
/// <param name="BatchOfRecord">For each valid record, its index in <paramref name="Batches"/>.</param>
/// <param name="Rejected">The indexes of the request's other records.</param>
internal sealed record ProducePlan(long TimestampMs, PlannedBatch[] Batches, int[] BatchOfRecord, int[] Rejected)
{
    /// <summary>
    /// True if the request that could send backdated batches has failed, and none of its sends is in flight. The next
    /// request to claim the key may then send them.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsIdle { get; init; }
}

internal sealed record PlannedBatch(int Partition, SequenceSlot Slot)
{
    /// <summary>Null unless all records of the batch have old timestamps.</summary>
    public Backdating? Backdated { get; init; }
}

/// <summary>The data with which a retry finds a backdated batch.</summary>
/// <param name="MaxTimestampMs">The timestamp by which the leader expires the producer state.</param>
/// <param name="MinOffset">The high watermark before the batch was first sent.</param>
internal sealed record Backdating(long MaxTimestampMs, long MinOffset);

/// <summary>A transaction that has all its records and offsets, and the response to send once it is committed.</summary>
internal sealed record TransactionPlan(TransactionHandle? Transaction, byte[]? Response)
{
    /// <summary>The claim of a request that is still writing its records.</summary>
    public static readonly TransactionPlan Begun = new(Transaction: null, Response: null);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(StoredResponse))]
[JsonSerializable(typeof(ProducePlan))]
[JsonSerializable(typeof(TransactionPlan))]
internal sealed partial class KeyPayloadJson : JsonSerializerContext;

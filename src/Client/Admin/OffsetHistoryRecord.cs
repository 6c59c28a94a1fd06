using System.Text.Json;
using System.Text.Json.Serialization;

namespace Platform.Client.Admin;

/// <summary>The JSON value of a record in the offset history topic. The record's key is the group id.</summary>
/// <param name="Version">The version of this format. Readers skip versions that they do not know.</param>
/// <param name="Token">Identifies the change. A retried write repeats it, and so does the record that withdraws the change.</param>
/// <param name="Action">One of <see cref="OffsetChange.Actions"/>.</param>
/// <param name="Share">True for a share group.</param>
/// <param name="Previous">The offsets before the change.</param>
/// <param name="Withdrawn">True if the coordinator rejected the change that an earlier record with this token announced.</param>
internal sealed record OffsetHistoryRecord(int Version, string Token, string Action, bool Share, IReadOnlyList<PreviousOffset> Previous, bool Withdrawn)
{
    public const int CurrentVersion = 1;

    private const int MaxTopicNameLength = 249;

    /// <summary>Returns null for anything but a valid record of the current version, because any client with Write access can produce to the topic.</summary>
    public static OffsetHistoryRecord? TryParse(ReadOnlySpan<byte> json)
    {
        try
        {
            var record = JsonSerializer.Deserialize(json, OffsetHistoryJson.Default.OffsetHistoryRecord);
            if (record is not { Version: CurrentVersion } || !OffsetChange.Actions.Contains(record.Action))
                return null;
            return record.Previous.All(IsValid) ? record : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, OffsetHistoryJson.Default.OffsetHistoryRecord);

    private static bool IsValid(PreviousOffset? offset) => offset is
    {
        Topic.Length: > 0 and <= MaxTopicNameLength,
        Partition: >= 0,
        Offset: null or >= 0,
        Metadata: null or { Length: <= short.MaxValue },
    };
}

/// <summary>The serializer of <see cref="OffsetHistoryRecord"/>.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(OffsetHistoryRecord))]
internal sealed partial class OffsetHistoryJson : JsonSerializerContext;

using System.Text.Json.Serialization;

namespace Platform.Api.RestProxy.V2.Instances;

/// <summary>Where an instance reads next in a partition.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">Offset of the next record.</param>
/// <param name="SoughtOver">
/// What the group had committed when the client went somewhere else, or null when it did not: that commit is older than
/// the position, even where it is further on.
/// </param>
internal sealed record StoredPosition(string Topic, int Partition, long Offset, long? SoughtOver = null)
{
    /// <summary>The id of the topic that the offset belongs to. Null if it is not known yet.</summary>
    public string? TopicId { get; init; }

    /// <summary>True if the client may have received records from <see cref="Offset"/> on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsInDoubt { get; init; }

    /// <summary>True when the instance goes on here rather than at what its group has committed.</summary>
    /// <param name="committed">The committed offset, or -1 when there is none.</param>
    public bool IsNewerThan(long committed) =>
        committed == SoughtOver || Offset > committed || (IsInDoubt && Offset == committed);
}

namespace Platform.Client.Admin;

/// <summary>An entry of the offset history: a change of a group, with the offsets that the group had before it.</summary>
/// <param name="Id">The offset of the entry in the history topic.</param>
/// <param name="GroupId">The group.</param>
/// <param name="Time">When the entry was written.</param>
/// <param name="Action">One of <see cref="Actions"/>.</param>
/// <param name="IsShare">True for a share group.</param>
/// <param name="Previous">Every partition that the change affected.</param>
internal sealed record OffsetChange(long Id, string GroupId, DateTimeOffset Time, string Action, bool IsShare, IReadOnlyList<PreviousOffset> Previous)
{
    public const string Reset = "reset-offsets";
    public const string DeleteOffsets = "delete-offsets";
    public const string DeleteGroup = "delete-group";
    public const string Undo = "undo";

    /// <summary>The names of the actions, which are stored in the history topic.</summary>
    public static IReadOnlyList<string> Actions { get; } = [Reset, DeleteOffsets, DeleteGroup, Undo];

    /// <summary>The affected topics, ordered by name.</summary>
    public IReadOnlyList<string> Topics => [.. Previous.Select(static offset => offset.Topic).Distinct().Order(StringComparer.Ordinal)];
}

/// <summary>The offset of one partition before a change.</summary>
/// <param name="Topic">The topic's name.</param>
/// <param name="TopicId">The topic's id, which distinguishes it from a later topic of the same name.</param>
/// <param name="Partition">The partition's number.</param>
/// <param name="Offset">The committed offset, or a share group's start offset; null if the group had none.</param>
/// <param name="Metadata">The text that was committed with the offset.</param>
internal sealed record PreviousOffset(string Topic, string TopicId, int Partition, long? Offset, string? Metadata);

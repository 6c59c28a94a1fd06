using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>A way in which a group in the target does not follow the source.</summary>
/// <param name="Group">The id of the group, if it is known.</param>
/// <param name="Description">Names the group, if it is known.</param>
/// <param name="Remedy">What to do if the group would repeat or skip records, which blocks a promotion.</param>
internal sealed record GroupFinding(string? Group, string Description, string? Remedy = null)
{
    /// <summary>Whether it occurs while applications use the source normally, or move one at a time.</summary>
    private bool IsExpected { get; init; }

    // The link's own difference raises the alert, so that each topic does not raise another one.
    public static GroupFinding HiddenGroups(int visibleGroups) => Expected(null,
        $"The link may see only {visibleGroups} of the source's groups. Any other group has no offsets in the target.",
        $"{GroupAccess.Advice}.");

    public static GroupFinding NotSynced { get; } =
        Expected(null, "The offsets of its groups have not been copied yet.", null);

    public static GroupFinding HasMoved(string group) => Expected(group,
        $"The group {group} has members in the target, so it keeps the offsets that it has committed there.", null);

    public static GroupFinding RejectsOffsets(string group) => new(group,
        $"The offsets of the group {group} are not copied, because it has members in the target.",
        "Stop those members until the promotion has finished.");

    public static GroupFinding CommitsInTarget(string group) => Expected(group,
        $"The offsets of the group {group} are not copied yet, because a consumer may still commit in the target.",
        $"The link copies them after {CopiedOffsets.ActiveMs / 1000} seconds without a commit there.");

    public static GroupFinding OtherOffsets(ListedGroup group, string topic) => new(group.Id,
        $"The group {group.Id} keeps the offsets that it has in the target, which differ from the source's.",
        $"If the source's offsets are correct, {DescribeDeletion(group, topic)}");

    public static GroupFinding DeletedInSource(ListedGroup group, string topic) => Expected(group.Id,
        $"The group {group.Id} has copied offsets in the target that the source no longer has.",
        $"To reset the group as in the source, {DescribeDeletion(group, topic)}");

    public static GroupFinding RunsInSource(ListedGroup group, bool hasLag)
    {
        var remedy = group.IsShareGroup
            ? "Stop them. A REST proxy leaves the group of a queue 30 seconds after the last receive."
            : "Stop them.";
        return Expected(group.Id,
            $"The group {group.Id} still has members in the source. Their later commits are not copied.",
            hasLag ? remedy : null);
    }

    public static GroupFinding CommitsInSource(string group) => Expected(group,
        $"The group {group} has lag, and may still commit in the source.",
        "The link waits until its offsets have stopped changing.");

    public static GroupFinding RepeatsAcknowledged(string group) => Expected(group,
        $"The share group {group} has lag, so it can receive acknowledged records again in the target.",
        "Let it consume all records in the source.");

    public static GroupFinding WaitsForQueues(string group) => new(group,
        $"The offsets of the share group {group} are not copied, because they must not be newer than the queues.",
        "'platform links describe' shows why the queues are not copied.");

    public Difference ToDifference() => new(DifferenceKind.Group, Description)
    {
        Resource = Group,
        Blocks = Remedy is null ? Blocks.Nothing : Blocks.ExactPromotion,
        IsExpected = IsExpected,
    };

    private static GroupFinding Expected(string? group, string description, string? remedy) =>
        new(group, description, remedy) { IsExpected = true };

    private static string DescribeDeletion(ListedGroup group, string topic) => "delete the target's offsets with "
        + $"'platform {(group.IsShareGroup ? "share-groups" : "groups")} delete-offsets' and --topic {topic}.";
}

using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Reports groups whose committed offset is beyond the log end offset, for example after an unclean leader election.</summary>
internal static class OffsetOutOfRangeRule
{
    public const string Id = "offset-out-of-range";

    /// <summary>One truncated log can affect every group, and the group list marks the others.</summary>
    private const int MaxGroups = 10;

    public static IEnumerable<Finding> Evaluate(ClusterSnapshot snapshot) => snapshot.Groups.Where(static group => group.IsOutOfRange)
        .OrderByDescending(static group => group.HasConsumers).Take(MaxGroups).Select(FindingOf);

    public static Finding FindingOf(GroupState group)
    {
        var partitions = group.Partitions.Where(static partition => partition.IsOutOfRange).ToList();
        var first = partitions[0];
        var others = partitions.Count > 1 ? $" The same applies to {Words.Count(partitions.Count - 1, "other partition")}." : "";
        return new Finding(
            Id, group.HasConsumers ? HealthLevel.Degraded : HealthLevel.Healthy,
            $"The committed offset of group {group.GroupId} is out of range: it is {first.Committed} in {first.Partition}, "
            + $"but the log end offset is {first.EndOffset}.{others}",
            "Stop the group's consumers and reset its offsets. Otherwise they apply auto.offset.reset, or skip the records up to that offset.",
            ClusterPath.Group(group.GroupId))
        { Subject = group.GroupId };
    }
}

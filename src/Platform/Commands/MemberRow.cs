namespace Platform.Commands;

/// <summary>A member of a group, as `platform groups describe --members` prints it.</summary>
internal sealed class MemberRow(GroupMember member, MemberActivity? activity) : ReaderRow(member, activity)
{
    public string? InstanceId { get; } = member.InstanceId;

    public int? Epoch { get; } = member.Epoch;

    /// <summary>Its partitions by topic.</summary>
    public IReadOnlyDictionary<string, int[]> Assignment { get; } = member.Assignment.Order().GroupBy(static partition => partition.Topic)
        .ToDictionary(static topic => topic.Key, static topic => topic.Select(static partition => partition.Partition).ToArray());

    /// <summary>What people see of it.</summary>
    public static (string Title, Func<MemberRow, object?> Cell)[] Columns(bool isActivityTold) =>
    [
        .. ReaderColumns<MemberRow>(isActivityTold), ("EPOCH", static r => r.Epoch),
        ("ASSIGNMENT", static r => r.Assignment.Count == 0 ? null
            : string.Join(' ', r.Assignment.Select(static topic => $"{topic.Key}:{string.Join(',', topic.Value)}"))),
    ];
}

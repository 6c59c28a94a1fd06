namespace Platform.Commands;

/// <summary>A partition of a group, and who reads it, as `platform groups describe` prints them.</summary>
internal sealed class GroupRow(TopicPartition partition, long? offset, long? endOffset, GroupMember? owner, MemberActivity? activity)
    : ReaderRow(owner, activity)
{
    public string Topic => partition.Topic;

    public int Partition => partition.Partition;

    public long? Offset => offset;

    public long? EndOffset => endOffset;

    public long? Lag => OffsetOutOfRange ? null : endOffset - offset;

    /// <summary>The log end offset is fetched after the committed offset, so a consumer that keeps up is never beyond it.</summary>
    public bool OffsetOutOfRange => offset > endOffset;

    /// <summary>What people see of it.</summary>
    public static (string Title, Func<GroupRow, object?> Cell)[] Columns(bool isActivityTold) =>
    [
        ("TOPIC", static r => r.Topic), ("PARTITION", static r => r.Partition), ("OFFSET", static r => r.Offset), ("END", static r => r.EndOffset),
        ("LAG", static r => r.OffsetOutOfRange ? "out of range" : r.Lag), .. ReaderColumns<GroupRow>(isActivityTold),
    ];
}

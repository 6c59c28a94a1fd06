using Platform.Client.Metadata;

namespace Platform.Client.Admin;

/// <summary>What an undo does with one partition.</summary>
internal enum UndoOutcome
{
    /// <summary>The previous offset is committed.</summary>
    Restored,

    /// <summary>The previous offset is outside the log, so the log start offset or log end offset is committed.</summary>
    OutOfRange,

    /// <summary>The group had no offset, so the current one is deleted.</summary>
    Deleted,

    /// <summary>Skipped: the partition no longer exists.</summary>
    TopicDeleted,

    /// <summary>Skipped: the offset belongs to an earlier topic of the same name.</summary>
    TopicRecreated,

    /// <summary>Skipped: a share group had no offset for the partition, and the protocol deletes such offsets only for a whole topic.</summary>
    NotDeletable,

    /// <summary>Skipped: only a later change affected the partition.</summary>
    ChangedLater,
}

/// <summary>One partition of an undo.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Current">The group's offset now; null if it has none.</param>
/// <param name="Previous">The entry of the history.</param>
/// <param name="Next">The group's offset after the undo; null if it has none.</param>
/// <param name="Outcome">What happens to the partition.</param>
internal sealed record UndoRow(TopicPartition Partition, long? Current, PreviousOffset Previous, long? Next, UndoOutcome Outcome)
{
    /// <summary>The id of the change for <see cref="UndoOutcome.ChangedLater"/>.</summary>
    public long LaterChange { get; init; }

    public bool IsSkipped => Outcome is UndoOutcome.TopicDeleted or UndoOutcome.TopicRecreated or UndoOutcome.NotDeletable or UndoOutcome.ChangedLater;

    /// <summary>Explains every outcome except the normal one.</summary>
    public string? Note => Outcome switch
    {
        UndoOutcome.OutOfRange => $"the previous offset {Previous.Offset} is out of range",
        UndoOutcome.Deleted => "the group had no offset",
        UndoOutcome.TopicDeleted => "skipped: the topic was deleted",
        UndoOutcome.TopicRecreated => "skipped: the topic was re-created",
        UndoOutcome.NotDeletable => "skipped: a share group cannot delete the offset of one partition",
        UndoOutcome.ChangedLater => $"skipped: only the later change {LaterChange} affected it",
        _ => null,
    };
}

/// <summary>The preview of an undo. It trusts the history only for offsets that are valid in today's topics.</summary>
/// <param name="Change">The change to undo.</param>
/// <param name="MemberCount">The group's active members. The undo requires that there are none.</param>
/// <param name="Rows">The partitions, in order.</param>
internal sealed record UndoPlan(OffsetChange Change, int MemberCount, IReadOnlyList<UndoRow> Rows)
{
    /// <summary>Plans the undo of a change from the current state of the cluster. It changes nothing.</summary>
    /// <exception cref="KafkaException">The caller may not describe the group or a topic, a partition is offline, or the group's type has changed.</exception>
    public static async Task<UndoPlan> CreateAsync(AdminClient admin, OffsetChange change, IEnumerable<OffsetChange> history, CancellationToken cancellation)
    {
        CallerContext.Leave();
        var group = await admin.DescribeGroupAsync(change.GroupId, cancellation);
        if (group.Error != ErrorCode.GroupIdNotFound && group is not { Error: ErrorCode.None, State: "Dead" })
            RequireSameType(group, change);
        var current = await admin.ListRestorableOffsetsAsync(change.GroupId, change.IsShare, cancellation);
        var topics = (await admin.DescribeTopicsAsync(change.Topics, cancellation)).ToDictionary(static topic => topic.Name, StringComparer.Ordinal);
        var rows = change.Previous.Select(previous => RowOf(previous, topics[previous.Topic], current))
            .DistinctBy(static row => row.Partition).OrderBy(static row => row.Partition).ToList();

        var restored = rows.Where(static row => row.Outcome == UndoOutcome.Restored).Select(static row => row.Partition).ToList();
        var starts = await admin.ListOffsetsAsync(restored, OffsetSpec.Earliest, cancellation);
        var ends = await admin.ListOffsetsAsync(restored, OffsetSpec.Latest, cancellation);
        rows = rows.ConvertAll(row => row.Outcome == UndoOutcome.Restored ? WithinLog(row, starts[row.Partition], ends[row.Partition]) : row);
        if (change.IsShare)
            rows = WithWholeTopicsDeleted(rows, current.Keys);
        return new UndoPlan(change, group.Members.Count, [.. rows, .. ChangedLater(change, history, current)]);
    }

    /// <summary>Throws if <see cref="ApplyAsync"/> would be rejected.</summary>
    public void Validate()
    {
        if (MemberCount > 0)
            throw new KafkaException(ErrorCode.NonEmptyGroup, $"group {Change.GroupId} has {MemberCount} {(MemberCount == 1 ? "member" : "members")}");
        if (Rows.All(static row => row.IsSkipped))
            throw new KafkaException(ErrorCode.InvalidRequest, $"change {Change.Id} of group {Change.GroupId} has no offset that can be restored"
                + string.Concat(Rows.Take(1).Select(static row => $" ({row.Partition} is {row.Note})")));
    }

    /// <summary>Restores the offsets. The undo is itself recorded, so that it can be undone.</summary>
    public Task ApplyAsync(AdminClient admin, Action<string> warn, CancellationToken cancellation)
    {
        Validate();
        // Without a leader epoch, as in a reset: the log may have been truncated since the offset was committed.
        var set = Rows.Where(static row => !row.IsSkipped && row.Next is not null)
            .ToDictionary(static row => row.Partition, static row => new OffsetAndMetadata(row.Next!.Value, Metadata: row.Previous.Metadata ?? ""));
        var delete = Rows.Where(static row => row is { Outcome: UndoOutcome.Deleted, Current: not null }).Select(static row => row.Partition).ToList();
        return new OffsetEditor(admin, Change.GroupId, warn).AlterAsync(OffsetChange.Undo, Change.IsShare, set, delete, cancellation);
    }

    private static void RequireSameType(GroupDescription group, OffsetChange change)
    {
        KafkaException.ThrowIfError(group.Error, $"group {group.GroupId}", group.ErrorMessage);
        var isShare = group.ProtocolType == GroupDescription.Share;
        if (isShare != change.IsShare)
            throw new KafkaException(ErrorCode.InvalidRequest, $"change {change.Id} belongs to an earlier group {group.GroupId} of another type. "
                + "Delete the current group first, and then undo that change by its id");
    }

    private static UndoRow RowOf(PreviousOffset previous, TopicMetadata topic, IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets)
    {
        var partition = new TopicPartition(previous.Topic, previous.Partition);
        long? current = offsets.TryGetValue(partition, out var committed) ? committed.Offset : null;
        if (topic.Error is ErrorCode.UnknownTopicOrPartition or ErrorCode.InvalidTopicException)
            return new UndoRow(partition, current, previous, current, UndoOutcome.TopicDeleted);
        KafkaException.ThrowIfError(topic.Error, $"topic {topic.Name}");
        if (topic.Id.ToString() != previous.TopicId || topic.Partition(previous.Partition) is null)
            return new UndoRow(partition, current, previous, current, UndoOutcome.TopicRecreated);
        return new UndoRow(partition, current, previous, previous.Offset, previous.Offset is null ? UndoOutcome.Deleted : UndoOutcome.Restored);
    }

    // A later change may have been intended, so the undo leaves its other partitions alone. It lists them, because the user may expect otherwise.
    private static IEnumerable<UndoRow> ChangedLater(
        OffsetChange change, IEnumerable<OffsetChange> history, IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets)
    {
        var seen = change.Previous.Select(static previous => new TopicPartition(previous.Topic, previous.Partition)).ToHashSet();
        foreach (var later in history.Where(other => other.Id > change.Id && other.Action != OffsetChange.Undo).OrderBy(static other => other.Id))
        {
            foreach (var previous in later.Previous)
            {
                var partition = new TopicPartition(previous.Topic, previous.Partition);
                long? current = offsets.TryGetValue(partition, out var committed) ? committed.Offset : null;
                if (seen.Add(partition) && current != previous.Offset)
                    yield return new UndoRow(partition, current, previous, current, UndoOutcome.ChangedLater) { LaterChange = later.Id };
            }
        }
    }

    private static UndoRow WithinLog(UndoRow row, ListOffsetsResult start, ListOffsetsResult end)
    {
        KafkaException.ThrowIfError(start.Error, $"log start offset of {row.Partition}");
        KafkaException.ThrowIfError(end.Error, $"log end offset of {row.Partition}");
        var offset = Math.Clamp(row.Next!.Value, start.Offset, Math.Max(start.Offset, end.Offset));
        return offset == row.Next ? row : row with { Next = offset, Outcome = UndoOutcome.OutOfRange };
    }

    private static List<UndoRow> WithWholeTopicsDeleted(List<UndoRow> rows, IEnumerable<TopicPartition> current)
    {
        var deleted = rows.Where(static row => row.Outcome == UndoOutcome.Deleted).Select(static row => row.Partition);
        var keptTopics = current.Concat(rows.Select(static row => row.Partition)).Except(deleted)
            .Select(static partition => partition.Topic).ToHashSet(StringComparer.Ordinal);
        return rows.ConvertAll(row => row is { Outcome: UndoOutcome.Deleted, Current: not null } && keptTopics.Contains(row.Partition.Topic)
            ? row with { Next = row.Current, Outcome = UndoOutcome.NotDeletable }
            : row);
    }
}

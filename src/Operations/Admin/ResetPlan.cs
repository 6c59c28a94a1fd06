namespace Platform.Operations.Admin;

/// <summary>Where a group is to go on reading.</summary>
public enum ResetTo
{
    /// <summary>At the first record that is left.</summary>
    Earliest,
    /// <summary>At the end: what is there is not read.</summary>
    Latest,
    /// <summary>At a time.</summary>
    Time,
    /// <summary>At an offset, the same in each partition.</summary>
    Offset,
    /// <summary>Some records further, or back.</summary>
    By,
    /// <summary>Where another group is.</summary>
    Group,
}

/// <summary>What somebody wants of a group's offsets. Made from the address, so that a plan can be shared before it is done.</summary>
/// <param name="To">Where to.</param>
/// <param name="Number">The offset, the records to move by, or the time in ms since 1970.</param>
/// <param name="Other">The other group.</param>
public sealed record ResetWish(ResetTo To, long Number = 0, string Other = "");

/// <summary>What becomes of one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Now">What the group has committed; null when nothing.</param>
/// <param name="Next">Where it will go on.</param>
internal sealed record ResetRow(TopicPartition Partition, long? Now, long Next)
{
    /// <summary>Records that will be read a second time, or less than nothing when records are left out.</summary>
    public long Again => Now is { } now ? Math.Min(now, End) - Next : 0;

    /// <summary>The records that the group will not consume. Unless they were counted, each offset is one.</summary>
    public long Skipped => CountedSkips ?? Math.Max(0, -Again);

    /// <summary>The skipped records without markers, aborted records and gaps; null if they were not read.</summary>
    public long? CountedSkips { get; init; }

    /// <summary>The log end offset. A committed offset beyond it stands for no records.</summary>
    public long End { get; init; } = long.MaxValue;

    /// <summary>
    /// Whether a reset from this committed offset would skip more records than the preview showed, or repeat records
    /// although the preview showed none.
    /// </summary>
    public bool IsOutdatedBy(long committed)
    {
        if (committed == Now)
            return false;
        var again = committed - Next;
        return again > 0 ? Again <= 0 : again < Math.Min(0, Again);
    }
}

/// <summary>The result of <see cref="OffsetReset.PlanAsync"/>.</summary>
/// <param name="Group">The group at the time of the plan.</param>
/// <param name="Rows">The new offsets, which all exist.</param>
/// <param name="Warning">Says where a requested offset was replaced; null if none was.</param>
internal sealed record ResetPlan(GroupDescription Group, IReadOnlyList<ResetRow> Rows, string? Warning)
{
    /// <exception cref="KafkaException">The group has members, so its coordinator would reject the reset.</exception>
    public void Validate()
    {
        if (Group.Members.Count > 0)
        {
            throw new KafkaException(
                ErrorCode.NonEmptyGroup, $"group {Group.GroupId} has {Words.Count(Group.Members.Count, "member")}");
        }
    }

    /// <summary>Commits the offsets, and records the previous ones in the offset history first.</summary>
    /// <exception cref="OperationException">The group has committed offsets that change the effect.</exception>
    public async Task ApplyAsync(AdminClient admin, Action<string> warn, CancellationToken cancellation)
    {
        // The plan may be from before the group's consumers were stopped.
        var committed = await GroupOffsets.CommittedAsync(admin, Group, cancellation);
        foreach (var row in Rows)
        {
            if (committed.TryGetValue(row.Partition, out var offset) && offset >= 0 && row.IsOutdatedBy(offset))
            {
                throw new OperationException(Rejection.Conflict, $"the group has committed offset {offset} for "
                    + $"{row.Partition} since the preview. Preview the reset again");
            }
        }
        var offsets = Rows.ToDictionary(static row => row.Partition, static row => new OffsetAndMetadata(row.Next));
        await new OffsetEditor(admin, Group.GroupId, warn).ResetAsync(offsets, Group.IsShare(), cancellation);
    }

    /// <summary>The offsets after the reset.</summary>
    /// <param name="wish">What is wanted.</param>
    /// <param name="committed">What the group has committed.</param>
    /// <param name="starts">Starts of the partitions in question.</param>
    /// <param name="ends">Their ends.</param>
    /// <param name="found">Offsets at the time, or those of the other group, where the wish needs them.</param>
    public static IReadOnlyList<ResetRow> Of(
        ResetWish wish, IReadOnlyDictionary<TopicPartition, long> committed, IReadOnlyDictionary<TopicPartition, long> starts,
        IReadOnlyDictionary<TopicPartition, long> ends, IReadOnlyDictionary<TopicPartition, long> found)
    {
        var rows = new List<ResetRow>();
        foreach (var (partition, start) in starts.OrderBy(entry => entry.Key.Topic, StringComparer.Ordinal).ThenBy(entry => entry.Key.Partition))
        {
            long? now = committed.TryGetValue(partition, out var offset) ? offset : null;
            if (Target(wish, now, start, ends[partition], found, partition) is { } next)
                rows.Add(new ResetRow(partition, now, Math.Clamp(next, start, Math.Max(start, ends[partition]))) { End = ends[partition] });
        }
        return rows;
    }

    // Null: nothing is known from which to go, so the partition stays as it is.
    private static long? Target(
        ResetWish wish, long? now, long start, long end, IReadOnlyDictionary<TopicPartition, long> found, TopicPartition partition) => wish.To switch
        {
            ResetTo.Earliest => start,
            ResetTo.Latest => end,
            ResetTo.Offset => wish.Number,
            // A sum that overflowed would be negative, and rewind the group.
            ResetTo.By => now + Math.Min(wish.Number, end),
            // No record is as late as the time: the next one will be.
            ResetTo.Time => found.TryGetValue(partition, out var offset) && offset >= 0 ? offset : end,
            _ => found.TryGetValue(partition, out var other) ? other : null,
        };
}

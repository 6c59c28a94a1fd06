namespace Platform.Operations.Admin;

/// <summary>The reset of a group's offsets, for groups of every type.</summary>
/// <param name="GroupId">The group. It need not exist if <see cref="Topic"/> is set.</param>
/// <param name="Target">Where the group continues.</param>
internal sealed record OffsetReset(string GroupId, ResetWish Target)
{
    /// <summary>Null selects every partition that the group has an offset of, or that a member is assigned.</summary>
    public string? Topic { get; init; }

    /// <summary>The partitions of <see cref="Topic"/>. Null selects all.</summary>
    public IReadOnlyList<int>? Partitions { get; init; }

    /// <summary>The type of the group, if the reset creates it.</summary>
    public bool CreatesShareGroup { get; init; }

    /// <summary>Calculates the new offsets. It also works while the group has members.</summary>
    /// <exception cref="OperationException">The input is invalid.</exception>
    public async Task<ResetPlan> PlanAsync(AdminClient admin, CancellationToken cancellation)
    {
        if (Topic is null && Partitions is not null)
            throw OperationException.Invalid("a partition number needs a topic");
        if (Target is { To: ResetTo.Offset, Number: < 0 })
            throw OperationException.Invalid("an offset cannot be negative. Reset to earliest or latest, or shift the offsets");
        var group = await admin.DescribeGroupAsync(GroupId, cancellation);
        if (Topic is null || !group.IsMissing())
            group.ThrowIfMissing();
        else if (CreatesShareGroup)
            group = group with { ProtocolType = GroupDescription.Share };

        var committed = await GroupOffsets.CommittedAsync(admin, group, cancellation);
        var partitions = Topic is null
            ? await PartitionsOfAsync(admin, group, committed.Keys, cancellation)
            : await Selection.PartitionsAsync(admin, Topic, Partitions, cancellation);
        var starts = await Selection.OffsetsAsync(admin, partitions, OffsetSpec.Earliest, cancellation);
        var ends = await Selection.OffsetsAsync(admin, partitions, OffsetSpec.Latest, cancellation);
        var found = await FindTargetsAsync(admin, partitions, cancellation);
        var rows = ResetPlan.Of(Target, committed, starts, ends, found);
        return new ResetPlan(group, rows, CheckOffset(rows, admin.Cluster.Options.TimeProvider.GetUtcNow()));
    }

    /// <summary>Plans and validates the reset, and applies it unless this is a dry run.</summary>
    public async Task<IReadOnlyList<ResetRow>> RunAsync(
        AdminClient admin, bool isDryRun, Action<string> warn, CancellationToken cancellation)
    {
        var plan = await PlanAsync(admin, cancellation);
        plan.Validate();
        if (plan.Rows.Count == 0 && Partitions is not [])
        {
            var source = Target.To == ResetTo.Group ? Target.Other : GroupId;
            throw OperationException.Invalid($"group {source} has no committed offsets"
                + $"{(Topic is null ? "" : $" for {Topic}")}. Select a topic, and reset it to an offset or a time");
        }
        if (plan.Warning is { } warning)
            warn(warning);
        if (!isDryRun)
            await plan.ApplyAsync(admin, warn, cancellation);
        return plan.Rows;
    }

    // A group keeps the offsets of a deleted topic for a while.
    private static async Task<IReadOnlyList<TopicPartition>> PartitionsOfAsync(
        AdminClient admin, GroupDescription group, IEnumerable<TopicPartition> committed,
        CancellationToken cancellation)
    {
        var partitions = committed.Union(group.Members.SelectMany(static member => member.Assignment)).ToList();
        var topics = await admin.DescribeTopicsAsync(partitions.Select(one => one.Topic).Distinct(), cancellation);
        var deleted = topics.Where(static topic => topic.Error == ErrorCode.UnknownTopicOrPartition)
            .Select(static topic => topic.Name).ToHashSet();
        return partitions.FindAll(partition => !deleted.Contains(partition.Topic));
    }

    private async Task<Dictionary<TopicPartition, long>> FindTargetsAsync(
        AdminClient admin, IReadOnlyList<TopicPartition> partitions, CancellationToken cancellation)
    {
        if (Target.To == ResetTo.Time)
        {
            var spec = OffsetSpec.ForTimestamp(Math.Max(0, Target.Number));
            return await Selection.OffsetsAsync(admin, partitions, spec, cancellation);
        }
        if (Target.To != ResetTo.Group)
            return [];
        var other = await admin.DescribeGroupAsync(Target.Other, cancellation);
        other.ThrowIfMissing();
        return await GroupOffsets.CommittedAsync(admin, other, cancellation);
    }

    // A timestamp that is taken for an offset would skip every unread record.
    private string? CheckOffset(IReadOnlyList<ResetRow> rows, DateTimeOffset now)
    {
        var offset = Target.Number;
        var tooShort = rows.Where(row => offset > row.End).Select(static row => row.Partition).ToList();
        if (Target.To != ResetTo.Offset || tooShort.Count == 0)
            return null;
        if (tooShort.Count == rows.Count && MistakenOffsets.AsRecentTime(offset, now) is { } time)
        {
            throw OperationException.Invalid(
                $"offset {offset} is beyond the log end offset and looks like a timestamp. "
                + $"Reset to the time {time}, or to latest for the log end offset");
        }
        return $"offset {offset} is beyond the log end offset of {PartitionNames.InWords(tooShort)}, "
            + "which is used instead";
    }
}

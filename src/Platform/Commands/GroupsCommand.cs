namespace Platform.Commands;

/// <summary>`platform groups`: consumer groups, their members and lag.</summary>
internal static class GroupsCommand
{
    private static readonly Argument<string> Group = new("group") { Description = "Id of the group." };
    private static readonly Option<bool> Members = new("--members") { Description = "Print one row per member, including members without partitions." };

    private static readonly Option<string> DeletedTopic = new("--topic", "-t")
    {
        Description = "The topic whose offsets are deleted.",
        Required = true,
    };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("groups", "List, describe, reset and delete consumer groups.")
    {
        ClientCommand.ForAdmin("list", "List all groups.", ListAsync),
        ClientCommand.ForAdmin("describe", "Show the committed offset, lag and consumer of each partition.", DescribeAsync, Group, Members),
        ClientCommand.ForAdmin("rebalances", "Show the group's rebalances with their causes, duration and slowest member.", RebalancesAsync, Group),
        ResetOffsetsCommand.Create("Reset the committed offsets of a group that has no members.", isShare: false),
        CreateDeleteOffsets(),
        ClientCommand.ForAdmin("delete", "Delete a group that has no members.", DeleteAsync, Group),
        UndoCommand.CreateHistory(),
        UndoCommand.Create(ResetOffsetsCommand.DryRun),
    };

    /// <summary>The noun for share groups only, as Kafka has a tool of their own.</summary>
    public static Command CreateShared() => new("share-groups", "List, describe, reset and delete share groups.")
    {
        ClientCommand.ForAdmin("list", "List all share groups.", ListSharedAsync),
        ClientCommand.ForAdmin("describe",
            "Show the lag and members of each partition. The offset is the log end offset minus the lag.",
            DescribeAsync, Group, Members),
        ResetOffsetsCommand.Create("Reset the offsets of a share group that has no members.", isShare: true),
        CreateDeleteOffsets(),
        ClientCommand.ForAdmin("delete", "Delete a share group that has no members.", DeleteAsync, Group),
        UndoCommand.CreateHistory(),
        UndoCommand.Create(ResetOffsetsCommand.DryRun),
    };

    private static Command CreateDeleteOffsets() => ClientCommand.ForAdmin("delete-offsets",
        "Delete a group's offsets of a topic that it no longer reads.", DeleteOffsetsAsync, Group, DeletedTopic);

    private static async Task ListAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation) =>
        Print(await admin.ListGroupsAsync(cancellation), output);

    private static async Task ListSharedAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation) =>
        Print([.. (await admin.ListGroupsAsync(cancellation)).Where(static group => group.ProtocolType == GroupDescription.Share)], output);

    private static void Print(IReadOnlyList<GroupListing> groups, Output output) => output.Rows(
        groups, ("GROUP", g => g.GroupId), ("STATE", g => g.State), ("TYPE", g => g.Type), ("PROTOCOL", g => g.ProtocolType));

    private static async Task DescribeAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var group = await admin.DescribeGroupAsync(parsed.GetValue(Group)!, cancellation);
        group.ThrowIfMissing();
        var activity = await admin.DescribeMemberActivityAsync(group.GroupId, cancellation);
        if (parsed.GetValue(Members))
        {
            var members = group.Members.OrderBy(static member => member.MemberId, StringComparer.Ordinal);
            Print(group, [.. members.Select(member => new MemberRow(member, activity.GetValueOrDefault(member.MemberId)))],
                MemberRow.Columns(activity.Count > 0), output);
            return;
        }
        var rows = await PartitionRowsAsync(admin, group, activity, cancellation);
        Print(group, rows, GroupRow.Columns(activity.Count > 0), output);
        if (!output.IsJson && rows.Exists(static row => row.OffsetOutOfRange))
            Output.Line("out of range: the committed offset is beyond the log end offset. Stop the consumers, and correct it with reset-offsets");
        if (!output.IsJson && group.Members.Count(static member => member.Assignment.Count == 0) is > 0 and var idle)
            Output.Line($"members without partitions: {idle}; --members shows them");
    }

    private static void Print<T>(GroupDescription group, List<T> rows, (string Title, Func<T, object?> Cell)[] columns, Output output)
    {
        if (!output.IsJson)
            Output.Line($"{group.GroupId}  {group.State}  {Output.Count(group.Members.Count, "member")}  {group.Assignor}"
                + (group.Epoch is { } epoch ? $"  epoch {epoch}" : ""));
        output.Rows(rows, columns);
    }

    private static async Task<List<GroupRow>> PartitionRowsAsync(
        AdminClient admin, GroupDescription group, IReadOnlyDictionary<string, MemberActivity> activity, CancellationToken cancellation)
    {
        var owners = group.Members.SelectMany(m => m.Assignment.Select(p => (Partition: p, Member: m))).ToLookup(o => o.Partition, o => o.Member);
        var committed = await GroupOffsets.CommittedAsync(admin, group, cancellation);
        var partitions = committed.Keys.Union(owners.Select(owner => owner.Key)).Order().ToList();
        var ends = await LedPartitions.OffsetsAsync(admin, partitions, OffsetSpec.Latest, cancellation);
        // Members of a share group have partitions together.
        return partitions.SelectMany(p => owners[p].DefaultIfEmpty(), (p, owner) => new GroupRow(
            p, committed.TryGetValue(p, out var offset) ? offset : null, ends[p], owner,
            owner is null ? null : activity.GetValueOrDefault(owner.MemberId))).ToList();
    }

    private static async Task RebalancesAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var groupId = parsed.GetValue(Group)!;
        var rebalances = await admin.DescribeRebalancesAsync(groupId, cancellation);
        var group = await admin.DescribeGroupAsync(groupId, cancellation);
        if (rebalances.Count == 0)
            group.ThrowIfMissing();
        var clientIds = rebalances.SelectMany(static rebalance => rebalance.Causes, static (_, cause) => (cause.MemberId, cause.ClientId))
            .Concat(group.Members.Select(static member => (member.MemberId, member.ClientId)))
            .ToLookup(static member => member.MemberId, static member => member.ClientId);
        output.Rows(rebalances, ("STARTED", r => r.StartedAt.ToString("yyyy-MM-dd HH:mm:ss'Z'")), ("TOOK MS", r => r.Took?.TotalMilliseconds),
            ("MOVED", r => r.MovedPartitions), ("WAITED FOR", r => Name(r.LastMember)),
            ("WHY", r => string.Join("; ", r.Causes.Select(Describe)) + (r.MoreCauses > 0 ? $"; and {r.MoreCauses} more" : "")));

        string Describe(RebalanceCause cause) => cause.MemberId.Length == 0 ? cause.What : $"{Name(cause.MemberId)} {cause.What}";

        // Classic member ids start with the client id. Those of the newer protocols are random.
        string Name(string memberId) =>
            clientIds[memberId].FirstOrDefault() is { Length: > 0 } clientId && !memberId.StartsWith(clientId + "-", StringComparison.Ordinal)
                ? $"{clientId} ({memberId})" : memberId;
    }

    private static async Task DeleteOffsetsAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var (groupId, topic) = (parsed.GetValue(Group)!, parsed.GetValue(DeletedTopic)!);
        await GroupOffsets.DeleteAsync(admin, groupId, topic, Output.Warning, cancellation);
        output.Done($"deleted the offsets of topic {topic} in group {groupId}",
            new { Group = groupId, Topic = topic, Deleted = true });
    }

    private static async Task DeleteAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var groupId = parsed.GetValue(Group)!;
        await new OffsetEditor(admin, groupId, Output.Warning).DeleteGroupAsync(cancellation);
        output.Done($"deleted group {groupId}", new { Group = groupId, Deleted = true });
    }
}

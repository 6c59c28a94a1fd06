using System.Collections.Concurrent;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Offsets = System.Collections.Generic.Dictionary<Platform.Protocol.TopicPartition,
    Platform.Client.Admin.OffsetAndMetadata>;

namespace Platform.Connectors.Links;

/// <summary>One pass over the groups of the source.</summary>
/// <param name="state">The task.</param>
/// <param name="topics">The topics whose offsets are copied.</param>
/// <param name="movedGroups">The groups that have members in the target.</param>
/// <param name="isFinal">Whether a promotion waits for this round.</param>
internal sealed class GroupRound(LinkState state, List<LinkedTopic> topics, HashSet<string> movedGroups, bool isFinal)
{
    private const int ConcurrentGroups = 8;

    private readonly Dictionary<TopicPartition, LinkedPartition> _partitions =
        topics.SelectMany(topic => topic.Partitions).ToDictionary(one => one.Id);

    private readonly ConcurrentBag<Commit> _commits = [];
    private readonly ConcurrentDictionary<(LinkedTopic Topic, GroupFinding Finding), bool> _findings = new();
    private readonly ConcurrentDictionary<string, KafkaException> _failures = new();

    public async Task RunAsync(
        IEnumerable<ListedGroup> groups, LinkReporter reporter, ServiceSync services, CancellationToken cancellation)
    {
        foreach (var topic in topics)
            topic.SourceCommits.StartRound();
        // A share group without lag has processed only the records that existed before its lag was read.
        var ends = _partitions.Values.Where(one => one.TargetEnd >= 0)
            .ToDictionary(one => one.Id, one => one.TargetEnd);
        foreach (var id in _partitions.Keys.Where(id => !ends.ContainsKey(id)))
            Note(id, GroupFinding.NotSynced);
        var limit = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentGroups, CancellationToken = cancellation };
        await Parallel.ForEachAsync(groups, limit, async (group, token) =>
        {
            var need = "Describe on it in the source";
            try
            {
                var offsets = await OrEmptyAsync(group.IsShareGroup
                    ? ReadSharePositionsAsync(group, ends, token)
                    : state.Source.ListGroupOffsetsAsync(group.Id, isFinal, token));
                await CheckSourceConsumersAsync(group, offsets, ends, token);
                need = "Read on it in the target";
                await PlanAsync(group, offsets, ends, token);
            }
            catch (KafkaException error)
            {
                OnFailure(group, error, need);
            }
        });
        // After a crash, the next task must recognize these offsets, or it could not follow a reset in the source.
        if (!_commits.IsEmpty)
            await reporter.ReportAsync(cancellation);
        var commits = _commits.ToList();
        if (commits.Exists(commit => commit.Group.IsShareGroup) && !await services.TrySyncQueuesAsync(cancellation))
        {
            foreach (var commit in commits.Where(commit => commit.Group.IsShareGroup))
                NoteAll(commit.Changes, GroupFinding.WaitsForQueues(commit.Group.Id));
            commits.RemoveAll(commit => commit.Group.IsShareGroup);
        }
        await Parallel.ForEachAsync(commits, limit, CommitAsync);
        PublishFindings();
        if (!_failures.IsEmpty)
            throw _failures.MinBy(failure => failure.Key, StringComparer.Ordinal).Value;
    }

    private static long? OffsetOf(Offsets offsets, TopicPartition id) =>
        offsets.TryGetValue(id, out var found) ? found.Offset : null;

    private static async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> OrEmptyAsync(
        Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> reading)
    {
        try
        {
            return await reading;
        }
        catch (KafkaException error) when (error.Code == ErrorCode.GroupIdNotFound)
        {
            return new Offsets();
        }
    }

    private async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> ReadSharePositionsAsync(
        ListedGroup group, Dictionary<TopicPartition, long> ends, CancellationToken cancellation)
    {
        var positions = new Offsets();
        var described = await state.Source.DescribeSharePartitionsAsync(group.Id, cancellation, requiresAll: true);
        foreach (var (id, share) in described.Where(one => ends.ContainsKey(one.Key)))
        {
            // Apache Kafka stores the start offset lazily, so it can stay below records that are acknowledged.
            positions[id] = new(share.Lag == 0 ? ends[id] : share.StartOffset, -1, null);
            // Before Kafka 4.2, the lag is -1, and any record after the start offset may be acknowledged.
            if (share.Lag != 0 && share.StartOffset + Math.Max(0, share.Lag) < ends[id])
                Note(id, GroupFinding.RepeatsAcknowledged(group.Id));
        }
        return positions;
    }

    private async Task CheckSourceConsumersAsync(
        ListedGroup group, IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets,
        Dictionary<TopicPartition, long> ends, CancellationToken cancellation)
    {
        var used = offsets.Where(one => one.Value.Offset >= 0 && ends.ContainsKey(one.Key))
            .ToDictionary(one => one.Key, one => one.Value.Offset);
        var nowMs = state.Settings.Context.Time.SteadyMs();
        var changing = new List<TopicPartition>();
        foreach (var (id, offset) in used.Where(one => !group.IsShareGroup && one.Value < ends[one.Key]))
        {
            if (!_partitions[id].Topic.SourceCommits.Observe(group.Id, id.Partition, offset, nowMs))
                changing.Add(id);
        }
        if (!isFinal)
            return;
        var described = await state.Source.DescribeGroupAsync(group.Id, cancellation);
        // A broker hides the members of a group that also reads a topic which the link may not describe.
        var hasHiddenMembers = described.Error == ErrorCode.TopicAuthorizationFailed;
        if (described.Error != ErrorCode.GroupIdNotFound && !hasHiddenMembers)
            KafkaException.ThrowIfError(described.Error, $"group {group.Id}", described.ErrorMessage);
        if (described.Members.Count == 0 && !hasHiddenMembers)
        {
            changing.ForEach(id => Note(id, GroupFinding.CommitsInSource(group.Id)));
            return;
        }
        // A member may not have committed yet, and has no assignment during a rebalance.
        var assigned = described.Members.SelectMany(member => member.Assignment).Where(ends.ContainsKey);
        foreach (var id in assigned.Union(used.Keys))
        {
            var position = used.GetValueOrDefault(id, _partitions[id].SourceStart);
            Note(id, GroupFinding.RunsInSource(group, hasLag: position < ends[id]));
        }
    }

    private async Task PlanAsync(
        ListedGroup group, IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets,
        Dictionary<TopicPartition, long> ends, CancellationToken cancellation)
    {
        var wanted = new Offsets();
        foreach (var (id, committed) in offsets)
        {
            // The source's leader epoch means nothing here, and a higher one makes Java consumers wait forever.
            if (committed.Offset >= 0 && ends.ContainsKey(id) && _partitions[id] is { Topic.IsCopying: true } partition)
                wanted[id] = new(Math.Min(committed.Offset, partition.TargetEnd), -1, committed.Metadata);
        }
        if (wanted.Count == 0 && !topics.Exists(topic => topic.CopiedOffsets.Knows(group.Id)))
            return;
        var current = await ReadTargetAsync(group, cancellation);
        foreach (var topic in ByTopic(current))
            topic.Key.CopiedOffsets.Recognize(group.Id, topic);
        foreach (var (id, offset) in current.Where(one => !movedGroups.Contains(group.Id) && ends.ContainsKey(one.Key)))
        {
            var isInSource = offsets.TryGetValue(id, out var committed) && committed.Offset >= 0;
            if (!isInSource && CopiedOf(group, id) == offset.Offset)
                Note(id, GroupFinding.DeletedInSource(group, id.Topic));
        }
        var changes = new Offsets();
        var equal = new Offsets();
        foreach (var (id, offset) in wanted)
        {
            var existing = OffsetOf(current, id);
            if (existing == offset.Offset)
                equal[id] = offset;
            else if (MayChange(group, _partitions[id], offset.Offset, existing))
                changes[id] = offset;
        }
        Remember(group, equal.Where(one => CopiedOf(group, one.Key) != one.Value.Offset).ToDictionary());
        foreach (var topic in ByTopic(changes))
            topic.Key.CopiedOffsets.Announce(group.Id, topic);
        if (changes.Count > 0)
            _commits.Add(new(group, changes, current));
    }

    private bool MayChange(ListedGroup group, LinkedPartition partition, long wanted, long? existing)
    {
        var id = partition.Id;
        // Until the logs have been compared again, a lower offset may belong to a new topic of that name.
        if (!isFinal && wanted < existing && partition.Position is null)
            return false;
        var copied = CopiedOf(group, id);
        var nowMs = state.Settings.Context.Time.SteadyMs();
        var isInUse = existing is not null
            && partition.Topic.CopiedOffsets.IsInUse(group.Id, id.Partition, existing.Value, nowMs);
        if (existing is not null && existing != copied && movedGroups.Contains(group.Id))
            Note(id, GroupFinding.HasMoved(group.Id));
        else if (LinkRules.OffsetToCommit(wanted, existing, copied) is null)
            Note(id, GroupFinding.OtherOffsets(group, id.Topic));
        else if (isInUse)
            Note(id, GroupFinding.CommitsInTarget(group.Id));
        else
            return true;
        return false;
    }

    private async ValueTask CommitAsync(Commit commit, CancellationToken cancellation)
    {
        var (group, offsets, before) = commit;
        try
        {
            // While the round read the other groups, a consumer may have committed, or a failover may have happened.
            var current = await ReadTargetAsync(group, cancellation);
            if (offsets.Keys.Any(id => OffsetOf(current, id) != OffsetOf(before, id)))
            {
                NoteAll(offsets, GroupFinding.CommitsInTarget(group.Id));
                return;
            }
            if (offsets.Keys.Any(id => !_partitions[id].Topic.IsCopying))
                return;
            var results = group.IsShareGroup
                ? await state.Target.AlterShareGroupOffsetsAsync(group.Id, offsets, cancellation)
                : await state.Target.AlterGroupOffsetsAsync(group.Id, offsets, cancellation);
            var committed = results.Where(result => result.Error == ErrorCode.None).Select(result => result.Item);
            Remember(group, committed.ToDictionary(id => id, id => offsets[id]));
            results.ThrowIfAnyFailed();
        }
        catch (KafkaException error) when (error.Code is ErrorCode.UnknownMemberId or ErrorCode.NonEmptyGroup
            or ErrorCode.RebalanceInProgress)
        {
            // The coordinator rejects the commit for a group with members, so no check can race with a joining one.
            NoteAll(offsets, GroupFinding.RejectsOffsets(group.Id));
        }
        catch (KafkaException error)
        {
            OnFailure(group, error, "Read on it in the target");
        }
    }

    private async Task<Offsets> ReadTargetAsync(ListedGroup group, CancellationToken cancellation)
    {
        var offsets = await OrEmptyAsync(group.IsShareGroup
            ? state.Target.ShareStartOffsetsAsync(group.Id, cancellation)
            : state.Target.ListGroupOffsetsAsync(group.Id, false, cancellation));
        return offsets.Where(one => one.Value.Offset >= 0 && _partitions.ContainsKey(one.Key)).ToDictionary();
    }

    private long? CopiedOf(ListedGroup group, TopicPartition id) =>
        _partitions[id].Topic.CopiedOffsets.Of(group.Id, id.Partition);

    private void PublishFindings()
    {
        var byTopic = _findings.Keys.ToLookup(one => one.Topic, one => one.Finding);
        // Only a final round has all findings, and the command that waits for the promotion shows them.
        foreach (var topic in topics.Where(topic => isFinal || topic is { Target.IsPromoting: false, IsCopying: true }))
        {
            topic.GroupFindings = [.. byTopic[topic].OrderBy(finding => finding.Remedy is null)
                .ThenBy(finding => finding.Description, StringComparer.Ordinal)
                .DistinctBy(finding => finding.Description)];
        }
    }

    private void OnFailure(ListedGroup group, KafkaException error, string need)
    {
        var denial = $"The group {group.Id} is denied. Allow {need}, or add it to "
            + $"{ClusterLinkConnector.ExcludedGroups.Name}.";
        _failures[group.Id] = error.Code == ErrorCode.GroupAuthorizationFailed ? new(error.Code, denial) : error;
    }

    private void Remember(ListedGroup group, Offsets offsets)
    {
        foreach (var topic in ByTopic(offsets))
            topic.Key.CopiedOffsets.Add(group.Id, topic);
    }

    private IEnumerable<IGrouping<LinkedTopic, (int Partition, long Offset)>> ByTopic(Offsets offsets) =>
        offsets.GroupBy(one => _partitions[one.Key].Topic, one => (one.Key.Partition, one.Value.Offset));

    private void Note(TopicPartition partition, GroupFinding finding) =>
        _findings[(_partitions[partition].Topic, finding)] = true;

    private void NoteAll(Offsets offsets, GroupFinding finding)
    {
        foreach (var id in offsets.Keys)
            Note(id, finding);
    }

    /// <summary>The offsets to commit for a group, and those that the target had when the round chose them.</summary>
    private sealed record Commit(ListedGroup Group, Offsets Changes, Offsets Before);
}

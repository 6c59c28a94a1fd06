using System.Collections.Concurrent;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Copying;

namespace Platform.Connectors.Links;

/// <summary>Copies the committed offsets of consumer groups and the start offsets of share groups.</summary>
internal sealed class GroupSync(LinkState state)
{
    private const int ConcurrentGroups = 8;

    /// <summary>A denied check appears in the source's audit log, so it is rare.</summary>
    private const int AccessCheckMs = 60_000;

    // A periodic run that has read its offsets earlier must not overwrite those of a promotion.
    private readonly SemaphoreSlim _turn = new(1);
    private long _nextAccessCheckMs = long.MinValue;

    public async Task SyncAllAsync(CancellationToken cancellation)
    {
        var topics = state.Topics.Values.Where(topic => topic.IsCopying).ToList();
        if (topics.Count > 0)
            await SyncAsync(topics, isFinal: false, cancellation);
    }

    /// <summary>A final run throws unless it has seen all groups, and warns of those that it cannot move.</summary>
    public async Task SyncAsync(List<LinkedTopic> topics, bool isFinal, CancellationToken cancellation)
    {
        if (!state.Settings.Config.Get(ClusterLinkConnector.SyncsOffsets))
            return;
        await _turn.WaitAsync(cancellation);
        try
        {
            var groups = (await ListAsync(isFinal, cancellation)).DistinctBy(group => group.Id).ToList();
            await CheckAccessAsync(topics, groups.Count, isFinal, cancellation);
            var names = groups.Select(group => group.Id).ToHashSet();
            foreach (var topic in topics)
                topic.CopiedOffsets.Trim(names);
            await SyncGroupsAsync(groups.Where(group => state.Settings.IncludesGroup(group.Id)), topics, isFinal,
                cancellation);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task CheckAccessAsync(
        List<LinkedTopic> topics, int visibleGroups, bool isFinal, CancellationToken cancellation)
    {
        var nowMs = state.Settings.Context.Time.SteadyMs();
        if (!isFinal && nowMs < _nextAccessCheckMs)
            return;
        var hidesGroups = await GroupAccess.HidesGroupsAsync(state.Source, cancellation);
        _nextAccessCheckMs = nowMs + AccessCheckMs;
        var problem = $"The link may see only {visibleGroups} of the source's groups, and does not copy the offsets of "
            + $"any others. {GroupAccess.Advice}, or set {ClusterLinkConnector.SyncsOffsets.Name}=false.";
        state.Problems["hidden groups"] = hidesGroups ? [problem] : [];
        if (!hidesGroups || !isFinal)
            return;
        if (visibleGroups == 0)
            throw new KafkaException(ErrorCode.GroupAuthorizationFailed, problem);
        foreach (var topic in topics)
            topic.Warnings["hidden groups"] = problem;
    }

    private async Task SyncGroupsAsync(
        IEnumerable<ListedGroup> groups, List<LinkedTopic> topics, bool isFinal, CancellationToken cancellation)
    {
        var partitions = topics.SelectMany(topic => topic.Partitions).Where(one => one.TargetEnd >= 0)
            .ToDictionary(one => one.Id);
        // A share group without lag has processed only the records that existed before its lag was read.
        var ends = partitions.ToDictionary(one => one.Key, one => one.Value.TargetEnd);
        var failures = new ConcurrentDictionary<string, KafkaException>();
        var limit = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentGroups, CancellationToken = cancellation };
        await Parallel.ForEachAsync(groups, limit, async (group, token) =>
        {
            var need = "Describe on it in the source";
            try
            {
                var offsets = group.IsShareGroup
                    ? await ReadSharePositionsAsync(group, partitions, ends, isFinal, token)
                    : await ReadAsync(state.Source, group, isFinal, token);
                need = "Read on it in the target";
                await SyncGroupAsync(group, offsets, partitions, isFinal, token);
            }
            catch (KafkaException error)
            {
                failures[group.Id] = error.Code != ErrorCode.GroupAuthorizationFailed ? error : new(error.Code,
                    $"The group {group.Id} is denied. Allow {need}, or add it to "
                    + $"{ClusterLinkConnector.ExcludedGroups.Name}.");
            }
        });
        if (!failures.IsEmpty)
            throw failures.MinBy(failure => failure.Key, StringComparer.Ordinal).Value;
    }

    private async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> ReadSharePositionsAsync(
        ListedGroup group, Dictionary<TopicPartition, LinkedPartition> partitions,
        Dictionary<TopicPartition, long> ends, bool isFinal, CancellationToken cancellation)
    {
        var positions = new Dictionary<TopicPartition, OffsetAndMetadata>();
        var described = await state.Source.DescribeSharePartitionsAsync(group.Id, cancellation, requiresAll: true);
        foreach (var (id, share) in described.Where(one => ends.ContainsKey(one.Key)))
        {
            // Apache Kafka stores the start offset lazily, so it can stay below records that are acknowledged.
            positions[id] = new(share.Lag == 0 ? ends[id] : share.StartOffset, -1, null);
            if (isFinal && share.Lag > 0 && share.StartOffset + share.Lag < ends[id])
                Warn(partitions[id], group, "has lag, and receives some acknowledged records again in the target.");
        }
        return positions;
    }

    private async Task<IEnumerable<ListedGroup>> ListAsync(bool isFinal, CancellationToken cancellation)
    {
        if (isFinal)
            return await new Coordinators(state.Source, _ => { }).ListGroupsAsync(cancellation);
        var available = await state.Source.ListGroupsAsync(cancellation);
        return available.Select(group => new ListedGroup(group.GroupId, group.ProtocolType == GroupDescription.Share));
    }

    private async Task SyncGroupAsync(
        ListedGroup group, IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets,
        Dictionary<TopicPartition, LinkedPartition> partitions, bool isFinal, CancellationToken cancellation)
    {
        var wanted = new Dictionary<TopicPartition, OffsetAndMetadata>();
        foreach (var (id, committed) in offsets)
        {
            // The source's leader epoch means nothing here, and a higher one makes Java consumers wait forever.
            if (committed.Offset >= 0 && partitions.TryGetValue(id, out var partition) && partition.Topic.IsCopying)
                wanted[id] = new(Math.Min(committed.Offset, partition.TargetEnd), -1, committed.Metadata);
        }
        if (wanted.Count == 0)
            return;
        var current = (await ReadAsync(state.Target, group, isStable: false, cancellation))
            .Where(one => one.Value.Offset >= 0 && partitions.ContainsKey(one.Key)).ToDictionary();
        foreach (var topic in ByTopic(current, partitions))
            topic.Key.CopiedOffsets.Recognize(group.Id, topic);
        var nowMs = state.Settings.Context.Time.SteadyMs();
        var changes = new Dictionary<TopicPartition, OffsetAndMetadata>();
        var equal = new Dictionary<TopicPartition, OffsetAndMetadata>();
        foreach (var (id, offset) in wanted)
        {
            var partition = partitions[id];
            long? existing = current.TryGetValue(id, out var found) ? found.Offset : null;
            var copied = partition.Topic.CopiedOffsets.Of(group.Id, id.Partition);
            // Until the logs have been compared again, a lower offset may belong to a new topic of that name.
            if (!isFinal && offset.Offset < existing && partition.Position is null)
                continue;
            var isInUse = existing is not null
                && partition.Topic.CopiedOffsets.IsInUse(group.Id, id.Partition, existing.Value, nowMs);
            if (!isInUse && LinkRules.OffsetToCommit(offset.Offset, existing, copied) is not null)
                changes[id] = offset;
            else if (existing == offset.Offset && copied != existing)
                equal[id] = offset;
            else if (existing != offset.Offset && isFinal)
                Warn(partition, group, "keeps the offsets that it has in the target, which differ from the source's.");
            if (isFinal && group.HasMembers)
                Warn(partition, group, "still has members in the source. Their later commits are not copied.");
        }
        Remember(group, equal, partitions);
        if (changes.Count > 0)
            await CommitAsync(group, changes, partitions, isFinal, cancellation);
    }

    private async Task CommitAsync(
        ListedGroup group, Dictionary<TopicPartition, OffsetAndMetadata> offsets,
        Dictionary<TopicPartition, LinkedPartition> partitions, bool isFinal, CancellationToken cancellation)
    {
        var hasMembers = false;
        try
        {
            var results = group.IsShareGroup
                ? await state.Target.AlterShareGroupOffsetsAsync(group.Id, offsets, cancellation)
                : await state.Target.AlterGroupOffsetsAsync(group.Id, offsets, cancellation);
            var committed = results.Where(result => result.Error == ErrorCode.None).Select(result => result.Item);
            Remember(group, committed.ToDictionary(id => id, id => offsets[id]), partitions);
            results.ThrowIfAnyFailed();
        }
        catch (KafkaException error) when (error.Code is ErrorCode.UnknownMemberId or ErrorCode.NonEmptyGroup
            or ErrorCode.RebalanceInProgress)
        {
            // The coordinator rejects the commit for a group with members, so no check can race with a joining one.
            hasMembers = true;
        }
        foreach (var id in offsets.Keys.Where(_ => hasMembers && isFinal))
            Warn(partitions[id], group, "has members in the target, so it keeps the offsets that it has there.");
    }

    private static async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> ReadAsync(
        AdminClient admin, ListedGroup group, bool isStable, CancellationToken cancellation)
    {
        try
        {
            return group.IsShareGroup
                ? await admin.ShareStartOffsetsAsync(group.Id, cancellation)
                : await admin.ListGroupOffsetsAsync(group.Id, isStable, cancellation);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.GroupIdNotFound)
        {
            return new Dictionary<TopicPartition, OffsetAndMetadata>();
        }
    }

    private static void Remember(
        ListedGroup group, Dictionary<TopicPartition, OffsetAndMetadata> offsets,
        Dictionary<TopicPartition, LinkedPartition> partitions)
    {
        foreach (var topic in ByTopic(offsets, partitions))
            topic.Key.CopiedOffsets.Add(group.Id, topic);
    }

    private static IEnumerable<IGrouping<LinkedTopic, (int Partition, long Offset)>> ByTopic(
        Dictionary<TopicPartition, OffsetAndMetadata> offsets,
        Dictionary<TopicPartition, LinkedPartition> partitions) =>
        offsets.GroupBy(one => partitions[one.Key].Topic, one => (one.Key.Partition, one.Value.Offset));

    private static void Warn(LinkedPartition partition, ListedGroup group, string predicate) =>
        partition.Topic.Warnings[$"group {group.Id} {predicate}"] = $"The group {group.Id} {predicate}";
}

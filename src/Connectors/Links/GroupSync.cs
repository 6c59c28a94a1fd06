using System.Collections.Concurrent;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Copying;

namespace Platform.Connectors.Links;

/// <summary>Copies the committed offsets of consumer groups and the start offsets of share groups.</summary>
internal sealed class GroupSync(LinkState state)
{
    private const int ConcurrentGroups = 8;

    // A periodic run that has read its offsets earlier must not overwrite those of a promotion.
    private readonly SemaphoreSlim _turn = new(1);
    private readonly ConcurrentDictionary<(string Group, TopicPartition Partition), long> _copied = new();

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
            var partitions = topics.SelectMany(topic => topic.Partitions).Where(one => one.TargetEnd >= 0)
                .ToDictionary(one => one.Id);
            var groups = (await ListAsync(isFinal, cancellation))
                .Where(group => state.Settings.IncludesGroup(group.Id));
            KafkaException? failure = null;
            var limit = new ParallelOptions
            {
                MaxDegreeOfParallelism = ConcurrentGroups,
                CancellationToken = cancellation,
            };
            await Parallel.ForEachAsync(groups, limit, async (group, token) =>
            {
                try
                {
                    await SyncGroupAsync(group, partitions, isFinal, token);
                }
                catch (KafkaException error)
                {
                    failure = error;
                }
            });
            if (failure is not null)
                throw failure;
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<IEnumerable<ListedGroup>> ListAsync(bool isFinal, CancellationToken cancellation)
    {
        if (isFinal)
            return await new Coordinators(state.Source, _ => { }).ListGroupsAsync(cancellation);
        var available = await state.Source.ListGroupsAsync(cancellation);
        return available.Select(group => new ListedGroup(group.GroupId, group.ProtocolType == GroupDescription.Share));
    }

    private async Task SyncGroupAsync(
        ListedGroup group, Dictionary<TopicPartition, LinkedPartition> partitions, bool isFinal,
        CancellationToken cancellation)
    {
        var wanted = new Dictionary<TopicPartition, OffsetAndMetadata>();
        foreach (var (id, committed) in await ReadAsync(state.Source, group, isFinal, cancellation))
        {
            // The source's leader epoch means nothing here, and a higher one makes Java consumers wait forever.
            if (committed.Offset >= 0 && partitions.TryGetValue(id, out var partition) && partition.Topic.IsCopying)
                wanted[id] = new(Math.Min(committed.Offset, partition.TargetEnd), -1, committed.Metadata);
        }
        if (wanted.Count == 0 || (!isFinal && wanted.All(one => CopiedOffset(group, one.Key) == one.Value.Offset)))
            return;
        var current = await ReadAsync(state.Target, group, isStable: false, cancellation);
        var changes = new Dictionary<TopicPartition, OffsetAndMetadata>();
        foreach (var (id, offset) in wanted)
        {
            long? existing = current.TryGetValue(id, out var found) && found.Offset >= 0 ? found.Offset : null;
            if (LinkRules.OffsetToCommit(offset.Offset, existing, CopiedOffset(group, id)) is not null)
                changes[id] = offset;
            else if (existing == offset.Offset)
                _copied[(group.Id, id)] = offset.Offset;
            else if (isFinal)
                Warn(partitions[id], group,
                    "keeps the offsets that it has in the target, which differ from the source's.");
            if (isFinal && group.HasMembers)
                Warn(partitions[id], group, "still has members in the source. Their later commits are not copied.");
        }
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
            foreach (var result in results.Where(result => result.Error == ErrorCode.None))
                _copied[(group.Id, result.Item)] = offsets[result.Item].Offset;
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

    private long? CopiedOffset(ListedGroup group, TopicPartition partition) =>
        _copied.TryGetValue((group.Id, partition), out var offset) ? offset : null;

    private static void Warn(LinkedPartition partition, ListedGroup group, string predicate) =>
        partition.Topic.Warnings[$"group {group.Id} {predicate}"] = $"The group {group.Id} {predicate}";
}

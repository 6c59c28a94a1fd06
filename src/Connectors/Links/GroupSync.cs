using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>Copies the committed offsets of consumer groups and the start offsets of share groups.</summary>
internal sealed class GroupSync(LinkState state, LinkReporter reporter, ServiceSync services)
{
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

    /// <summary>A final run throws unless it has seen all groups, so that its findings are complete.</summary>
    public async Task SyncAsync(List<LinkedTopic> topics, bool isFinal, CancellationToken cancellation)
    {
        if (!state.Settings.Config.Get(ClusterLinkConnector.SyncsOffsets))
            return;
        await _turn.WaitAsync(cancellation);
        try
        {
            var groups = await ListAsync(state.Source, isFinal, cancellation);
            var hidden = await CheckAccessAsync(groups.Count, isFinal, cancellation);
            var names = groups.Select(group => group.Id).ToHashSet();
            foreach (var topic in topics)
                topic.CopiedOffsets.Trim(names);
            var targets = await ListAsync(state.Target, isFinal, cancellation);
            // A group that was deleted in the source still has its copied offsets.
            var deleted = targets.Where(
                group => !names.Contains(group.Id) && topics.Exists(topic => topic.CopiedOffsets.Knows(group.Id)))
                .ToList();
            await DeleteGroupsOfQueriesAsync(deleted, cancellation);
            var included = groups.Concat(deleted).Where(group => state.Settings.IncludesGroup(group.Id));
            var moved = targets.Where(group => group.HasMembers).Select(group => group.Id).ToHashSet();
            await new GroupRound(state, topics, moved, isFinal).RunAsync(included, reporter, services, cancellation);
            if (hidden is not null)
                topics.ForEach(topic => topic.GroupFindings = [hidden, .. topic.GroupFindings]);
        }
        finally
        {
            _turn.Release();
        }
    }

    // TERMINATE and REBUILD delete the group of a query, and its copy would then block a promotion.
    private async Task DeleteGroupsOfQueriesAsync(List<ListedGroup> deleted, CancellationToken cancellation)
    {
        var ofQueries = deleted.Select(group => group.Id).Where(state.SourceTopics.BelongsToQuery).ToList();
        if (ofQueries.Count == 0)
            return;
        foreach (var result in await state.Target.DeleteGroupsAsync(ofQueries, cancellation))
            deleted.RemoveAll(group => group.Id == result.Item && result.Error == ErrorCode.None);
    }

    /// <summary>Returns a finding if a final round may miss groups of the source.</summary>
    private async Task<GroupFinding?> CheckAccessAsync(int visibleGroups, bool isFinal, CancellationToken cancellation)
    {
        var nowMs = state.Settings.Context.Time.SteadyMs();
        if (!isFinal && nowMs < _nextAccessCheckMs)
            return null;
        var hidesGroups = await GroupAccess.HidesGroupsAsync(state.Source, cancellation);
        _nextAccessCheckMs = nowMs + AccessCheckMs;
        var problem = GroupAccess.HiddenGroups(visibleGroups);
        state.Problems["hidden groups"] = hidesGroups ? [problem] : [];
        if (!hidesGroups || !isFinal)
            return null;
        if (visibleGroups == 0)
            throw new KafkaException(ErrorCode.GroupAuthorizationFailed, problem.Description);
        return GroupFinding.HiddenGroups(visibleGroups);
    }

    private static async Task<List<ListedGroup>> ListAsync(
        AdminClient cluster, bool isFinal, CancellationToken cancellation)
    {
        var groups = isFinal
            ? await new Coordinators(cluster, _ => { }).ListGroupsAsync(cancellation)
            : (await cluster.ListGroupsAsync(cancellation)).Select(
                group => ListedGroup.Of(group.GroupId, group.ProtocolType, group.State));
        return [.. groups.DistinctBy(group => group.Id)];
    }
}

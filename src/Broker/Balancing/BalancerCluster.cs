using Platform.Client.Admin;
using Platform.Client.Balancing;
using Platform.Operations.Balancing;
using ConfigResource = Platform.Client.Admin.ConfigResource;

namespace Platform.Broker.Balancing;

/// <summary>The cluster for the balancer's runner, without the reassignments and throttles of operators.</summary>
/// <param name="admin">A client with the broker's principal.</param>
/// <param name="latestImage">Returns the committed metadata, or throws if the balancer must not continue.</param>
/// <param name="time">The clock.</param>
internal sealed class BalancerCluster(
    AdminClient admin, Func<CancellationToken, Task<MetadataImage>> latestImage, TimeProvider time) : IRebalanceCluster
{
    /// <summary>Disks fill while a plan runs, so the rest of an old plan is planned again.</summary>
    private const long MaxPlanAgeMs = 5 * 60_000;

    private static readonly string[] ReplicaLists =
        [AdminRebalanceCluster.LeaderReplicas, AdminRebalanceCluster.FollowerReplicas];

    private readonly AdminRebalanceCluster _cluster = new(admin, time);
    private long _planStartedMs;

    /// <summary>The requests that the running plan fulfills; null for a plan of the balancer's own.</summary>
    public BalancerRequests? Requests { get; set; }

    public async Task<IReadOnlyList<ItemResult<TopicPartition>>> BeginAsync(
        IReadOnlyList<PlannedMove> moves, CancellationToken cancellation)
    {
        var image = await latestImage(cancellation);
        var isFresh = time.SteadyMs() - _planStartedMs < MaxPlanAgeMs;
        var valid = moves.Where(move => isFresh && IsUnchanged(image, move)).ToList();
        var results = valid.Count > 0 ? await _cluster.BeginAsync(valid, cancellation) : [];
        // A reassignment is requested once. It must not start again after a rejection, or after an operator cancels it.
        var begun = valid.Select(move => BalancerRequests.ReassignmentOf(move.Partition, move.To));
        if (Requests?.Reassignments.Select(request => request.Entry).Intersect(begun).ToList() is [_, ..] entries)
            await BalancerRequests.AlterAsync(admin, AlterConfigOperation.Subtract, entries, cancellation);
        var outdated = moves.Except(valid).Select(move =>
            new ItemResult<TopicPartition>(move.Partition, ErrorCode.InvalidReplicaAssignment, "the plan is outdated"));
        return [.. results, .. outdated];
    }

    public async Task<IReadOnlyList<PartitionReassignment>> UnderWayAsync(CancellationToken cancellation) =>
    [
        .. from owned in OwnedReassignment.InProgressIn(await latestImage(cancellation))
           select new PartitionReassignment(
               owned.Partition, owned.State.Replicas, owned.State.AddingReplicas, owned.State.RemovingReplicas),
    ];

    public Task ElectPreferredAsync(IReadOnlyList<TopicPartition> partitions, CancellationToken cancellation) =>
        _cluster.ElectPreferredAsync(partitions, cancellation);

    public Task<ClusterHealth> HealthAsync(CancellationToken cancellation) => _cluster.HealthAsync(cancellation);

    public async Task ThrottleAsync(
        IReadOnlyList<PlannedMove> moves, long bytesPerSecond, CancellationToken cancellation)
    {
        var image = await latestImage(cancellation);
        List<AlterConfig> state = [AlterConfig.Set(BrokerConfigs.BalancerCurrentRate.Name, $"{bytesPerSecond}")];
        if (moves.Count > 0)
        {
            _planStartedMs = time.SteadyMs();
            var plan = OwnedReassignment.ConfigValueOf(moves, isRequested: Requests is not null, image);
            state.Add(AlterConfig.Set(BrokerConfigs.BalancerCurrentReassignments.Name, plan));
        }
        var changes = new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.BrokerDefaults] = state,
        };
        foreach (var (topic, lists) in AdminRebalanceCluster.ThrottledReplicasOf(moves))
        {
            var incomplete = lists.Where(list => EntriesOf(image, topic, list.Name) is not ["*"]);
            changes[ConfigResource.Topic(topic)] = [.. incomplete];
        }
        await AlterAsync(changes, cancellation);
    }

    /// <summary>Removes the stored plan and its throttle, except for the reassignments in progress.</summary>
    public async Task UnthrottleAsync(CancellationToken cancellation)
    {
        var image = await latestImage(cancellation);
        var planName = BrokerConfigs.BalancerCurrentReassignments.Name;
        var remaining = OwnedReassignment.ConfigValueOf([], isRequested: false, image);
        var changes = new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.BrokerDefaults] = remaining.Length > 0
                ? [AlterConfig.Set(planName, remaining)]
                : [AlterConfig.Delete(BrokerConfigs.BalancerCurrentRate.Name), AlterConfig.Delete(planName)],
        };
        // An operator who has taken over a partition may have throttled it too.
        var finished = OwnedReassignment.AllIn(image).Where(owned => !owned.State.IsReassigning);
        foreach (var topic in finished.GroupBy(owned => owned.Partition.Topic, owned => $"{owned.Partition.Partition}"))
            changes[ConfigResource.Topic(topic.Key)] = [.. WithoutPartitions(image, topic.Key, [.. topic])];
        await AlterAsync(changes, cancellation);
    }

    /// <summary>Cancels reassignments of the balancer, and returns how many.</summary>
    public async Task<int> CancelAsync(Func<OwnedReassignment, bool> isUnwanted, CancellationToken cancellation)
    {
        var unwanted = OwnedReassignment.AllIn(await latestImage(cancellation))
            .Where(owned => owned.IsInProgress && isUnwanted(owned))
            .ToDictionary(owned => owned.Partition, IReadOnlyList<int>? (_) => null);
        if (unwanted.Count == 0)
            return 0;
        var results = await admin.AlterPartitionReassignmentsAsync(unwanted, cancellation);
        return results.Count(result => result.Error == ErrorCode.None);
    }

    private static bool IsUnchanged(MetadataImage image, PlannedMove move) =>
        image.Topics.Find(move.Partition) is { IsReassigning: false, HasLeader: true } state
        && state.Replicas.SequenceEqual(move.From);

    private static IEnumerable<AlterConfig> WithoutPartitions(
        MetadataImage image, string topic, HashSet<string> partitions)
    {
        foreach (var list in ReplicaLists)
        {
            var entries = EntriesOf(image, topic, list);
            var owned = entries.Where(entry => partitions.Contains(entry.Split(':')[0])).ToList();
            if (owned.Count == 0)
                continue;
            yield return owned.Count == entries.Length
                ? AlterConfig.Delete(list)
                : new AlterConfig(list, AlterConfigOperation.Subtract, string.Join(',', owned));
        }
    }

    private static string[] EntriesOf(MetadataImage image, string topic, string list) => image.Configurations
        .OfTopic(topic).GetValueOrDefault(list, "")
        .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private async Task AlterAsync(
        Dictionary<ConfigResource, IReadOnlyList<AlterConfig>> changes, CancellationToken cancellation)
    {
        var results = await admin.IncrementalAlterConfigsAsync(changes, cancellation: cancellation);
        // A topic can be deleted at any time.
        results.Where(result => result.Error != ErrorCode.UnknownTopicOrPartition).ToList().ThrowIfAnyFailed();
    }
}

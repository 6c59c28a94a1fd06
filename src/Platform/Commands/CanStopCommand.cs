using System.Globalization;
using Platform.Client;
using Platform.Client.Metadata;
using Platform.Cluster.Configuration;
using Platform.Cluster.Replication;

namespace Platform.Commands;

/// <summary>`platform brokers can-stop`: the check before each step of a rolling restart.</summary>
internal static class CanStopCommand
{
    private static readonly Argument<int> Id = new("id") { Description = "Node id of the broker or controller." };

    private static readonly Option<bool> IgnoreLowReplication = new("--ignore-low-replication")
    {
        Description = "Skip partitions whose replication factor does not exceed min.insync.replicas. They are unavailable during any restart.",
    };

    /// <summary>The command.</summary>
    public static Command Create() => ClientCommand.ForAdmin("can-stop",
        "Check that stopping a node leaves every partition at min.insync.replicas and the quorum with a majority. Exits with 1 if not.",
        RunAsync, Id, IgnoreLowReplication);

    private static async Task RunAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var id = parsed.GetValue(Id);
        var topics = await admin.ListTopicsAsync(includeInternal: true, cancellation);
        var quorum = await admin.DescribeQuorumAsync(cancellation);
        var hosted = topics.Where(topic => topic.Partitions.Any(partition => partition.Replicas.Contains(id))).ToList();
        var brokers = (await admin.DescribeClusterAsync(cancellation)).Brokers;
        var isKnown = hosted.Count > 0 || brokers.Any(broker => broker.Id == id) || quorum.Voters.Concat(quorum.Observers).Any(node => node.Id == id);
        if (!isKnown)
            throw new CommandException($"the cluster has no node {id}; 'platform brokers list' and 'platform quorum describe' show the nodes");

        var minIsr = await MinInSyncReplicasAsync(admin, hosted, cancellation);
        var partitions =
            from topic in hosted
            from partition in topic.Partitions
            orderby topic.Name, partition.Index
            select new PartitionIsr(topic.Name, partition.Index, partition.Replicas, partition.InSyncReplicas, minIsr[topic.Name]);
        if (parsed.GetValue(IgnoreLowReplication))
            partitions = partitions.Where(partition => !HasLowReplication(partition));
        var check = StopCheck.Of(id, partitions, QuorumHealth.Of([.. quorum.Voters.Select(voter => (voter.Id, voter.LastCaughtUpMs))]));
        if (check.CanStop)
        {
            output.Done($"node {id} can stop", check);
            return;
        }
        if (output.IsJson)
            Output.Json(check);
        throw new UnfinishedException($"node {id} cannot stop: {string.Join("; ", Reasons(check))}");
    }

    private static async Task<Dictionary<string, int>> MinInSyncReplicasAsync(
        AdminClient admin, IEnumerable<TopicMetadata> topics, CancellationToken cancellation)
    {
        var byTopic = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var configs in await admin.DescribeConfigsAsync(topics.Select(topic => ConfigResource.Topic(topic.Name)), cancellation: cancellation))
        {
            if (configs.Error != ErrorCode.None)
                throw new KafkaException(configs.Error, $"cannot read the configs of topic {configs.Resource.Name}: {configs.Error.Describe()}");
            var entry = configs.Entries.First(entry => entry.Name == TopicConfigs.MinInSyncReplicas.Name);
            byTopic[configs.Resource.Name] = int.Parse(entry.Value!, CultureInfo.InvariantCulture);
        }
        return byTopic;
    }

    private static bool HasLowReplication(PartitionIsr partition) => partition.Replicas.Count <= partition.MinInSyncReplicas;

    private static IEnumerable<string> Reasons(StopCheck check)
    {
        if (check.Partitions.Count > 0)
        {
            var names = PartitionNames.InWords([.. check.Partitions.Select(partition => new TopicPartition(partition.Topic, partition.Partition))]);
            yield return $"{Output.Count(check.Partitions.Count, "partition")} would be below min.insync.replicas ({names})";
        }
        if (check.Quorum is { } quorum)
        {
            yield return $"the controller quorum would lose its majority (voters: {string.Join(", ", quorum.Voters)}; "
                + $"caught up: {string.Join(", ", quorum.CaughtUp)})";
        }
        if (check.Partitions.FirstOrDefault(HasLowReplication) is { } low)
        {
            yield return $"waiting does not help for topic {low.Topic}, because its replication factor does not exceed min.insync.replicas. "
                + $"Add a replica, or accept the downtime with {IgnoreLowReplication.Name}";
        }
    }
}

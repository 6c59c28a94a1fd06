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
        var (check, _) = await NodeChecks.CanStopAsync(admin, id, parsed.GetValue(IgnoreLowReplication), cancellation);
        if (check.CanStop)
        {
            output.Done($"node {id} can stop", check);
            return;
        }
        if (output.IsJson)
            Output.Json(check);
        throw new UnfinishedException($"node {id} cannot stop: {string.Join("; ", Reasons(check))}");
    }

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
        if (check.Partitions.FirstOrDefault(NodeChecks.HasLowReplication) is { } low)
        {
            yield return $"waiting does not help for topic {low.Topic}, because its replication factor does not exceed min.insync.replicas. "
                + $"Add a replica, or accept the downtime with {IgnoreLowReplication.Name}";
        }
    }
}

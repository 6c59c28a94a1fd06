using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client.Admin;
using Platform.Operations.Admin;

namespace Platform.Api.RestProxy.V3.Admin;

/// <summary>Whether a node can be stopped, or removed, now.</summary>
/// <param name="CanStop">True if every partition keeps min.insync.replicas, and the quorum its majority.</param>
/// <param name="PartitionsBelowMinIsr">The partitions that would reject writes with acks=all.</param>
/// <param name="BreaksQuorum">True if the controller quorum would lose its majority.</param>
/// <param name="ReplicasCount">The replicas that the node hosts. It can be removed when this is 0.</param>
internal sealed record KafkaStopCheck(
    bool CanStop, IReadOnlyList<KafkaPartitionName> PartitionsBelowMinIsr, bool BreaksQuorum, int ReplicasCount);

/// <summary>A replica in a log directory. A future replica is being moved into that directory.</summary>
internal sealed record KafkaLogDirReplica(
    string TopicName, int PartitionId, long SizeBytes, long OffsetLag, bool IsFuture);

/// <summary>A log directory of a broker. Its sizes are null if the broker does not report them.</summary>
internal sealed record KafkaLogDir(
    string Path, bool IsOnline, bool IsCordoned, long? TotalBytes, long? UsableBytes,
    IReadOnlyList<KafkaLogDirReplica> Replicas);

/// <summary>Replicas of a broker, and the path of their new log directory, as listed in its log.dirs.</summary>
internal sealed record MoveReplicasRequest(string Path, IReadOnlyList<KafkaPartitionName> Partitions);

/// <summary>A voter or observer of the controller quorum. A value is null until the node has fetched.</summary>
internal sealed record KafkaQuorumReplica(
    int NodeId, string DirectoryId, long? LogEndOffset, long? LastFetchMs, long? LastCaughtUpMs);

/// <summary>The controller quorum, as its leader reports it.</summary>
internal sealed record KafkaQuorum(
    int LeaderId, int LeaderEpoch, long HighWatermark, IReadOnlyList<KafkaQuorumReplica> Voters,
    IReadOnlyList<KafkaQuorumReplica> Observers);

internal static class NodeEndpoints
{
    public static void MapNodes(this RouteGroupBuilder admin)
    {
        var broker = admin.MapGroup("/{clusterId}/brokers").WithTags("Broker (v3)");
        broker.MapGet("/{brokerId:int}/stop-check", CheckAsync).WithName("getKafkaBrokerStopCheck")
            .WithSummary("Check whether a broker or controller can be stopped, or removed");
        broker.MapGet("/{brokerId:int}/log-dirs", ListLogDirsAsync).WithName("listKafkaLogDirs")
            .WithSummary("List the log directories of a broker with their replicas");
        broker.MapPost("/{brokerId:int}/log-dirs:move", MoveReplicasAsync).WithName("moveKafkaLogDirReplicas")
            .Takes<MoveReplicasRequest>().WithSummary("Start to move replicas to another log directory of the broker");
        broker.MapPost("/{brokerId:int}:unregister", UnregisterAsync).WithName("unregisterKafkaBroker")
            .WithSummary("Unregister a stopped broker that was removed permanently");
        admin.MapGet("/{clusterId}/quorum", GetQuorumAsync).WithTags("Cluster (v3)").WithName("getKafkaQuorum")
            .WithSummary("Get the leader, voters and observers of the controller quorum");
    }

    private static async Task<V3Answer<KafkaStopCheck>> CheckAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, int brokerId, bool? ignore_low_replication)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var (check, replicas) = await NodeChecks.CanStopAsync(
            gateway.Admin, brokerId, ignore_low_replication == true, context.RequestAborted);
        var partitions = check.Partitions.Select(static one => new KafkaPartitionName(one.Topic, one.Partition));
        return new(new KafkaStopCheck(check.CanStop, [.. partitions], check.Quorum is not null, replicas));
    }

    private static async Task<V3Answer<ResourceList<KafkaLogDir>>> ListLogDirsAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, int brokerId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        await AdminAccess.RequireDescribeAsync(context);
        await NodeChecks.RequireRunningAsync(gateway.Admin, brokerId, context.RequestAborted);
        var directories = await gateway.Admin.DescribeLogDirsAsync(brokerId, context.RequestAborted);
        var self = links.Url("brokers", brokerId, "log-dirs");
        return new(links.List("KafkaLogDirList", self, directories.Select(Describe), one => new(one.Path)));
    }

    private static async Task<NoContentAnswer> MoveReplicasAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, int brokerId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadAsync<MoveReplicasRequest>(context);
        var partitions = request.Partitions.Select(static one => new TopicPartition(one.TopicName, one.PartitionId));
        await LogDirMove.StartAsync(gateway.Admin, brokerId, [.. partitions], request.Path, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static async Task<NoContentAnswer> UnregisterAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, int brokerId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        await AdminAccess.RequireDescribeAsync(context);
        await NodeChecks.UnregisterBrokerAsync(gateway.Admin, brokerId, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static async Task<V3Answer<KafkaQuorum>> GetQuorumAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var quorum = await gateway.Admin.DescribeQuorumAsync(context.RequestAborted);
        return new(new KafkaQuorum(quorum.LeaderId, quorum.LeaderEpoch, quorum.HighWatermark,
            [.. quorum.Voters.Select(Describe)], [.. quorum.Observers.Select(Describe)]));
    }

    private static KafkaLogDir Describe(LogDirDescription directory)
    {
        var replicas = directory.Replicas.OrderBy(static one => one.Partition).Select(static one =>
            new KafkaLogDirReplica(
                one.Partition.Topic, one.Partition.Partition, one.SizeInBytes, one.OffsetLag, one.IsFuture));
        return new(directory.Path, directory.Error == ErrorCode.None, directory.IsCordoned,
            IfKnown(directory.TotalBytes), IfKnown(directory.UsableBytes), [.. replicas]);
    }

    private static KafkaQuorumReplica Describe(QuorumReplica replica) => new(
        replica.Id, replica.DirectoryId.ToString(), IfKnown(replica.LogEndOffset), IfKnown(replica.LastFetchMs),
        IfKnown(replica.LastCaughtUpMs));

    private static long? IfKnown(long value) => value < 0 ? null : value;
}

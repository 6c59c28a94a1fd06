using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>Checks and makes new partitions.</summary>
internal static class NewPartition
{
    /// <summary>The record of a new partition on brokers that <see cref="CheckAssignment"/> or the
    /// placer allowed.</summary>
    public static PartitionRecord Record(
        ControllerContext controller, Uuid topicId, int number, IReadOnlyList<int> replicas)
    {
        var cluster = controller.Image.Cluster;
        var isr = replicas.Where(cluster.IsActive).ToList();
        return new PartitionRecord
        {
            TopicId = topicId,
            PartitionId = number,
            Replicas = [.. replicas],
            Directories = [.. replicas.Select(replica => DirectoryOf(cluster, replica))],
            Isr = isr,
            Leader = isr.MinBy(replica =>
                ImpairedReplicas.IsImpaired(controller, replica, DirectoryOf(cluster, replica))),
            LeaderEpoch = 0,
            PartitionEpoch = 0,
        };
    }

    /// <summary>Brokers on which the controller may place replicas by itself (KIP-1066).</summary>
    public static IEnumerable<BrokerRegistration> Candidates(ClusterImage cluster) =>
        cluster.Brokers.Values.Where(broker => broker.TakesNewReplicas);

    /// <summary>Null when partitions can be placed so.</summary>
    public static ApiError? CheckPlacement(ClusterImage cluster, int replicationFactor)
    {
        if (!Candidates(cluster).Any(broker => broker.IsActive))
            return new ApiError(ErrorCode.InvalidReplicationFactor, cluster.Brokers.Values.Any(broker => broker.IsActive)
                ? "every active broker is cordoned (cordoned.log.dirs); undrain a broker, or start another"
                : "no broker is active; start one and retry");
        var brokers = Candidates(cluster).Count();
        var cordoned = cluster.Brokers.Count - brokers;
        return replicationFactor <= brokers ? null : new ApiError(ErrorCode.InvalidReplicationFactor,
            $"Unable to replicate the partition {replicationFactor} time(s): The target replication factor of {replicationFactor} "
            + $"cannot be reached because only {brokers} broker(s) are registered"
            + (cordoned > 0 ? $", besides {cordoned} whose log directories are cordoned" : "")
            + "; start more brokers, or use a lower replication factor");
    }

    /// <summary>Null when an assignment by hand is possible.</summary>
    public static ApiError? CheckAssignment(
        ClusterImage cluster, int number, IReadOnlyList<int> replicas, int replicationFactor)
    {
        var problem = AssignmentProblem(cluster, replicas, replicationFactor);
        return problem is null ? null
            : new ApiError(ErrorCode.InvalidReplicaAssignment, $"{problem} (partition {number})");
    }

    private static string? AssignmentProblem(ClusterImage cluster, IReadOnlyList<int> replicas, int replicationFactor)
    {
        if (replicas.Count == 0)
            return "The manual partition assignment includes an empty replica list.";
        foreach (var (broker, times) in replicas.CountBy(replica => replica).Where(replica => replica.Value > 1))
            return $"The manual partition assignment includes the broker {broker} more than once.";
        foreach (var replica in replicas.Where(replica => cluster.Broker(replica) is null))
            return $"The manual partition assignment includes broker {replica}, but no such broker is registered.";
        if (replicas.Count != replicationFactor)
            return $"The manual partition assignment includes a partition with {replicas.Count} replica(s), but this is not "
                + $"consistent with previous partitions, which have {replicationFactor} replica(s).";
        return replicas.Any(cluster.IsActive) ? null
            : "All brokers specified in the manual partition assignment are fenced or in controlled shutdown.";
    }

    /// <summary>Where a new replica goes, as far as a controller can tell.</summary>
    public static Uuid DirectoryOf(ClusterImage cluster, int brokerId) =>
        cluster.Broker(brokerId)?.DefaultDirectory ?? DirectoryId.Unassigned;

    /// <summary>May the client create or delete that many partitions now (KIP-599)?</summary>
    public static ApiError? CheckQuota(ControllerContext controller, int partitions) =>
        controller.Mutations.TryTake(partitions) ? null : new ApiError(ErrorCode.ThrottlingQuotaExceeded,
            $"the controller_mutation_rate quota is exceeded; retry in {controller.Mutations.ThrottleMs} ms");
}

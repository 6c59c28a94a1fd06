using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>
/// Moves leaderships from stalled log directories to healthy in-sync replicas, and back after the recovery (ADR 35). Every
/// heartbeat repeats the state of the directories, so a new controller needs nothing from its predecessor.
/// Brokers report a full directory as stalled, because the same rules apply.
/// </summary>
internal static class StalledDirectories
{
    /// <summary>Returns the partition changes that follow from a heartbeat. The next heartbeat continues a long list.</summary>
    public static List<IMetadataRecord> Handle(ControllerContext controller, BrokerHeartbeatRequest request)
    {
        if (request is { StalledLogDirs: [], ReclaimedPartitions: [] } || !controller.Image.Cluster.IsActive(request.BrokerId))
            return [];
        var changes = HandOver(controller, request).Concat(Reclaim(controller, request))
            .DistinctBy(static change => (change.TopicId, change.PartitionId))
            .Take(ControllerLimits.MaxRecordsPerUserOperation)
            .ToList();
        if (changes.Exists(change => change.Leader >= 0 && change.Leader != request.BrokerId))
            controller.Heartbeats.OnHandover(request.BrokerId, controller.NextOffset);
        else if (controller.Heartbeats.HandoverOffsetOf(request.BrokerId) < 0 && WasHandedOver(controller, request))
            controller.Heartbeats.OnHandover(request.BrokerId, controller.Image.Offset);
        return [.. changes];
    }

    private static bool IsStalled(
        ControllerContext controller, BrokerHeartbeatRequest request, PartitionRegistration partition) =>
        ImpairedReplicas.IsIn(request.StalledLogDirs, controller, request.BrokerId,
            partition.DirectoryOf(request.BrokerId));

    // The previous controller may have failed before its response reached the broker.
    private static bool WasHandedOver(ControllerContext controller, BrokerHeartbeatRequest request) =>
        controller.Image.Topics.AllPartitions().Select(static one => one.Registration).Any(partition =>
            partition.HasLeader && partition.Replicas.Contains(request.BrokerId) && !partition.Isr.Contains(request.BrokerId)
            && IsStalled(controller, request, partition));

    private static bool IsHealthy(ControllerContext controller, PartitionRegistration partition, int brokerId) =>
        controller.Image.Cluster.IsActive(brokerId)
        && controller.Image.Cluster.HasOnlineDirectory(partition, brokerId)
        && controller.Heartbeats.HasSession(brokerId, controller.NowMs)
        && !ImpairedReplicas.IsImpaired(controller, partition, brokerId);

    private static IEnumerable<PartitionChangeRecord> HandOver(ControllerContext controller, BrokerHeartbeatRequest request)
    {
        if (request.StalledLogDirs.Count == 0)
            yield break;
        var stalled = request.BrokerId;
        foreach (var (id, partition) in controller.Image.Topics.AllPartitions())
        {
            if (!partition.Isr.Contains(stalled) || !IsStalled(controller, request, partition))
                continue;
            var healthy = partition.Isr.Where(replica => replica != stalled && IsHealthy(controller, partition, replica)).ToList();
            if (healthy.Count == 0)
                continue;
            var builder = PartitionChangeBuilder.For(
                controller, id, partition, replica => healthy.Contains(replica) || (replica == partition.Leader && replica != stalled));
            // Below min.insync.replicas, producers would wait for the replica to rejoin, and not only for its disk.
            if (healthy.Count >= controller.MinInSyncReplicas(id.Topic))
                builder.TargetIsr = [.. partition.Isr.Where(replica => replica != stalled)];
            // A reassignment that this change completes may remove every healthy replica.
            if (builder.Build() is { Leader: not PartitionRegistration.NoLeader } change)
                yield return change;
        }
    }

    private static IEnumerable<PartitionChangeRecord> Reclaim(ControllerContext controller, BrokerHeartbeatRequest request)
    {
        var recovered = request.BrokerId;
        foreach (var reclaimed in request.ReclaimedPartitions)
        {
            var topic = controller.Image.Topics.Find(reclaimed.TopicId);
            if (topic?.Partition(reclaimed.PartitionIndex) is not { } partition)
                continue;
            if (!partition.Isr.Contains(recovered) || !IsHealthy(controller, partition, recovered))
                continue;
            var id = new TopicIdPartition(topic.Id, new TopicPartition(topic.Name, reclaimed.PartitionIndex));
            var change = PartitionChangeBuilder.For(controller, id, partition, replica => replica == recovered).Build();
            if (change?.Leader == recovered)
                yield return change;
        }
    }
}

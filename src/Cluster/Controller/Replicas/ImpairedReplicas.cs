using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>
/// A replica is impaired while its log directory is degraded or its broker lags in applying metadata. The controller
/// elects it only if there is no other candidate.
/// </summary>
internal static class ImpairedReplicas
{
    public static bool IsImpaired(ControllerContext controller, PartitionRegistration partition, int brokerId) =>
        IsImpaired(controller, brokerId, partition.DirectoryOf(brokerId));

    public static bool IsImpaired(ControllerContext controller, int brokerId, Uuid directory) =>
        controller.Heartbeats.LagsInMetadata(brokerId)
        || IsIn(controller.Heartbeats.DegradedLogDirsOf(brokerId), controller, brokerId, directory);

    /// <summary>True if a replica's log directory is unresponsive, stalled, recovering or full.</summary>
    public static bool IsDegraded(ControllerContext controller, PartitionRegistration partition, int brokerId) =>
        IsIn(controller.Heartbeats.DegradedLogDirsOf(brokerId), controller, brokerId, partition.DirectoryOf(brokerId));

    /// <summary>A replica without a directory counts as listed, because its creation may be stuck in one of them.</summary>
    public static bool IsIn(IReadOnlyList<Uuid> directories, ControllerContext controller, int brokerId, Uuid directory)
    {
        if (directories.Count == 0)
            return false;
        if (directory == DirectoryId.Unassigned || directories.Contains(directory))
            return true;
        return controller.Image.Cluster.Broker(brokerId) is { LogDirs.Count: > 0 } broker
            && broker.LogDirs.All(directories.Contains);
    }

    /// <summary>Completes the reassignments that have waited until a broker can lead.</summary>
    public static IEnumerable<PartitionChangeRecord> CompleteReassignments(ControllerContext controller, int brokerId)
    {
        if (!controller.Heartbeats.MayHaveRecovered(brokerId))
            yield break;
        var isDone = true;
        foreach (var (id, partition) in controller.Image.Topics.AllPartitions())
        {
            if (!partition.IsReassigning || !partition.Isr.Contains(brokerId))
                continue;
            var builder = PartitionChangeBuilder.For(controller, id, partition, controller.Image.Cluster.IsActive);
            if (builder.Build() is not { Replicas: not null } change)
                continue;
            isDone = false;
            yield return change;
        }
        if (isDone)
            controller.Heartbeats.OnRecoveryHandled(brokerId);
    }
}

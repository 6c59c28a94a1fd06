using Platform.Broker.Replication;
using Platform.Storage;
using Platform.Storage.Directories;
using Platform.Storage.Manager;

namespace Platform.Broker.Lifecycle;

/// <summary>In which directory of this broker a replica is to be, as the metadata says, and is (KIP-858).</summary>
internal sealed class ReplicaDirectories(
    int brokerId, LogManager logs, KnownDirectories known, AssignmentsManager assignments, ReplicaAlterLogDirsManager moves)
{
    private readonly Lock _knownLock = new();

    /// <summary>The directory of a partition's log. Without a log, work needs no disk, and gets a responsive one.</summary>
    public LogDirectory Locate(TopicPartition partition) => logs.Get(partition)?.LogDirectory
        ?? logs.Directories.MinBy(static directory => directory.Activity is { IsUnresponsive: true })!;

    /// <summary>The directory that has or will get a replica's log. Call <see cref="CancelPlacement"/> afterwards.</summary>
    public LogDirectory Place(TopicIdPartition id, TopicImage topic, PartitionRegistration registration)
    {
        if (logs.Get(id.TopicPartition) is { } log)
            return log.LogDirectory;
        if (logs.Retained.Find(topic.AllIds, id.Partition) is { } retained)
            return retained.Directory;
        try
        {
            var assigned = registration.DirectoryOf(brokerId);
            return logs.Place(id.TopicPartition, DirectoryId.IsUnknown(assigned) ? null : assigned);
        }
        catch (KafkaStorageException)
        {
            // The creation fails in the same way, and reports the error.
            return Locate(id.TopicPartition);
        }
    }

    /// <summary>Has no effect if the log was created.</summary>
    public void CancelPlacement(TopicPartition partition) => logs.CancelPlacement(partition);

    /// <summary>Where the replica is to be; null for anywhere.</summary>
    /// <exception cref="LogDirectoryException">It lies in a directory that is not there, and nobody else has its records: made anew
    /// it would be empty.</exception>
    public Uuid? Wanted(TopicIdPartition id, PartitionRegistration registration)
    {
        var directory = registration.DirectoryOf(brokerId);
        if (DirectoryId.IsUnknown(directory))
            return null;
        if (logs.Get(id.TopicPartition) is not null || logs.GetFuture(id.TopicPartition) is not null
            || logs.Directories.Any(each => each.Id == directory || each.Id == LogDirectory.UnknownId)
            || (registration.HasLeader && registration.Leader != brokerId))
            return directory;
        using var held = _knownLock.EnterScope();
        if (known.IsGivenUp(directory))
            return directory;
        throw new LogDirectoryException($"{id.TopicPartition} is stored in a log directory that is missing: "
            + $"{known.PathOf(directory) ?? "its path is not known"} (directory.id {directory}). Add it to log.dirs again and restart the node. If "
            + "it is permanently lost, stop the node and run 'platform storage format' with --give-up-missing: the partition then starts empty");
    }

    /// <summary>Forgets directories that are gone and held no replica. The metadata must be as new as the logs.</summary>
    public void ForgetUnused(MetadataImage image)
    {
        var assigned = image.Topics.AllPartitions().Select(static partition => partition.Registration)
            .Where(registration => registration.Replicas.Contains(brokerId))
            .Select(registration => registration.DirectoryOf(brokerId));
        lock (_knownLock)
            known.KeepOnly(assigned.Concat(logs.Directories.Select(static directory => directory.Id)).ToHashSet());
    }

    /// <summary>Tells the controller where the replica is, when it does not know. One that moves to where the metadata has it
    /// already only has to arrive.</summary>
    public void Settle(Partition partition, PartitionRegistration registration)
    {
        partition.AssignedDirectory = registration.DirectoryOf(brokerId);
        moves.Resume(partition);
        var directory = partition.Log.LogDirectory.Id;
        if (partition.FutureLog?.LogDirectory.Id == partition.AssignedDirectory)
        {
            assignments.Forget(partition.Id);
            moves.Wake();
        }
        else if (partition.AssignedDirectory == directory)
            assignments.Forget(partition.Id);
        else
            assignments.OnAssignment(partition.Id, directory);
    }

    /// <summary>A log directory went offline: nothing is copied from it or to it.</summary>
    public void OnFailed(LogDirectory directory, Partition partition)
    {
        if (partition.Log.LogDirectory == directory)
            moves.OnSourceFailed(partition);
        else if (partition.FutureLog?.LogDirectory == directory)
            moves.Cancel(partition, "that log directory is offline");
    }

    /// <summary>The replica is being deleted.</summary>
    public void Leave(Partition partition) => moves.Remove(partition);

    /// <summary>Changes how fast replicas may move between log directories.</summary>
    public void SetThrottle(long bytesPerSecond) => moves.SetThrottle(bytesPerSecond);

    /// <summary>Changes which log directories take no new replicas.</summary>
    public void Cordon(IReadOnlyList<string> paths) => logs.Cordon(paths);

    /// <summary>The replica is gone.</summary>
    public void Forget(TopicIdPartition partition) => assignments.Forget(partition);
}

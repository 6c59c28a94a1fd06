using Platform.Broker.Quorum;
using Platform.Cluster.Raft;
using Platform.Storage;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Manager;

namespace Platform.Broker.Hosting;

/// <summary>A directory without an identity is new, or it is the mount point of a disk that is not there. Given a new identity, the
/// latter would serve empty partitions in the place of those on the disk.</summary>
internal sealed class DirectoryProof(IFileSystem files, NodeConfig node, IReadOnlyDictionary<string, MetaProperties> known)
{
    private readonly string _metadataDirectory = StorageFormatter.MetadataDirectory(files, node);

    /// <summary>Sees to it that directories which are about to get an identity are new.</summary>
    /// <exception cref="LogDirectoryException">They may be what is left of others.</exception>
    public void Require(IReadOnlyList<string> unformatted)
    {
        if (unformatted.FirstOrDefault(HoldsPartitions) is { } full)
            throw new LogDirectoryException($"{full} contains partitions, but no {MetaProperties.FileName} that identifies their node. "
                + $"Restore the file. If the partitions belong to node {node.Id}, you can instead {Advice}");
        if (known.Count == 0)
            return;
        if (unformatted.Contains(_metadataDirectory) && known.Keys.FirstOrDefault(HasBeenUsed) is { } used)
            throw new LogDirectoryException($"the metadata log directory {_metadataDirectory} is not formatted, although node {node.Id} has run "
                + $"before on {used}. Mount its disk, or correct log.dirs and metadata.log.dir. If the disk was replaced with an empty one, {Advice}");
        if (Missing() is { Count: > 0 } missing)
            throw new LogDirectoryException($"{string.Join(" and ", unformatted)} {(unformatted.Count == 1 ? "is" : "are")} not formatted, "
                + $"and previous log directories of node {node.Id} are missing: {string.Join(" and ", missing.Select(Describe))}. Mount "
                + $"their disks, or add them to log.dirs again. If they were replaced or are permanently lost, {Advice}");
    }

    /// <summary>Notes that directories which are not there will not come back.</summary>
    /// <returns>What they were.</returns>
    public IReadOnlyList<string> GiveUpMissing()
    {
        var missing = Missing();
        files.CreateDirectory(_metadataDirectory);
        // Of some that failed nobody ever learned the id.
        Remembered().GiveUp([.. missing, DirectoryId.Lost]);
        if (files.DirectoryExists(StorageFormatter.MetadataLogIn(_metadataDirectory)))
            return [.. missing.Select(Describe)];
        Remembered().GiveUpAllExcept(known.Select(static directory => (directory.Value.DirectoryId, directory.Key)));
        return [$"every previous log directory of node {node.Id} that is not formatted now"];
    }

    private static string Advice => "run 'platform storage format' with --give-up-missing: "
        + "the lost partitions are replicated from other brokers, or start empty if no other replica exists";

    private KnownDirectories Remembered() => new(files, _metadataDirectory);

    private string Describe(Uuid id) => Remembered().PathOf(id) is { } path ? $"{path} (directory.id {id})" : $"the directory with directory.id {id}";

    // Those that the node registered when it ran last, and those in which it keeps replicas.
    private List<Uuid> Missing()
    {
        var log = StorageFormatter.MetadataLogIn(_metadataDirectory);
        if (!files.DirectoryExists(log))
            return [];
        var image = MetadataOnDisk.Read(files, log);
        var replicas = image.Topics.AllPartitions().Select(partition => partition.Registration)
            .Where(partition => partition.Replicas.Contains(node.Id)).Select(partition => partition.DirectoryOf(node.Id));
        var remembered = Remembered();
        return [.. replicas.Concat(image.Cluster.Broker(node.Id)?.LogDirs ?? []).Distinct()
            .Where(id => !DirectoryId.IsReserved(id) && !remembered.IsGivenUp(id)
                && known.Values.All(directory => directory.DirectoryId != id))];
    }

    private bool HasBeenUsed(string directory) => LogManager.HasBeenOpen(files, directory) || HoldsPartitions(directory);

    private bool HoldsPartitions(string directory) => files.DirectoryExists(directory) && files.List(directory).Any(entry =>
        entry.IsDirectory && LogManager.IsPartition(entry.Name) && entry.Name != $"{MetadataPartition.TopicPartition}"
        && files.List(Path.Combine(directory, entry.Name)).Any(static file => file.Name.EndsWith(".log", StringComparison.Ordinal)));
}

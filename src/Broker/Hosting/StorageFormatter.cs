using Platform.Broker.Quorum;
using Platform.Cluster.Raft;
using Platform.Storage;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Manager;

namespace Platform.Broker.Hosting;

/// <summary>Gives log directories their identity, as kafka-storage.sh format does.</summary>
public static class StorageFormatter
{
    /// <summary>Formats every directory that is not yet.</summary>
    /// <returns>The directories that were formatted now.</returns>
    /// <exception cref="LogDirectoryException">A directory is in use, belongs to another cluster or node, or may be the place of a disk
    /// that is not there.</exception>
    /// <param name="files">The disk.</param>
    /// <param name="node">The node.</param>
    /// <param name="clusterId">Id of the cluster.</param>
    /// <param name="metadataDirectoryId">Id that the directory of the metadata log gets; a new one when not given.</param>
    /// <param name="givesUpMissing">An operator says that what the node had in other directories is gone for good.</param>
    public static IReadOnlyList<string> Format(IFileSystem files, NodeConfig node, string clusterId,
        Uuid? metadataDirectoryId = null, bool givesUpMissing = false)
    {
        using var locks = new DirectoryLocks(files, UsableDirectories(files, node));
        var (known, unformatted) = (new Dictionary<string, MetaProperties>(StringComparer.Ordinal), new List<string>());
        foreach (var directory in UsableDirectories(files, node))
        {
            if (MetaProperties.Read(files, directory) is not { } found)
            {
                unformatted.Add(directory);
                continue;
            }
            Check(found, directory, node, clusterId);
            if (found.DirectoryId == Uuid.Zero)
                (found = found with { DirectoryId = IdWanted(directory) ?? Uuid.Random() }).Write(files, directory);
            if (IdWanted(directory) is { } wanted && found.DirectoryId != wanted)
                throw new LogDirectoryException($"{directory} already has the id {found.DirectoryId}, but --initial-controllers specifies {wanted}; "
                    + "use the existing id, or another directory");
            known.Add(directory, found);
        }
        if (unformatted.Count > 0 && !givesUpMissing)
            new DirectoryProof(files, node, known).Require(unformatted);
        foreach (var directory in unformatted)
            new MetaProperties(clusterId, node.Id, IdWanted(directory) ?? Uuid.Random()).Write(files, directory);
        return unformatted;

        Uuid? IdWanted(string directory) => directory == Path.GetFullPath(node.MetadataLogDir) ? metadataDirectoryId : null;
    }

    /// <summary>An operator says that the directories which the node had, and which are not there, will not come back.</summary>
    /// <returns>What they were.</returns>
    public static IReadOnlyList<string> GiveUpMissing(IFileSystem files, NodeConfig node)
    {
        using var locks = new DirectoryLocks(files, UsableDirectories(files, node));
        var formatted = UsableDirectories(files, node)
            .Select(directory => (Path: directory, Properties: MetaProperties.Read(files, directory)))
            .Where(static directory => directory.Properties is not null)
            .ToDictionary(static directory => directory.Path, static directory => directory.Properties!);
        return new DirectoryProof(files, node, formatted).GiveUpMissing();
    }

    /// <summary>Fails when this user may not read a directory. <see cref="Format"/> would skip it like a failed disk.</summary>
    /// <exception cref="IOException">Access to a directory is denied.</exception>
    public static void RequireAccess(IFileSystem files, NodeConfig node)
    {
        foreach (var directory in Directories(node))
        {
            if (ReadError(files, directory) is { InnerException: UnauthorizedAccessException } denied)
                throw denied;
        }
    }

    /// <summary>Notes the first voters of a quorum whose voters may change (KIP-853), where the node finds them when it
    /// starts for the first time.</summary>
    public static void WriteInitialVoters(IFileSystem files, NodeConfig node, VoterSet voters)
    {
        var directory = MetadataLogIn(Path.GetFullPath(node.MetadataLogDir));
        files.CreateDirectory(directory);
        var store = new SnapshotStore(files, directory);
        var position = 0L;
        foreach (var batch in SnapshotFormat.Write(MetadataImage.Empty with { Epoch = 0 }, lastTimestampMs: 0, voters))
        {
            store.WritePart(SnapshotStore.Bootstrap, position, batch);
            position += batch.Length;
        }
        store.Finish(SnapshotStore.Bootstrap);
    }

    /// <summary>Notes what the cluster shall begin with, where the first active controller finds it.</summary>
    public static void WriteBootstrap(IFileSystem files, NodeConfig node, IReadOnlyList<IMetadataRecord> records) =>
        BootstrapFile.Write(files, node.MetadataLogDir, records);

    /// <summary>True when the node was formatted with voters, or has been in a quorum before.</summary>
    public static bool KnowsVoters(IFileSystem files, NodeConfig node)
    {
        var directory = MetadataLogIn(MetadataDirectory(files, node));
        return files.DirectoryExists(directory) && (files.FileExists(Path.Combine(directory, QuorumStateFile.FileName))
            || new SnapshotStore(files, directory).ReadVoters(SnapshotStore.Bootstrap) is not null);
    }

    /// <summary>The voter that a formatted controller is.</summary>
    /// <exception cref="LogDirectoryException">The node is no controller, or its listener has no port.</exception>
    public static Voter VoterOf(IFileSystem files, BrokerConfig config)
    {
        var directory = Path.GetFullPath(config.Node.MetadataLogDir);
        if (MetaProperties.Read(files, directory) is not { } formatted)
            throw new LogDirectoryException($"{directory} is not formatted; run platform storage format first");
        return QuorumSetup.AddressOf(config, new ReplicaKey(config.Node.Id, formatted.DirectoryId))
            ?? throw new LogDirectoryException($"node {config.Node.Id} has no controller listener with a port; "
                + "set listeners and controller.listener.names, and add controller to process.roles");
    }

    /// <summary>The cluster id that the directories carry, or null when none is formatted.</summary>
    public static string? ClusterIdOf(IFileSystem files, NodeConfig node) =>
        UsableDirectories(files, node)
            .Select(directory => MetaProperties.Read(files, directory)?.ClusterId).FirstOrDefault(id => id is not null);

    /// <summary>The cluster id that the directory of the metadata carries, or null when it is not formatted.</summary>
    public static string? ClusterIdOfMetadata(IFileSystem files, NodeConfig node) =>
        MetadataDirectory(files, node) is var path && !IsBroken(files, path)
            ? MetaProperties.Read(files, path)?.ClusterId : null;

    /// <summary>The directory that holds the log of the metadata. Disks that have changed places take it with them; a node that has none
    /// yet makes it where its settings say.</summary>
    public static string MetadataDirectory(IFileSystem files, NodeConfig node)
    {
        var configured = Path.GetFullPath(node.MetadataLogDir);
        return Directories(node).OrderBy(directory => directory != configured)
            .FirstOrDefault(directory => !IsBroken(files, directory) && files.DirectoryExists(MetadataLogIn(directory))) ?? configured;
    }

    /// <summary>Has a directory partitions of topics, or what is left of them?</summary>
    internal static bool HoldsPartitions(IFileSystem files, string directory) => !IsBroken(files, directory) && files.DirectoryExists(directory)
        && files.List(directory).Any(static entry => entry.IsDirectory && LogManager.IsPartition(entry.Name));

    /// <summary>Where a directory has the log of the metadata.</summary>
    internal static string MetadataLogIn(string directory) => Path.Combine(directory, $"{MetadataPartition.TopicPartition}");

    /// <summary>Every directory of a node as a full path, that of the metadata log included.</summary>
    public static IReadOnlyList<string> Directories(NodeConfig node) =>
        [.. node.LogDirs.Append(node.MetadataLogDir).Select(Path.GetFullPath).Distinct(StringComparer.Ordinal)];

    private static IEnumerable<string> UsableDirectories(IFileSystem files, NodeConfig node) =>
        Directories(node).Where(directory => !IsBroken(files, directory));

    // Whether the others can do without it is known when logs are opened.
    private static bool IsBroken(IFileSystem files, string directory) => ReadError(files, directory) is not null;

    private static IOException? ReadError(IFileSystem files, string directory)
    {
        try
        {
            _ = MetaProperties.Read(files, directory);
            return null;
        }
        catch (IOException error) when (error is not (LogDirectoryException or OutOfDescriptorsException))
        {
            return error;
        }
    }

    private static void Check(MetaProperties found, string directory, NodeConfig node, string clusterId)
    {
        if (found.ClusterId != clusterId)
            throw new LogDirectoryException(
                $"{directory} belongs to cluster {found.ClusterId}, but this node is configured for cluster {clusterId}. "
                + "Point log.dirs at another directory, or set CLUSTER_ID to the directory's cluster");
        if (found.NodeId != node.Id)
            throw new LogDirectoryException(
                $"{directory} belongs to node {found.NodeId}, but node.id is {node.Id}. Nodes cannot share directories: change log.dirs or node.id");
    }
}

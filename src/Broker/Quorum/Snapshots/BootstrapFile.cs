using Platform.Cluster.Controller;
using Platform.Cluster.Raft;
using Platform.Protocol.Records;
using Platform.Storage;
using Platform.Storage.Checkpoints;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Quorum;

/// <summary><c>bootstrap.checkpoint</c> beside the metadata log, in the form of a snapshot: the records that
/// <c>storage format</c> wants the cluster to begin with. The first controller that leads writes them into the log.</summary>
internal static class BootstrapFile
{
    private const string FileName = "bootstrap.checkpoint";

    /// <summary>Writes the file.</summary>
    public static void Write(IFileSystem files, string directory, IReadOnlyList<IMetadataRecord> records) =>
        AtomicFile.Write(files, PathIn(directory),
            [.. SnapshotFormat.Write(records, epoch: 0, lastTimestampMs: 0).SelectMany(batch => batch)]);

    /// <summary>The records that count here; none when there is no file.</summary>
    /// <exception cref="LogDirectoryException">The file is damaged, or asks for what this node does not support.</exception>
    public static IReadOnlyList<IMetadataRecord> Read(IFileSystem files, string directory)
    {
        if (Find(files, directory) is not (var path, var bytes))
            return [];
        try
        {
            var records = new List<IMetadataRecord>();
            SnapshotFormat.Read(path, bytes, records.Add);
            return InitialFeatures.Supported(records);
        }
        catch (Exception error) when (error is CorruptRecordException or ProtocolException or FormatException)
        {
            throw new LogDirectoryException($"cannot bootstrap the cluster from {path}: {error.Message}");
        }
    }

    // Kafka writes them into the snapshot that names the first voters, from 4.4 on.
    private static (string Path, byte[] Bytes)? Find(IFileSystem files, string directory)
    {
        string[] paths = [PathIn(directory), Path.Combine(
            Path.GetFullPath(directory), $"{MetadataPartition.TopicPartition}", SnapshotStore.NameOf(SnapshotStore.Bootstrap))];
        foreach (var path in paths)
            if (AtomicFile.Read(files, path) is { } bytes)
                return (path, bytes);
        return null;
    }

    private static string PathIn(string directory) => Path.Combine(Path.GetFullPath(directory), FileName);
}

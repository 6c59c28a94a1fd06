using System.Globalization;
using Platform.Broker.Quorum;
using Platform.Cluster.Controller;
using Platform.Cluster.Raft;
using Platform.Protocol.Records;
using Platform.Storage;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Hosting;

/// <summary>The metadata log of a stopped node.</summary>
/// <param name="Directory">The log's directory.</param>
/// <param name="Epoch">The quorum epoch of the last record.</param>
/// <param name="EndOffset">The offset after the last readable record.</param>
/// <param name="LastRecordTime">The time of that record; null if it is in a snapshot.</param>
/// <param name="Voters">The voters that the log stores; empty for a static quorum.</param>
/// <param name="Topics">The number of topics.</param>
/// <param name="UnreadableSegment">The segment in which the log is corrupt or incomplete; null if all of it is readable.</param>
public sealed record MetadataLogSummary(
    string Directory, int Epoch, long EndOffset, DateTimeOffset? LastRecordTime, IReadOnlyList<Voter> Voters, int Topics, string? UnreadableSegment);

/// <summary>Rebuilds the controller quorum from the metadata log of one stopped node (ADR 34). It holds the log directory's lock until it is
/// disposed.</summary>
public sealed class QuorumRecovery : IDisposable
{
    // Platform and Apache Kafka both ignore directories with this suffix.
    private const string IgnoredSuffix = "-stray";
    private const int CopyBufferBytes = 1 << 20;

    private readonly IFileSystem _files;
    private readonly BrokerConfig _config;
    private readonly string _logDirectory;
    private readonly string _metadataLog;
    private readonly Uuid _directoryId;
    private readonly string _clusterId;
    private readonly IDisposable _lock;

    /// <summary>Locks the directory of the node's metadata log.</summary>
    /// <exception cref="LogDirectoryException">The node is running, has no metadata log, or does not own the directory.</exception>
    public QuorumRecovery(IFileSystem files, BrokerConfig config)
    {
        _files = files;
        _config = config;
        StorageFormatter.RequireAccess(files, config.Node);
        _logDirectory = StorageFormatter.MetadataDirectory(files, config.Node);
        _metadataLog = StorageFormatter.MetadataLogIn(_logDirectory);
        if (!files.DirectoryExists(_metadataLog) || MetaProperties.Read(files, _logDirectory) is not { } properties)
            throw new LogDirectoryException($"{_logDirectory} has no metadata log. Check log.dirs and metadata.log.dir, or use another node"
                + WayBack(files, _logDirectory));
        if (properties.NodeId != config.Node.Id)
            throw new LogDirectoryException($"{_logDirectory} belongs to node {properties.NodeId}, but node.id is {config.Node.Id}; use that node's config");
        _directoryId = properties.DirectoryId;
        _clusterId = properties.ClusterId;
        _lock = DirectoryLock.Take(files, _logDirectory);
    }

    /// <summary>A sentence that ends an error about a missing or empty metadata log; empty unless <see cref="Discard"/> may have moved it aside.</summary>
    public static string WayBack(IFileSystem files, string logDirectory)
    {
        var log = StorageFormatter.MetadataLogIn(logDirectory);
        if (!files.DirectoryExists(logDirectory))
            return "";
        var latest = files.List(logDirectory).Select(entry => Path.Combine(logDirectory, entry.Name))
            .Where(path => path.StartsWith($"{log}.", StringComparison.Ordinal) && path.EndsWith($"Z{IgnoredSuffix}", StringComparison.Ordinal))
            .Max(StringComparer.Ordinal);
        return latest is null ? "" : $". If --as-observer was a mistake, rename {latest} back to {log}, after deleting that directory if it exists";
    }

    /// <summary>Fails if a controller in the node's config knows an active controller, because a recovery would then create a second quorum.</summary>
    /// <exception cref="LogDirectoryException">The cluster has a quorum.</exception>
    public async Task RequireNoQuorumAsync(CancellationToken cancellation)
    {
        if (await QuorumSetup.OtherQuorums(_config, new BrokerHostOptions(), _clusterId).FindAsync(cancellation) is [var other, ..])
            throw new LogDirectoryException($"the cluster has a quorum: {other.Server} reports node {other.LeaderId} as the active controller. Nothing was "
                + "changed. To join a recovered quorum, add --as-observer. To replace the running quorum, stop all its nodes first");
    }

    /// <summary>Describes the log, so that an operator can compare it with those of other nodes.</summary>
    /// <exception cref="LogDirectoryException">The log has no usable metadata.</exception>
    public MetadataLogSummary Inspect() => Read().Summary;

    /// <summary>Makes this node the only voter. The quorum is dynamic afterwards, unless it is static and the config keeps it so.</summary>
    /// <returns>The directory that has a copy of the previous log.</returns>
    /// <exception cref="LogDirectoryException">The log has no usable metadata, or the config does not fit a quorum of this node.</exception>
    public string Recover(DateTimeOffset now)
    {
        var (summary, image) = Read();
        var voters = NewVoters(isDynamic: summary.Voters.Count > 0 || _config.Node.Voters.Count == 0);
        var highestEpoch = new QuorumStateFile(_files, _metadataLog, VoterSet.Empty).Read().LeaderEpoch;
        var recovered = new RecoveredMetadata(image, highestEpoch, now);
        var copy = CopyLog(now);

        // The rename in Finish is the only step that changes the node. At its next start, the node drops a log that ends before its
        // latest snapshot, and adopts that snapshot's epoch and voters.
        var store = new SnapshotStore(_files, _metadataLog);
        var id = recovered.SnapshotId;
        var position = 0L;
        foreach (var batch in SnapshotFormat.Write(recovered.Records(), id.Epoch, now.ToUnixTimeMilliseconds(), voters))
        {
            store.WritePart(id, position, batch);
            position += batch.Length;
        }
        store.Finish(id);
        return copy;
    }

    /// <summary>Moves the log aside, so that the node forgets the old voters and fetches the metadata from the recovered quorum.</summary>
    /// <returns>The new name of the log's directory.</returns>
    /// <exception cref="LogDirectoryException">The config lists this node as a voter.</exception>
    public string Discard(DateTimeOffset now)
    {
        if (_config.Node.Voters.Any(voter => voter.NodeId == _config.Node.Id))
            throw new LogDirectoryException($"{BrokerConfigs.ControllerQuorumVoters.Name} lists node {_config.Node.Id}, which would vote with an empty log. "
                + $"Replace that config with {BrokerConfigs.ControllerQuorumBootstrapServers.Name}");
        var copy = CopyName(now);
        _files.Move(_metadataLog, copy);
        _files.SyncDirectory(_logDirectory);
        return copy;
    }

    /// <summary>Releases the lock.</summary>
    public void Dispose() => _lock.Dispose();

    private (MetadataLogSummary Summary, MetadataImage Image) Read()
    {
        try
        {
            var (replay, unreadable) = MetadataOnDisk.Replay(_files, _metadataLog);
            var image = replay.TakeImage().Image;
            if (!image.Features.Levels.Any())
                throw new LogDirectoryException($"{_metadataLog} contains no readable metadata; use another node{WayBack(_files, _logDirectory)}");
            DateTimeOffset? time = replay.LastTimestampMs < 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(replay.LastTimestampMs);
            var voters = replay.Voters?.Voters ?? [];
            return (new MetadataLogSummary(_metadataLog, replay.Epoch, replay.NextOffset, time, voters, image.Topics.ByName.Count, unreadable), image);
        }
        catch (Exception error) when (error is CorruptRecordException or ProtocolException or InvalidMetadataException)
        {
            throw new LogDirectoryException($"{_metadataLog} cannot be read, so use another node: {error.Message}");
        }
    }

    private VoterSet? NewVoters(bool isDynamic)
    {
        var node = _config.Node;
        if (!node.IsController || QuorumSetup.AddressOf(_config, new ReplicaKey(node.Id, _directoryId)) is not { } voter)
            throw new LogDirectoryException($"node {node.Id} must be a controller to become the only voter. "
                + "Add controller to process.roles, and add a controller listener with a port to listeners");
        if (isDynamic)
            return new VoterSet([voter]);
        // Two voters with empty logs could elect one of themselves.
        if (node.Voters.Count > 1)
            throw new LogDirectoryException($"{BrokerConfigs.ControllerQuorumVoters.Name} lists other nodes than {node.Id}. List only this node, "
                + $"or replace that config with {BrokerConfigs.ControllerQuorumBootstrapServers.Name} to get a dynamic quorum");
        return null;
    }

    // An interrupted copy keeps the name "partial". The complete one is durable before the snapshot is written.
    private string CopyLog(DateTimeOffset now)
    {
        var partial = $"{_metadataLog}.partial{IgnoredSuffix}";
        _files.DeleteDirectory(partial);
        _files.CreateDirectory(partial);
        foreach (var entry in _files.List(_metadataLog).Where(static entry => !entry.IsDirectory))
            CopyFile(Path.Combine(_metadataLog, entry.Name), Path.Combine(partial, entry.Name));
        var copy = CopyName(now);
        _files.Move(partial, copy);
        _files.SyncDirectory(_logDirectory);
        _files.SyncDirectory(copy);
        return copy;
    }

    private void CopyFile(string source, string destination)
    {
        using var input = _files.OpenFile(source, FileOpening.ReadOnly);
        using var output = _files.OpenFile(destination, FileOpening.New);
        var buffer = new byte[CopyBufferBytes];
        var position = 0L;
        while (input.Read(buffer, position) is > 0 and var count)
        {
            output.Write(buffer.AsSpan(0, count), position);
            position += count;
        }
        output.Flush();
    }

    private string CopyName(DateTimeOffset now) =>
        string.Create(CultureInfo.InvariantCulture, $"{_metadataLog}.{now.UtcDateTime:yyyyMMdd'T'HHmmssfff'Z'}{IgnoredSuffix}");
}

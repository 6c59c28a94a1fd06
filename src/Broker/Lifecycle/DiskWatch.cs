using Platform.Broker.Disks;
using Platform.Broker.Metadata;
using Platform.Broker.Replication;
using Platform.Cluster.Diagnosis;
using Platform.Cluster.Replication;

namespace Platform.Broker.Lifecycle;

/// <summary>
/// Detects stalled and full log directories and reports them in heartbeats, so that the controller moves their leaderships (ADR 35). It
/// never waits for a disk or a partition. One thread calls <see cref="Check"/>, and another the methods for heartbeats.
/// </summary>
internal sealed class DiskWatch(
    IReadOnlyList<WatchedDirectory> directories, ReplicaManager replicas, MetadataCache metadata, ILogger logger)
{
    /// <summary>A broker that needs longer to apply a handover has its metadata on the stalled disk.</summary>
    private const int MaxHandoverApplyMs = 1_000;

    /// <summary>The longest time that followers get to fetch the last records of a full leader.</summary>
    private const int MaxDrainMs = 1_000;

    private readonly LostLeaderships _lost = new(metadata.NodeId, replicas);
    private readonly Lock _handoverLock = new();

    // The metadata offset of the last handover, and when the broker fell behind it. Guarded by the lock.
    private long _handoverOffset = -1;
    private long? _behindSinceMs;

    /// <summary>The directory of the metadata log; null if it is not watched.</summary>
    public required DirectoryIo? MetadataDirectory { get; init; }

    /// <summary>Called after each check. While that directory does not respond, the node cannot learn of a new controller.</summary>
    public required Action<bool> OnMetadataResponsive { get; init; }

    /// <summary>Called when the controller must learn of a change at once.</summary>
    public required Action OnHealthChanged { get; init; }

    /// <summary>Called when the controller has moved leaderships away from this broker.</summary>
    public required Action OnHandover { get; init; }

    /// <summary>Receives the events for operators.</summary>
    public required Action<ClusterEvent> OnEvent { get; init; }

    /// <summary>Call it several times a second.</summary>
    public void Check()
    {
        var hasPeers = metadata.Image.Cluster.Brokers.Count > 1;
        foreach (var directory in directories)
        {
            var before = directory.Io.OwnHealth;
            directory.Check(hasPeers, replicas.NowMs);
            if (directory.Io.OwnHealth != before)
                Announce(directory, before);
        }
        var metadataHealth = MetadataDirectory?.OwnHealth ?? DiskHealth.Healthy;
        OnMetadataResponsive(metadataHealth == DiskHealth.Healthy || MetadataDirectory?.Directory.Activity is { IsUnresponsive: false });
        var hasChanged = false;
        foreach (var directory in directories)
        {
            hasChanged |= CheckFull(directory);
            hasChanged |= CheckDrained(directory);
            hasChanged |= SetHealth(directory.Io, directory.Io.OwnHealth > metadataHealth ? directory.Io.OwnHealth : metadataHealth);
        }
        if (hasChanged)
            OnHealthChanged();
        CheckHandover();
    }

    /// <summary>Adds the state of the directories to a heartbeat.</summary>
    public void Report(BrokerHeartbeatRequest heartbeat)
    {
        foreach (var directory in directories)
        {
            var health = directory.Io.Health;
            var mustHandOver = health == DiskHealth.Stalled || directory.IsDrained;
            if (mustHandOver || health != DiskHealth.Healthy || directory.Io.Directory.IsFull)
                heartbeat.DegradedLogDirs.Add(directory.Io.Directory.Id);
            if (mustHandOver)
                heartbeat.StalledLogDirs.Add(directory.Io.Directory.Id);
        }
        heartbeat.ReclaimedPartitions = _lost.Reclaimable(metadata.Image);
    }

    /// <summary>Learns from the response to a heartbeat that leaderships have moved.</summary>
    public void OnResponse(BrokerHeartbeatResponse response)
    {
        // A full directory blocks neither requests nor metadata, so its handover is an ordinary leader change.
        if (!directories.Any(static directory => directory.Io.HasStalled))
            return;
        lock (_handoverLock)
        {
            if (response.HandoverOffset <= _handoverOffset)
                return;
            _handoverOffset = response.HandoverOffset;
        }
        CheckHandover();
        OnHandover();
    }

    // Until the broker has applied the handover, it must neither act as the leader nor direct clients to itself.
    private void CheckHandover()
    {
        lock (_handoverLock)
        {
            var isBehind = metadata.Image.Offset < _handoverOffset;
            _behindSinceMs = isBehind ? _behindSinceMs ?? replicas.NowMs : null;
            metadata.IsOutdated = replicas.NowMs - _behindSinceMs >= MaxHandoverApplyMs;
            foreach (var directory in directories)
                directory.Io.IsHandedOver = isBehind && (directory.Io.IsHandedOver || directory.Io.HasStalled);
            metadata.IsOutOfService = metadata.IsOutdated && !replicas.Partitions.Any(CanServe);
        }
    }

    private static bool CanServe(Partition partition) =>
        partition is { IsLeader: true, IsHandedOver: false, Io.Directory.OwnHealth: not DiskHealth.Stalled };

    private bool SetHealth(DirectoryIo io, DiskHealth health)
    {
        if (io.Health == health)
            return false;
        io.Health = health;
        if (health == DiskHealth.Stalled)
            _lost.Add(LeadersIn(io));
        return true;
    }

    private IEnumerable<Partition> LeadersIn(DirectoryIo io) =>
        replicas.Partitions.Where(partition => partition.IsLeader && partition.Io.Directory == io);

    // Returns true if the directory has filled, or has space again.
    private bool CheckFull(WatchedDirectory directory)
    {
        var io = directory.Io;
        var isFull = io.Directory.IsFull;
        if (isFull == directory.FullSinceMs.HasValue || io.Directory.Failure is not null)
            return false;
        directory.FullSinceMs = isFull ? replicas.NowMs : null;
        directory.IsDrained = false;
        if (!isFull)
            logger.LogDirectoryHasSpace(io.Directory.Path);
        var text = isFull
            ? "is full. Its partitions move to in-sync replicas with free space where there are any"
            : "has free space again. The broker takes its leaderships back when its replicas are in sync";
        Tell(io, text, ClusterEventKind.LogDirectoryFull);
        return true;
    }

    // An earlier handover would lose records with acks=1, and make producers repeat those with acks=all.
    private bool CheckDrained(WatchedDirectory directory)
    {
        if (directory.IsDrained || directory.FullSinceMs is not { } fullSinceMs)
            return false;
        if (replicas.NowMs - fullSinceMs < MaxDrainMs && LeadersIn(directory.Io).Any(AwaitsFollowers))
            return false;
        // Replicas often fill one after another, and only one of them can get the leadership back.
        _lost.Add(LeadersIn(directory.Io).Where(IsPreferredHere));
        directory.IsDrained = true;
        return true;
    }

    private static bool AwaitsFollowers(Partition partition) =>
        !partition.Log.Config.MayUseReserve && partition.Log.HighWatermark < partition.Log.LogEndOffset;

    private bool IsPreferredHere(Partition partition) =>
        metadata.Image.Topics.Find(partition.Id.TopicPartition)?.PreferredLeader == metadata.NodeId;

    private void Announce(WatchedDirectory directory, DiskHealth before)
    {
        var io = directory.Io;
        if (io.OwnHealth == DiskHealth.Stalled)
        {
            logger.LogDirectoryStalled(io.Directory.Path);
            Tell(io, "is stalled (platform.log.dir.stall.timeout.ms). Its partitions move to healthy in-sync replicas where there are any");
        }
        else if (io.OwnHealth == DiskHealth.Recovering)
        {
            logger.LogDirectoryResponds(io.Directory.Path, directory.RecoveryMs / 1000.0);
        }
        else if (before == DiskHealth.Recovering)
        {
            logger.LogDirectoryRecovered(io.Directory.Path);
            Tell(io, "has recovered from its stall. The broker takes its leaderships back when its replicas are in sync");
        }
    }

    private void Tell(DirectoryIo io, string what, ClusterEventKind kind = ClusterEventKind.LogDirectoryStall)
    {
        var nowMs = replicas.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var broker = $"broker {metadata.NodeId}";
        var text = $"the log directory {io.Directory.Path} of {broker} {what}";
        OnEvent(new ClusterEvent(nowMs, kind, broker, text, $"{kind}:{io.Directory.Id}@{nowMs}") { IsFirstHand = true });
    }
}

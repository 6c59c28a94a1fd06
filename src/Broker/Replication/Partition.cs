using Platform.Broker.Disks;
using Platform.Cluster.Diagnosis;
using Platform.Cluster.Replication;
using Platform.Storage;
using Platform.Storage.FileSystem;
using Platform.Storage.Logs;

namespace Platform.Broker.Replication;

/// <summary>
/// A partition that this broker hosts: its log, its role and who waits for it. The partition's lock guards the role,
/// and is never held during a disk call. Operations that wait are completed after it is released.
/// </summary>
internal sealed partial class Partition(TopicIdPartition id, UnifiedLog log, PartitionContext context)
{
    // request.timeout.ms of producers, as it is by default.
    private const long ClientTimeoutMs = 30_000;

    private readonly Lock _lock = new();
    private LeaderReplica? _leader;
    private long _tookOverMs;
    private volatile bool _isPreparing;
    private UnifiedLog _log = log;

    /// <summary>Which partition, of which incarnation of the topic.</summary>
    public TopicIdPartition Id { get; } = id;

    /// <summary>Identifies the partition in remote storage. It has the topic's first id, even after an undelete under another name.</summary>
    public TopicIdPartition RemoteId { get; set; } = id;

    /// <summary>The partition's log; another one once the partition has moved to another log directory.</summary>
    public UnifiedLog Log => Volatile.Read(ref _log);

    /// <summary>The queues for its disk calls while its log directory is slow.</summary>
    public PartitionIo Io { get; } = new(context.Disks.Of(log.LogDirectory));

    /// <summary>True while the metadata that names a new leader may be stuck on the disk. A replica without followers has no successor.</summary>
    public bool IsHandedOver => Io.Directory.IsHandedOver && Isr.Count > 1;

    /// <summary>Broker that leads, or -1.</summary>
    public int LeaderId { get; private set; } = -1;

    /// <summary>Epoch of the leader.</summary>
    public int LeaderEpoch { get; private set; } = -1;

    /// <summary>True when this broker leads.</summary>
    public bool IsLeader => Volatile.Read(ref _leader) is not null;

    /// <summary>Brokers in sync; empty when this broker does not lead.</summary>
    public IReadOnlyList<int> Isr => Volatile.Read(ref _leader)?.Isr ?? [];

    /// <summary>True when this broker leads and fewer replicas are in sync than there are.</summary>
    public bool IsUnderReplicated => Volatile.Read(ref _leader) is { IsUnderReplicated: true };

    /// <summary>True when this broker leads and too few replicas are in sync for acks=all.</summary>
    public bool IsUnderMinIsr => Volatile.Read(ref _leader) is { IsUnderMinIsr: true };

    /// <summary>True when this broker leads and just enough replicas are in sync for acks=all.</summary>
    public bool IsAtMinIsr => Volatile.Read(ref _leader) is { IsAtMinIsr: true };

    /// <summary>
    /// Whether followers may learn a high watermark late. They must not if consumers are sent to them (KIP-392). The coordinators' topics have few
    /// partitions, so they gain little.
    /// </summary>
    public bool PostponesWatermarks { get; } = !context.Rules.PrefersSameRack && !InternalTopics.IsInternal(id.Topic);

    /// <summary>Fetches of consumers, which wait for the high watermark.</summary>
    public OperationWatchers FetchWatchers { get; } = new();

    /// <summary>Fetches of followers without a session, which wait for the end of the log.</summary>
    public OperationWatchers FollowerWatchers { get; } = new();

    /// <summary>Followers with a session.</summary>
    public FollowerNews Followers { get; } = new();

    /// <summary>Produce requests and coordinators that wait for the high watermark.</summary>
    public OperationWatchers WatermarkWatchers { get; } = new();

    /// <summary>DeleteRecords that wait until followers have deleted, too.</summary>
    public OperationWatchers LowWatermarkWatchers { get; } = new();

    /// <summary>Called after the high watermark may have moved: coordinators' partitions answer then.</summary>
    public Action<Partition>? WatermarkListener { get; init; }

    /// <summary>Called when the log begins later than before: a fetcher tells the leader.</summary>
    public Action? StartListener { get; set; }

    /// <summary>Hears from the log when its begin moves, which retention does by itself.</summary>
    public void ListenToLog()
    {
        Log.StartRaised = OnStartRaised;
        Log.Removals.ReplicaProgress = ReplicaProgress;
    }

    /// <summary>Takes or keeps the lead in an epoch. A new leader rejects producers until <paramref name="prepare"/> has succeeded.</summary>
    /// <exception cref="KafkaStorageException">The disk is stalled or has failed. The caller retries.</exception>
    public void BecomeLeader(int leaderEpoch, ReplicaSet replicas, Action<Partition>? prepare = null)
    {
        if (!TryKeepLeading(leaderEpoch, replicas))
            StartLeading(leaderEpoch, replicas);
        NotifyWatchers();
        if (HasResigned(leaderEpoch))
            return;
        prepare?.Invoke(this);
        _isPreparing = false;
    }

    /// <summary>Stops leading; requests that wait are answered so that clients look for the new leader. Metadata of the past
    /// leaves the partition without a leader.</summary>
    public void BecomeFollower(int leaderId, int leaderEpoch)
    {
        bool wasLeader;
        lock (_lock)
        {
            wasLeader = IsLeader;
            Follow(MetadataOfThePast.Is(leaderEpoch, Log.LatestEpoch) ? -1 : leaderId, leaderEpoch);
        }
        if (wasLeader)
            OnLeadershipEnded();
        // Its first fetch will tell the leader that this replica holds all that is in the log. The fetcher flushes a slow one.
        if (leaderId >= 0 && !Io.IsSlow)
            FlushWhatCounts();
    }

    /// <summary>The topic's min.insync.replicas was changed.</summary>
    public void SetMinInSyncReplicas(int minInSyncReplicas)
    {
        // Any config change calls this for all partitions.
        if (Volatile.Read(ref _leader) is not { } current || current.MinInSyncReplicas == minInSyncReplicas)
            return;
        lock (_lock)
        {
            _leader?.OnMinInSyncReplicasChanged(minInSyncReplicas, context.NowMs);
            PublishHighWatermark();
        }
        NotifyWatchers();
    }

    /// <summary>May a client that believes in <paramref name="currentLeaderEpoch"/> (-1: in none) use this leader?</summary>
    public ErrorCode CheckLeader(int currentLeaderEpoch)
    {
        var error = CheckEpoch(currentLeaderEpoch);
        return error == ErrorCode.None && (!IsLeader || IsHandedOver) ? ErrorCode.NotLeaderOrFollower : error;
    }

    /// <summary>May a consumer that knows how to read from followers (KIP-392) read here? Not without a leader, whose high
    /// watermark would be missed.</summary>
    public ErrorCode CheckReadable(int currentLeaderEpoch)
    {
        var error = CheckEpoch(currentLeaderEpoch);
        return error == ErrorCode.None && (LeaderId < 0 || IsHandedOver) ? ErrorCode.NotLeaderOrFollower : error;
    }

    /// <summary>The code for a write with acks=all, made in an epoch, that the high watermark has passed.</summary>
    public ErrorCode CheckCommitted(int leaderEpoch) =>
        Volatile.Read(ref _leader) is { } leader && leader.HasLedSince(leaderEpoch)
            ? leader.CheckCommitted()
            : ErrorCode.NotLeaderOrFollower;

    /// <summary>Has this broker led since an epoch without a break? Only then is what it appended then what its log holds. Read
    /// offsets before you ask: another leader's records may have taken their places.</summary>
    public bool HasLedSince(int leaderEpoch) => Volatile.Read(ref _leader) is { } leader && leader.HasLedSince(leaderEpoch);

    /// <summary>True while producers may wait for the answer of the leader before. What they sent to it is not here, so that what follows it seems
    /// to leave a gap.</summary>
    public bool HasJustTakenOver => LeaderEpoch > 0 && context.NowMs - Volatile.Read(ref _tookOverMs) < ClientTimeoutMs;

    /// <summary>Asks something of the log as its leader. The answer is the leader's: who lost the lead meanwhile gives none.</summary>
    /// <param name="currentLeaderEpoch">Epoch that the client believes in, or -1.</param>
    /// <param name="ask">Reads the log.</param>
    /// <param name="answer">What it found.</param>
    public ErrorCode AskLeader<T>(int currentLeaderEpoch, Func<Partition, T> ask, out T? answer)
    {
        answer = default;
        if (CheckLeader(currentLeaderEpoch) is var error && error != ErrorCode.None)
            return error;
        if (Volatile.Read(ref _leader) is not { } leader)
            return ErrorCode.NotLeaderOrFollower;
        answer = ask(this);
        return HasLedSince(leader.LeaderEpoch) ? ErrorCode.None : ErrorCode.NotLeaderOrFollower;
    }

    /// <summary>Has the watermark reached where this leader began? Before that the end that consumers may see is not
    /// known (KIP-207).</summary>
    public bool IsWatermarkKnown => Volatile.Read(ref _leader) is { } leader && Log.HighWatermark >= leader.StartOffset;

    /// <summary>Proposes to drop followers that lag for too long.</summary>
    public void ShrinkIsr()
    {
        // Most partitions have nobody to drop, and many have nobody at all.
        if (Volatile.Read(ref _leader) is not { Isr.Count: > 1 })
            return;
        IsrChange? change;
        lock (_lock)
            change = _leader?.ProposeShrink(context.NowMs);
        Submit(change);
    }

    /// <summary>Completes whoever waited for what has changed. Call it without the lock.</summary>
    public void NotifyWatchers()
    {
        // A waiting request may read or write any log when it completes.
        if (NodeWideScope.IsActive)
            Background.Queue(context.Time, NotifyWatchers);
        else
            NotifyWatchers(hasOnlyWatermarkMoved: false);
    }

    private void NotifyWatchers(bool hasOnlyWatermarkMoved)
    {
        WatermarkListener?.Invoke(this);
        WatermarkWatchers.Check();
        CheckConsumerFetches();
        if (hasOnlyWatermarkMoved && PostponesWatermarks)
            Followers.TellWatermark(context.NowMs);
        else
            Followers.Tell();
        FollowerWatchers.Check();
        LowWatermarkWatchers.Check();
    }

    // The check reads the new records.
    private void CheckConsumerFetches()
    {
        if (Io.IsSlow && FetchWatchers.IsWatched && !Io.Directory.HasStalled)
            Io.QueueCheck(FetchWatchers.Check);
        else
            FetchWatchers.Check();
    }

    private void OnStartRaised()
    {
        StartListener?.Invoke();
        Followers.Tell();
    }

    private void TellFollowers()
    {
        Followers.Tell();
        FollowerWatchers.Check();
    }

    /// <summary>The first offset that any replica which is there may still hold.</summary>
    public long LowWatermark
    {
        get
        {
            lock (_lock)
                return _leader?.LowWatermark(Log.LogStartOffset) ?? Log.LogStartOffset;
        }
    }

    private ErrorCode CheckEpoch(int current) => current < 0 || current == LeaderEpoch ? ErrorCode.None
        : current < LeaderEpoch ? ErrorCode.FencedLeaderEpoch
        : ErrorCode.UnknownLeaderEpoch;

    private void Submit(IsrChange? change)
    {
        if (change is not null)
            context.IsrChanges.Submit(Id, change, answer => OnIsrAnswer(change, answer));
    }

    private IsrOutcome OnIsrAnswer(IsrChange change, IsrAnswer answer)
    {
        IsrOutcome outcome;
        lock (_lock)
        {
            outcome = _leader?.OnIsrAnswer(change, answer, context.NowMs) ?? IsrOutcome.Obsolete;
            PublishHighWatermark();
        }
        context.Counters.OnIsrChange(change.State, outcome);
        Tell(change, answer);
        NotifyWatchers();
        return outcome;
    }

    // Whether the answer or the metadata came first: the change is made, and only this leader knows why.
    private void Tell(IsrChange change, IsrAnswer answer)
    {
        if (answer.Error != ErrorCode.None || change.Lags.Count == 0)
            return;
        var records = Log.LogEndOffset - Log.LogStartOffset;
        var bytesPerRecord = records > 0 ? (double)Log.SizeInBytes / records : 0;
        context.OnEvent(LagExplainer.Explain(
            Id.TopicPartition.ToString(), change.Lags, answer.Isr, answer.PartitionEpoch, bytesPerRecord, context.WallClockMs));
    }

    private bool TryKeepLeading(int leaderEpoch, ReplicaSet replicas)
    {
        lock (_lock)
        {
            if (_leader is not { } leader || leader.LeaderEpoch != leaderEpoch)
                return false;
            leader.OnReplicasChanged(replicas, context.NowMs);
            PublishHighWatermark();
            return true;
        }
    }

    // An epoch starts at the log end offset, so no write may be in flight.
    private void StartLeading(int leaderEpoch, ReplicaSet replicas)
    {
        if (MetadataOfThePast.Is(leaderEpoch, Log.LatestEpoch))
        {
            BecomeFollower(leaderId: -1, leaderEpoch);
            return;
        }
        if (!TryBeginExclusiveWriteUnlessStalled(out var write))
        {
            BecomeFollower(leaderId: -1, leaderEpoch);
            throw new KafkaStorageException(Log.LogDirectory.Path, "The disk is stalled");
        }
        using (write)
        {
            FlushWhatCounts();
            lock (_lock)
            {
                if (HasResigned(leaderEpoch))
                    return;
                Log.AssignLeaderEpoch(leaderEpoch, Log.LogEndOffset);
                Lead(leaderEpoch, replicas);
            }
        }
    }

    private void Lead(int leaderEpoch, ReplicaSet replicas)
    {
        if (_leader is null)
        {
            _isPreparing = true;
            Volatile.Write(ref _tookOverMs, context.NowMs);
        }
        var leader = new LeaderReplica(context.BrokerId, leaderEpoch, replicas, Log.LogEndOffset, Log.HighWatermark,
            context.Rules, context.NowMs)
        {
            LeadsSinceEpoch = _leader?.LeadsSinceEpoch ?? leaderEpoch,
            Violation = violation => Log.Violation(violation),
        };
        LeaderId = context.BrokerId;
        LeaderEpoch = leaderEpoch;
        Volatile.Write(ref _leader, leader);
    }

    private void Follow(int leaderId, int leaderEpoch)
    {
        Volatile.Write(ref _leader, null);
        LeaderId = leaderId;
        LeaderEpoch = leaderEpoch;
    }
}

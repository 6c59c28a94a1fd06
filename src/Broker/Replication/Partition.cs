using Platform.Cluster.Diagnosis;
using Platform.Cluster.Replication;
using Platform.Storage;
using Platform.Storage.Logs;

namespace Platform.Broker.Replication;

/// <summary>
/// A partition that this broker hosts: its log, its role and who waits for it. Appends and changes of role take the
/// partition's lock; operations that wait are completed after it is released.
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
    public void ListenToLog() => Log.StartRaised = OnStartRaised;

    /// <summary>Takes or keeps the lead in an epoch. A new leader rejects producers until <paramref name="prepare"/> has succeeded.</summary>
    public void BecomeLeader(int leaderEpoch, ReplicaSet replicas, Action<Partition>? prepare = null)
    {
        lock (_lock)
        {
            if (_leader is null)
                _isPreparing = true;
            if (_leader is { } leader && leader.LeaderEpoch == leaderEpoch)
                leader.OnReplicasChanged(replicas, context.NowMs);
            else
                StartLeading(leaderEpoch, replicas);
            PublishHighWatermark();
        }
        NotifyWatchers();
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
            NotifyWatchers();
        // Its first fetch will tell the leader that this replica holds all that is in the log.
        if (leaderId >= 0)
            FlushWhatCounts();
    }

    /// <summary>The topic's min.insync.replicas was changed.</summary>
    public void SetMinInSyncReplicas(int minInSyncReplicas)
    {
        // Any config change calls this for all partitions, and a stalled write may hold the lock.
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
        return error == ErrorCode.None && !IsLeader ? ErrorCode.NotLeaderOrFollower : error;
    }

    /// <summary>May a consumer that knows how to read from followers (KIP-392) read here? Not without a leader, whose high
    /// watermark would be missed.</summary>
    public ErrorCode CheckReadable(int currentLeaderEpoch)
    {
        var error = CheckEpoch(currentLeaderEpoch);
        return error == ErrorCode.None && LeaderId < 0 ? ErrorCode.NotLeaderOrFollower : error;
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

    /// <summary>Appends what a client or coordinator sent. The records are patched in place.</summary>
    public LogAppendInfo AppendAsLeader(
        Memory<byte> records, short acks, AppendOrigin origin, int expectedLeaderEpoch, long nowMs,
        TransactionAppend transaction = default)
    {
        LogAppendInfo appended;
        bool moved;
        lock (_lock)
        {
            var error = CheckLeader(expectedLeaderEpoch);
            if (error == ErrorCode.None && _isPreparing && origin == AppendOrigin.Client)
                error = ErrorCode.NotLeaderOrFollower;
            if (error == ErrorCode.None)
                error = _leader!.CheckAppend(acks);
            if (error != ErrorCode.None)
                return RefuseForNow(records.Span, error, nowMs);
            appended = AppendToLog(records, origin, nowMs, transaction);
            if (appended.Error != ErrorCode.None || appended.IsDuplicate)
                return appended;
            moved = CountAppend();
        }
        if (moved)
            NotifyWatchers();
        else
            TellFollowers();
        return appended;
    }

    /// <summary>Moves the start of the log forward, as its leader.</summary>
    /// <param name="offset">The first offset to keep; null to delete all that is committed.</param>
    /// <returns>That offset and the epoch, by which to wait for the followers; or why nothing was deleted.</returns>
    public (ErrorCode Error, long Offset, int LeaderEpoch) DeleteRecords(long? offset)
    {
        lock (_lock)
        {
            if (!IsLeader)
                return (ErrorCode.NotLeaderOrFollower, -1, -1);
            var first = offset ?? Log.HighWatermark;
            if (first < 0 || first > Log.HighWatermark)
                return (ErrorCode.OffsetOutOfRange, -1, -1);
            Log.MaybeIncrementLogStartOffset(first);
            return (ErrorCode.None, first, LeaderEpoch);
        }
    }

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
    public void NotifyWatchers() => NotifyWatchers(hasOnlyWatermarkMoved: false);

    private void NotifyWatchers(bool hasOnlyWatermarkMoved)
    {
        WatermarkListener?.Invoke(this);
        WatermarkWatchers.Check();
        FetchWatchers.Check();
        if (hasOnlyWatermarkMoved && PostponesWatermarks)
            Followers.TellWatermark(context.NowMs);
        else
            Followers.Tell();
        FollowerWatchers.Check();
        LowWatermarkWatchers.Check();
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

    // A broken disk is the answer for this partition; partitions in other directories go on.
    private LogAppendInfo AppendToLog(
        Memory<byte> records, AppendOrigin origin, long nowMs, in TransactionAppend transaction)
    {
        try
        {
            return Log.AppendAsLeader(records, LeaderEpoch, origin, nowMs, transaction, context.ClockSetBackMs(nowMs)) with { LeaderEpoch = LeaderEpoch };
        }
        catch (KafkaStorageException)
        {
            return Refused(ErrorCode.KafkaStorageError);
        }
    }

    // A moment later this broker may lead, or enough replicas be in sync, with the producer's next batches here already.
    private LogAppendInfo RefuseForNow(ReadOnlySpan<byte> records, ErrorCode error, long nowMs)
    {
        Log.OnRefused(records, error, nowMs);
        return Refused(error);
    }

    private static LogAppendInfo Refused(ErrorCode error) =>
        new() { Error = error, FirstOffset = -1, LastOffset = -1, LogAppendTime = -1, LogStartOffset = -1 };

    private void StartLeading(int leaderEpoch, ReplicaSet replicas)
    {
        if (MetadataOfThePast.Is(leaderEpoch, Log.LatestEpoch))
        {
            Follow(leaderId: -1, leaderEpoch);
            return;
        }
        if (_leader is null)
            Volatile.Write(ref _tookOverMs, context.NowMs);
        FlushWhatCounts();
        var leader = new LeaderReplica(context.BrokerId, leaderEpoch, replicas, Log.LogEndOffset, Log.HighWatermark,
            context.Rules, context.NowMs)
        { LeadsSinceEpoch = _leader?.LeadsSinceEpoch ?? leaderEpoch };
        Log.AssignLeaderEpoch(leaderEpoch, Log.LogEndOffset);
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

    private void PublishHighWatermark()
    {
        if (_leader is { } leader)
            Log.UpdateHighWatermark(leader.HighWatermark);
    }
}

using System.Runtime.CompilerServices;
using Platform.Broker.Metadata;
using Platform.Cluster.Controller;
using Platform.Cluster.Quotas;
using Platform.Cluster.Raft;

namespace Platform.Broker.Quorum;

/// <summary>
/// Raft and controller of a node on one thread. A voter takes part in the quorum and, when it leads, runs operations of
/// the controller; an observer only follows. What is committed goes to the <see cref="MetadataLoader"/>, and an
/// operation is answered once the loader has applied it here. The broker of a combined node has a second loader, because
/// its publishers wait for data disks (ADR 35).
/// </summary>
internal sealed class ControllerLoop : IQuorumWork, IRaftListener, IDisposable
{
    /// <summary>Most operations that wait for this node to become active.</summary>
    internal const int MaxWaiting = 1_000;

    private const int MaxSleepMs = 200;

    private readonly ControllerLoopOptions _options;
    private readonly QuorumLoop _loop;
    private readonly RaftDriver _raft;
    private readonly MetadataLoader _loader;
    private readonly MetadataLoader? _brokerLoader;
    private readonly ImageWaiters _imageWaiters;
    private readonly BrokerHeartbeatTracker _heartbeats;
    private readonly ControllerUpkeep _upkeep;
    private readonly CrashWatch _crashes;
    private readonly List<ControllerOperation> _waiting = [];
    private volatile StrongBox<LeaderAndEpoch> _leader = new(default);
    private ActiveController? _active;
    private long? _epochStartOffset;
    private int _abortedInEpoch = -1;
    private short _kraftVersion;
    private volatile Exception? _replayFailure;

    /// <summary>Opens the log; <see cref="Start"/> begins.</summary>
    public ControllerLoop(ControllerLoopOptions options)
    {
        _options = options;
        _loop = new QuorumLoop("quorum", this, options.Raft.Time);
        _raft = new RaftDriver(options.Raft, this, work => _loop.TryPost(work));
        var snapshots = new SnapshotGenerator(options.Raft.Log.Snapshots, Policy(options.Config),
            work => Client.Background.Queue(options.Raft.Time, work), options.Raft.Time, options.Logger);
        snapshots.Taken += snapshot => _loop.TryPost(() => _raft.OnSnapshotTaken(snapshot));
        _loader = new MetadataLoader(options.Raft.Log, snapshots, options.Raft.Time, options.Logger);
        if (options.IsCombined)
        {
            _brokerLoader = new MetadataLoader(options.Raft.Log, snapshots: null, options.Raft.Time, options.Logger);
            _brokerLoader.Follow(_loader);
            _brokerLoader.Failed += error => _replayFailure = error;
        }
        _imageWaiters = new ImageWaiters(options.Raft.Time);
        _loader.AddPublisher(UncleanElections);
        LastLoader.Applied += _imageWaiters.OnApplied;
        _loader.Applied += _ => _loop.TryPost(static () => { });
        _loader.Failed += error => _replayFailure = error;
        _heartbeats = new BrokerHeartbeatTracker(options.Config[BrokerConfigs.BrokerSessionTimeoutMs]);
        MutationQuotas = new MutationQuotas(options.Config[BrokerConfigs.ControllerQuotaWindowNum]
            * options.Config[BrokerConfigs.ControllerQuotaWindowSizeSeconds]);
        _upkeep = new ControllerUpkeep(_heartbeats, options.Config, options.Logger);
        _crashes = new CrashWatch(options, () => _raft.NowMs, work => _loop.TryPost(work), OnCrash);
    }

    /// <summary>The latest committed image. The broker of a combined node may be behind it. From any thread.</summary>
    public MetadataImage Image => _loader.Image;

    private MetadataLoader LastLoader => _brokerLoader ?? _loader;

    /// <summary>This replica of the metadata log.</summary>
    public ReplicaKey Local => _options.Raft.Local;

    /// <summary>Leader of the quorum, which is the active controller, as far as this node knows. From any
    /// thread.</summary>
    public LeaderAndEpoch Leader => _leader.Value;

    /// <summary>The leader that this node knew of when it last ran, unless that was itself: who restarts leads no longer. Only
    /// before <see cref="Start"/>.</summary>
    public LeaderAndEpoch LastLeader => _raft.Node.State is var last && last.LeaderId == Local.Id
        ? new(null, last.LeaderEpoch) : new(last.LeaderId, last.LeaderEpoch);

    /// <summary>The level of <c>kraft.version</c> (KIP-853). From any thread.</summary>
    public short KRaftVersion => Volatile.Read(ref _kraftVersion);

    /// <summary>Called on the quorum's thread with every change of <see cref="Leader"/>.</summary>
    public event Action<LeaderAndEpoch>? LeaderChanged;

    /// <summary>Called with every change of <see cref="IsLeaderInDoubt"/>.</summary>
    public event Action? DoubtChanged;

    /// <summary>True while the quorum's thread may be stuck on the disk, and so miss a change of <see cref="Leader"/>. One thread sets it.</summary>
    public bool IsLeaderInDoubt
    {
        get => Volatile.Read(ref field);
        set
        {
            if (field == value)
                return;
            Volatile.Write(ref field, value);
            DoubtChanged?.Invoke();
        }
    }

    /// <summary>True while this node is the active controller. From any thread.</summary>
    public bool IsActive => Volatile.Read(ref _active) is not null;

    /// <summary>The other brokers whose crash this controller could detect. From any thread.</summary>
    public int ReachableBrokers => _crashes.ReachableBrokers;

    /// <summary>What clients have created and deleted. Only on the quorum's thread.</summary>
    internal MutationQuotas MutationQuotas { get; }

    /// <summary>Elections that may have lost records.</summary>
    internal UncleanElections UncleanElections { get; } = new();

    /// <summary>True while this node leads the quorum, also before it is active. From any thread.</summary>
    public bool IsLeader => Leader.LeaderId == Local.Id;

    /// <summary>True while this node leads the quorum or has fetched from a leader within the timeout. From any thread.</summary>
    public bool HasQuorum(int timeoutMs) => IsLeader || _raft.NowMs - timeoutMs < _raft.Node.LastFetchedMs;

    /// <summary>True if the active controller may have taken this node for crashed, because its fetches fail. From any thread.</summary>
    public bool MaySeemCrashed => !IsLeader && (!HasQuorum(CrashDetector.SilenceMs) || _raft.NowMs - CrashDetector.SilenceMs < _raft.LastFailedFetchMs);

    /// <summary>Completes when this node has applied the metadata up to an offset. From any thread.</summary>
    public Task WhenAppliedAsync(long offset) => _imageWaiters.WhenAppliedAsync(offset);

    /// <summary>Adds somebody who follows the metadata on this node, after those before. Only before
    /// <see cref="Start"/>.</summary>
    public void AddPublisher(IMetadataPublisher publisher) => LastLoader.AddPublisher(publisher);

    /// <summary>Adds a publisher that the controller's responses wait for. It must never block.</summary>
    public void AddControllerPublisher(IMetadataPublisher publisher) => _loader.AddPublisher(publisher);

    /// <summary>Starts raft and loader. A lone voter leads from its first turn on.</summary>
    public void Start()
    {
        _loader.Start();
        _brokerLoader?.Start();
        _loop.Start();
    }

    /// <summary>Runs an operation on the active controller, when that is this node.</summary>
    /// <returns>The answer, once its records are committed and applied here.</returns>
    /// <exception cref="KafkaException">In the task: NOT_CONTROLLER when another node is active, or became it
    /// meanwhile, in which case the outcome is open; REQUEST_TIMED_OUT when too much is waiting.</exception>
    public Task<T> SubmitAsync<T>(Func<ControllerContext, ControllerResult<T>> decide)
    {
        var answer = Client.Background.NewCompletion<T>(_options.Raft.Time);
        var operation = new ControllerOperation<T>(decide, answer);
        if (!_loop.TryPost(() => Run(operation), () => operation.Fail(NotController())))
            operation.Fail(_loop.IsEnding ? NotController() : Refused());
        return answer.Task;
    }

    /// <summary>Answers Vote, BeginQuorumEpoch, EndQuorumEpoch, DescribeQuorum, FetchSnapshot, and Fetch of the
    /// metadata log.</summary>
    /// <exception cref="KafkaException">The node is stopping, or its queue is full.</exception>
    public ValueTask<IResponse> HandleRequest(IRequest request, CancellationToken connectionClosed = default)
    {
        var answer = Client.Background.NewCompletion<IResponse>(_options.Raft.Time);
        if (!_loop.TryPost(() => Handle(request, answer, connectionClosed), () => answer.SetException(Refused())))
            answer.SetException(Refused());
        return new ValueTask<IResponse>(answer.Task);
    }

    /// <summary>Who would get a vote by the request; null when it is refused in any case.</summary>
    /// <exception cref="KafkaException">The node is stopping, or its queue is full.</exception>
    public Task<Voter?> FindNewcomerAsync(AddRaftVoterRequest request)
    {
        var answer = Client.Background.NewCompletion<Voter?>(_options.Raft.Time);
        if (!_loop.TryPost(() => answer.SetResult(_raft.Node.Newcomer(request)), () => answer.SetException(Refused())))
            answer.SetException(Refused());
        return answer.Task;
    }

    /// <summary>Resigns if it leads, naming successors, and ends its threads.</summary>
    public void Dispose()
    {
        _loop.TryPost(() => _raft.Step(RaftInput.Shutdown.Instance));
        _loop.Dispose();
        _loader.Dispose();
        _brokerLoader?.Dispose();
    }

    int IQuorumWork.SleepMs => (int)Math.Clamp(Math.Min(_raft.Node.NextTickMs, _crashes.NextProbeMs) - _raft.NowMs, 0, MaxSleepMs);

    void IQuorumWork.OnTurn()
    {
        if (_replayFailure is { } failure)
            throw new InvalidOperationException("The metadata log cannot be replayed; see the node's log for details.", failure);
        _raft.OnTurn();
        ActivateWhenCaughtUp();
        _active?.OnApplied(Image);
        if (_active is { } active)
            _upkeep.Run(active, _raft.NowMs);
        _crashes.OnTurn((_active?.Latest ?? Image).Cluster, isActive: _active is not null);
        // What the operations above appended is flushed in this turn, too.
        _raft.OnTurn();
        Volatile.Write(ref _kraftVersion, _raft.Node.KRaftVersion);
    }

    void IQuorumWork.OnStopped(Exception? error)
    {
        Deactivate();
        _raft.FailRequests(Refused());
        if (error is null)
            return;
        _options.Logger.QuorumFailed(error);
        _options.OnFatal(error);
    }

    void IRaftListener.OnHighWatermark(long highWatermark) => _loader.OnHighWatermark(highWatermark);

    void IRaftListener.OnLeaderChanged(LeaderAndEpoch leader, long? epochStartOffset)
    {
        var leaderId = leader.LeaderId?.ToString() ?? "unknown";
        _options.Logger.QuorumChanged(_raft.Node.Role.ToString(), leader.Epoch, leaderId);
        Deactivate();
        _epochStartOffset = epochStartOffset;
        _leader = new StrongBox<LeaderAndEpoch>(leader);
        LeaderChanged?.Invoke(leader);
    }

    private static SnapshotPolicy Policy(BrokerConfig config) => new(
        config[BrokerConfigs.MetadataLogMaxRecordBytesBetweenSnapshots],
        config[BrokerConfigs.MetadataLogMaxSnapshotIntervalMs]);

    private void Handle(IRequest request, TaskCompletionSource<IResponse> answer, CancellationToken connectionClosed)
    {
        // Version 15 moved the replica id. The field that a version lacks is -1.
        if (request is FetchRequest fetch)
            _crashes.OnFetch(Math.Max(fetch.ReplicaId, fetch.ReplicaState.ReplicaId), answer.Task, connectionClosed);
        _raft.Handle(request, answer);
    }

    private void OnCrash(BrokerProbe probe)
    {
        if (_active is { } active && active.Latest.Cluster.Broker(probe.BrokerId) is { Fenced: false } broker && broker.Epoch == probe.BrokerEpoch)
            _upkeep.FenceCrashed(active, probe);
    }

    private void Run(ControllerOperation operation)
    {
        if (_active is { } active)
            active.Run(operation);
        else if (_epochStartOffset is not null && _waiting.Count < MaxWaiting)
            _waiting.Add(operation);
        else
            operation.Fail(NotController());
    }

    // A new leader may decide once its first record is committed and everything up to it is in its image.
    private void ActivateWhenCaughtUp()
    {
        if (_active is not null || _epochStartOffset is not { } start)
            return;
        if (Image.Offset < start)
        {
            AbortTransactionOfPredecessor(start);
            return;
        }
        _active = new ActiveController(_options, _raft, _heartbeats, Image);
        _heartbeats.Activate(Image.Cluster, _raft.NowMs);
        _upkeep.Activate(_raft.NowMs);
        _options.Logger.ControllerActive(_raft.Node.Leader.Epoch, start);
        if (!Image.Features.Levels.Any())
            _active.Run(new ControllerOperation<bool>(_ => new(BootstrapMetadata.Records(
                _options.Config[BrokerConfigs.MinInSyncReplicas], _options.FormattedWith()), true)));
        _waiting.ForEach(_active.Run);
        _waiting.Clear();
    }

    // The controller before ended in the middle of a transaction of records (KIP-868): nobody can complete it.
    private void AbortTransactionOfPredecessor(long start)
    {
        if (_loader.HeldAt <= start || _abortedInEpoch == _raft.Node.Leader.Epoch)
            return;
        _abortedInEpoch = _raft.Node.Leader.Epoch;
        _raft.Append(ActiveController.Encode(
            [new AbortTransactionRecord { Reason = "the controller stopped before the operation completed" }], _raft.NowMs));
    }

    private void Deactivate()
    {
        if (_active is { } active)
        {
            _options.Logger.ControllerInactive(active.ParkedCount);
            active.Resign(NotController());
        }
        _active = null;
        _epochStartOffset = null;
        _waiting.ForEach(operation => operation.Fail(NotController()));
        _waiting.Clear();
    }

    private static KafkaException NotController() => new(ErrorCode.NotController);

    // Kafka's nodes look for another leader when they read the first code, and log an error at the second.
    private KafkaException Refused() => _loop.IsEnding
        ? new(ErrorCode.BrokerNotAvailable, "The node is stopping.")
        : new(ErrorCode.RequestTimedOut, "The node is too busy.");
}

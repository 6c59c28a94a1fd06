using Platform.Client.Network;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Connect.Plugins;
using Platform.Connect.Storage;

namespace Platform.Connect.Membership;

/// <summary>Keeps a distributed worker in its group. Tasks keep running during a rebalance. A worker that cannot confirm its membership
/// for a whole session gives up its assignment, because the group may have moved it.</summary>
internal sealed class GroupMembership(WorkerContext worker, ConfigStore configs, string workerId, string? instanceId) : IMembership
{
    private const int RetryBackoffMs = 250;
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(2);

    private readonly WorkerGroup _group = new(worker.Client, worker.Config, instanceId);
    private readonly int _sessionTimeoutMs = worker.Config.Get(DistributedKeys.SessionTimeoutMs);
    private readonly int _heartbeatIntervalMs = worker.Config.Get(DistributedKeys.HeartbeatIntervalMs);
    private readonly Wakeup _wakeup = new(worker.Time);
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _joined = Background.NewCompletion(worker.Time);
    private volatile MemberState _current = MemberState.Outside;
    private volatile MemberState _acknowledged = MemberState.Outside;

    /// <summary>Completes with the first successful heartbeat that starts from now on.</summary>
    private volatile TaskCompletionSource _nextHeartbeat = Background.NewCompletion(worker.Time);

    private Assignment? _assignment;
    private bool _mustRejoin = true;
    private long _confirmedAtMs;
    private long _heartbeatAtMs;
    private string? _lastProblem;
    private Task _loop = Task.CompletedTask;

    public event Action? Changed;

    public MemberState Current => _current;

    private long NowMs => worker.Time.SteadyMs();

    public async Task StartAsync(CancellationToken cancellation)
    {
        configs.Changed += _wakeup.Set;
        _loop = Background.Run(worker.Time, RunAsync);
        await _joined.Task.WaitAsync(cancellation);
    }

    public void Acknowledge(MemberState state)
    {
        _acknowledged = state;
        _wakeup.Set();
    }

    public Task ConfirmAsync(CancellationToken cancellation) => _nextHeartbeat.Task.WaitAsync(cancellation);

    public async ValueTask DisposeAsync()
    {
        await Background.CancelAsync(worker.Time, _closing);
        _wakeup.Set();
        await _loop;
        // If the request fails, the group notices when the session expires.
        using var timeout = new CancellationTokenSource(LeaveTimeout, worker.Time);
        await Background.WhenEnded(_group.LeaveAsync(timeout.Token));
        await _group.DisposeAsync();
        _wakeup.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                await StepAsync();
            }
            catch (Exception error)
            {
                if (!_closing.IsCancellationRequested)
                    await OnFailureAsync(error is KafkaException kafka ? _group.Explain(kafka) : error);
            }
        }
    }

    private async Task StepAsync()
    {
        // A worker may report its assignment as what it runs only after it has stopped everything else.
        if (ReferenceEquals(_acknowledged, _current) && (_mustRejoin || IsAssignmentOutdated()))
            await JoinAsync();
        else if (_assignment is not null && NowMs >= _heartbeatAtMs)
            await HeartbeatAsync();
        else
            await _wakeup.WaitAsync(_assignment is null ? _heartbeatIntervalMs : Math.Max(_heartbeatAtMs - NowMs, 0));
    }

    private bool IsAssignmentOutdated() =>
        configs.Current.WorkChangedAt >= _assignment!.ConfigOffset
        || (_group.IsLeader && worker.Time.GetUtcNow().ToUnixTimeMilliseconds() >= _assignment.DelayedUntilMs);

    private async Task JoinAsync()
    {
        _mustRejoin = true;
        var running = _current.Assigned;
        var assignment = await _group.JoinAsync(new JoinMetadata(workerId, configs.Current.Offset, running), AssignAsync, _closing.Token);
        var own = assignment.Workers.FirstOrDefault(member => member.MemberId == _group.MemberId);
        _assignment = assignment;
        // Revoked work is assigned in the next rebalance. A restarted static member gets its predecessor's assignment, which is not meant for it.
        _mustRejoin = own is null || running.Except(own.Items).Any();
        _confirmedAtMs = NowMs;
        _heartbeatAtMs = NowMs + _heartbeatIntervalMs;
        _lastProblem = null;
        SetState(new MemberState(_group.Generation, own?.Items ?? [], _group.IsLeader && own is not null ? assignment : null));
        _joined.TrySetResult();
    }

    private async Task<Assignment> AssignAsync(IReadOnlyList<WorkerLoad> members)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(_sessionTimeoutMs), worker.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token, timeout.Token);
        var config = await configs.ReadAsync(limit.Token);
        var nowMs = worker.Time.GetUtcNow().ToUnixTimeMilliseconds();
        return Assignor.Assign(config, members, _assignment, nowMs, worker.Config.Get(DistributedKeys.RebalanceDelayMs));
    }

    private async Task HeartbeatAsync()
    {
        var heartbeat = _nextHeartbeat;
        var next = _nextHeartbeat = Background.NewCompletion(worker.Time);
        var sentAtMs = NowMs;
        try
        {
            await _group.ConfirmAsync(_closing.Token);
        }
        catch
        {
            // Callers that waited for this heartbeat wait for the next one.
            _ = CompleteAfterAsync(next.Task, heartbeat);
            throw;
        }
        _confirmedAtMs = sentAtMs;
        _heartbeatAtMs = sentAtMs + _heartbeatIntervalMs;
        _lastProblem = null;
        heartbeat.SetResult();
    }

    private static async Task CompleteAfterAsync(Task later, TaskCompletionSource earlier)
    {
        await later;
        earlier.SetResult();
    }

    private async Task OnFailureAsync(Exception error)
    {
        var code = (error as KafkaException)?.Code;
        if (code == ErrorCode.RebalanceInProgress)
        {
            _mustRejoin = true;
            _confirmedAtMs = NowMs;
            _heartbeatAtMs = NowMs + _heartbeatIntervalMs;
            return;
        }
        if (error is ConnectException)
            _joined.TrySetException(error);
        // The coordinator loads on the first start of a cluster, and moves in normal operation.
        var isRoutine = code is ErrorCode.CoordinatorLoadInProgress or ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator;
        if (!isRoutine && _lastProblem != error.Message)
            worker.Logger.LogWarning("The worker's group request failed and is retried: {Reason}", _lastProblem = error.Message);

        var isExpelled = code is ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration or ErrorCode.FencedInstanceId;
        if (_assignment is not null && (isExpelled || NowMs - _confirmedAtMs > _sessionTimeoutMs))
        {
            worker.Logger.LogWarning("The worker's session has expired. It stops its connectors and tasks until it has rejoined the group");
            _assignment = null;
            _mustRejoin = true;
            SetState(MemberState.Outside with { });
        }
        await Background.WhenEnded(Task.Delay(TimeSpan.FromMilliseconds(RetryBackoffMs), worker.Time, _closing.Token));
    }

    private void SetState(MemberState state)
    {
        _current = state;
        Changed?.Invoke();
    }
}

using Platform.Broker.Metadata;
using Platform.Broker.Quorum;
using Platform.Cluster.Diagnosis;

namespace Platform.Broker.Lifecycle;

/// <summary>What a broker tells the controller of itself when it registers.</summary>
internal sealed record BrokerIdentity(
    int BrokerId, string ClusterId, Uuid IncarnationId, string? Rack, IReadOnlyList<EndPoint> EndPoints, IReadOnlyList<Uuid> LogDirs)
{
    /// <summary>Epoch of the run before, when that ended in order; -1 otherwise.</summary>
    public long PreviousBrokerEpoch { get; init; } = -1;

    /// <summary>Directories that take no new replicas, which may change while the broker runs.</summary>
    public Func<IReadOnlyList<Uuid>> CordonedLogDirs { get; init; } = () => [];

    /// <summary>Directories that have failed since the start.</summary>
    public Func<IReadOnlyList<Uuid>> OfflineLogDirs { get; init; } = () => [];

    /// <summary>Reports stalled directories; null if there is nothing to report.</summary>
    public DiskWatch? Disks { get; init; }

    /// <summary>log.dir.failure.timeout.ms, and what is done when the controller has not heard of a failed directory by
    /// then: others would wait for a leader that cannot write.</summary>
    public (TimeSpan Limit, Action<Exception> GiveUp) LogDirFailure { get; init; } =
        (Timeout.InfiniteTimeSpan, static _ => { }
    );
}

/// <summary>Keeps this broker registered: registers, asks to be unfenced, sends heartbeats, and at the end asks to go.</summary>
internal sealed class BrokerLifecycleManager(
    BrokerIdentity identity, IControllerChannel controller, MetadataCache metadata, TimeSpan heartbeatInterval, TimeProvider time, ILogger logger)
{
    private const long NeverHeard = long.MinValue / 2;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);
    internal static readonly TimeSpan ShutdownLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CordonReportLimit = TimeSpan.FromSeconds(10);
    private readonly CancellationTokenSource _stopping = new();
    private readonly OfflineDirectoryReport _offline = new(identity, time);
    private Task _heartbeats = Task.CompletedTask;
    private TaskCompletionSource _urgent = Client.Background.NewCompletion(time);
    private long _heardAt = NeverHeard;
    private long _inTouchSince = NeverHeard;

    /// <summary>Epoch of the registration; -1 before it.</summary>
    public long BrokerEpoch { get; private set; } = -1;

    /// <summary>True when the controller lets this broker serve.</summary>
    public bool IsUnfenced { get; private set; }

    /// <summary>True while the controller cannot have fenced this broker and given its partitions to others unheard: it was asked less
    /// than a session ago, and answered. After a standstill it takes another heartbeat's time: the controller lets a broker in again
    /// before it has the metadata that say so.</summary>
    /// <param name="session">broker.session.timeout.ms.</param>
    public bool IsInTouch(TimeSpan session) => IsUnfenced && time.GetElapsedTime(Volatile.Read(ref _heardAt)) < session
        && time.GetElapsedTime(Volatile.Read(ref _inTouchSince)) >= heartbeatInterval;

    /// <summary>Registers and returns when the broker is unfenced; heartbeats go on in the background.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        logger.Registering(identity.BrokerId);
        BrokerEpoch = await RegisterAsync(cancellation);
        logger.Registered(identity.BrokerId, BrokerEpoch);
        while (!await BeatAsync(cancellation))
            await Task.Delay(RetryDelay, time, cancellation);
        logger.Unfenced(identity.BrokerId);
        _heartbeats = BeatForeverAsync();
    }

    /// <summary>Asks the controller to move leaderships away, and waits until it has and the other brokers know, as long
    /// as there is a quorum to ask; at most <see cref="ShutdownLimit"/>.</summary>
    public async Task StopAsync()
    {
        await StopBeatingAsync();
        if (BrokerEpoch < 0)
            return;
        using var limit = new CancellationTokenSource(ShutdownLimit, time);
        try
        {
            while (!await MayGoAsync(limit.Token))
                await Task.Delay(RetryDelay, time, limit.Token);
        }
        catch (OperationCanceledException)
        {
            logger.LeavingUnheard(identity.BrokerId, ShutdownLimit.TotalSeconds);
        }
        catch (Client.KafkaException error)
        {
            // The controller of this very process may be why it ends, when the disk of both is gone.
            logger.HeartbeatFailed(identity.BrokerId, error.Message);
        }
    }

    /// <summary>A log directory went offline: the controller hears of it at once. From any thread; returns at once.</summary>
    public void OnLogDirectoryFailed()
    {
        _offline.Expect();
        SendHeartbeat();
    }

    /// <summary>Sends the next heartbeat early. From any thread; returns at once.</summary>
    public void SendHeartbeat() => Volatile.Read(ref _urgent).TrySetResult();

    /// <summary>Returns when the controller knows which directories are cordoned. It learns that from heartbeats only. If
    /// none gets through in time, a later one reports the change.</summary>
    public async Task ReportCordonedDirectoriesAsync()
    {
        var startedAt = time.GetTimestamp();
        while (!IsCordonReported() && time.GetElapsedTime(startedAt) < CordonReportLimit && !_stopping.IsCancellationRequested)
        {
            SendHeartbeat();
            await Task.Delay(RetryDelay, time);
        }
    }

    /// <summary>Ends the heartbeats without a word.</summary>
    public async Task StopBeatingAsync()
    {
        await Client.Background.CancelAsync(time, _stopping);
        _offline.Dispose();
        await Client.Background.WhenEnded(_heartbeats);
    }

    private bool IsCordonReported()
    {
        var reported = metadata.Image.Cluster.Broker(identity.BrokerId)?.CordonedLogDirs ?? [];
        return reported.SequenceEqual(identity.CordonedLogDirs());
    }

    private async Task<long> RegisterAsync(CancellationToken cancellation)
    {
        var (request, isTold) = (Registration(), false);
        while (true)
        {
            var response = await TrySendAsync(request, cancellation);
            if (response is { ErrorCode: ErrorCode.None })
                return response.BrokerEpoch;
            if (response is not null && IsRefusal(response.ErrorCode))
                throw new BrokerStartException(
                    RefusalExplainer.Registration(response.ErrorCode, identity.BrokerId, identity.ClusterId));
            if (response is { ErrorCode: ErrorCode.DuplicateBrokerRegistration } && !isTold)
            {
                logger.DuplicateId(identity.BrokerId);
                isTold = true;
            }
            await Task.Delay(RetryDelay, time, cancellation);
        }
    }

    // Anything else ends: with the session of the process before, or with a controller that is busy or just about to fail.
    private static bool IsRefusal(ErrorCode code) => !code.IsRetriable()
        && code is not (ErrorCode.NotController or ErrorCode.DuplicateBrokerRegistration or ErrorCode.UnknownServerError);

    private BrokerRegistrationRequest Registration() => new()
    {
        BrokerId = identity.BrokerId,
        ClusterId = identity.ClusterId,
        IncarnationId = identity.IncarnationId,
        Rack = identity.Rack,
        LogDirs = [.. identity.LogDirs],
        PreviousBrokerEpoch = identity.PreviousBrokerEpoch,
        Listeners = [.. identity.EndPoints.Select(e => new BrokerRegistrationRequest.Listener
        {
            Name = e.ListenerName,
            Host = e.Host,
            Port = (ushort)e.Port,
            SecurityProtocol = (short)e.SecurityProtocol,
        })],
        Features = [.. SupportedFeatures.Registered.Select(f => new BrokerRegistrationRequest.Feature
        {
            Name = f.Key,
            MinSupportedVersion = f.Value.Min,
            MaxSupportedVersion = f.Value.Max,
        })],
    };

    // True when the broker is unfenced.
    private async Task<bool> BeatAsync(CancellationToken cancellation)
    {
        var askedAt = time.GetTimestamp();
        var response = await SendBeatAsync(wantShutDown: false, cancellation);
        if (response is { ErrorCode: ErrorCode.None })
            OnHeard(askedAt);
        return IsUnfenced = response is { ErrorCode: ErrorCode.None, IsFenced: false };
    }

    private void OnHeard(long askedAt)
    {
        if (_heardAt != NeverHeard && time.GetElapsedTime(_heardAt, askedAt) > 1.5 * heartbeatInterval)
            Volatile.Write(ref _inTouchSince, time.GetTimestamp());
        Volatile.Write(ref _heardAt, askedAt);
    }

    // A controller that does not know this broker any more has nothing to move.
    private async Task<bool> MayGoAsync(CancellationToken cancellation)
    {
        var response = await SendBeatAsync(wantShutDown: true, cancellation);
        return response is { ShouldShutDown: true } or { ErrorCode: ErrorCode.StaleBrokerEpoch or ErrorCode.BrokerIdNotRegistered };
    }

    private async Task<BrokerHeartbeatResponse?> SendBeatAsync(bool wantShutDown, CancellationToken cancellation)
    {
        var offline = identity.OfflineLogDirs();
        var request = new BrokerHeartbeatRequest
        {
            BrokerId = identity.BrokerId,
            BrokerEpoch = BrokerEpoch,
            CurrentMetadataOffset = metadata.Image.Offset,
            WantFence = false,
            WantShutDown = wantShutDown,
            CordonedLogDirs = [.. identity.CordonedLogDirs()],
            OfflineLogDirs = [.. offline],
        };
        identity.Disks?.Report(request);
        var response = await TrySendAsync(request, cancellation);
        if (response is { ErrorCode: ErrorCode.None })
        {
            _offline.OnHeard(offline);
            identity.Disks?.OnResponse(response);
        }
        if (response is { ErrorCode: not ErrorCode.None })
            logger.HeartbeatFailed(identity.BrokerId, RefusalExplainer.Heartbeat(response.ErrorCode));
        return response;
    }

    private async Task BeatForeverAsync()
    {
        using var timer = new PeriodicTimer(heartbeatInterval, time);
        var tick = timer.WaitForNextTickAsync(_stopping.Token).AsTask();
        while (true)
        {
            if (await Task.WhenAny(tick, Volatile.Read(ref _urgent).Task) == tick)
            {
                await tick;
                tick = timer.WaitForNextTickAsync(_stopping.Token).AsTask();
            }
            else
            {
                Volatile.Write(ref _urgent, Client.Background.NewCompletion(time));
            }
            await TryBeatAsync();
        }
    }

    // Whatever a controller answers, a broker that stops beating is fenced and nobody knows why.
    private async Task TryBeatAsync()
    {
        try
        {
            await BeatAsync(_stopping.Token);
        }
        catch (Client.KafkaException error)
        {
            logger.HeartbeatFailed(identity.BrokerId, error.Message);
        }
    }

    private async Task<TResponse?> TrySendAsync<TResponse>(IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : class, IResponse, new()
    {
        try
        {
            return await controller.SendAsync(request, cancellation: cancellation);
        }
        catch (Client.KafkaException error) when (error.IsRetriable)
        {
            logger.HeartbeatFailed(identity.BrokerId, error.Message);
            return null;
        }
    }
}

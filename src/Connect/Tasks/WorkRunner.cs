using Platform.Client.Network;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Connect.Plugins;
using Platform.Connect.Rest;
using Platform.Operations.Services;

namespace Platform.Connect.Tasks;

/// <summary>What a connector or task needs while it runs.</summary>
internal interface IRunControl
{
    TaskServices Services { get; }

    TaskCounters Counters { get; }

    /// <summary>The <see cref="Reconciliation.VersionOf"/> that it was started with.</summary>
    long Version { get; }

    /// <summary>The latest configs and target state of the connector.</summary>
    ConnectorEntry Connector { get; }

    /// <summary>Cancelled when it is to flush, commit and end.</summary>
    CancellationToken Stopping { get; }

    /// <summary>Cancelled when the time for that has run out.</summary>
    CancellationToken Aborting { get; }

    /// <inheritdoc cref="SinkTaskContext.DelayAbortFor"/>
    void DelayAbortFor(Task request);

    /// <summary>Reports a state. A retry that is in progress stays visible in the trace.</summary>
    void Report(WorkState state);

    /// <summary>Waits until <see cref="Connector"/> changes, it is stopped, or the timeout passes; -1 is no timeout.</summary>
    ValueTask WaitForChangeAsync(long timeoutMs);
}

/// <summary>Runs one connector or task on this worker, and keeps its status. A failure of the plugin is final. After Kafka has fenced or
/// lost one of its clients, it starts again from its committed offsets.</summary>
internal sealed class WorkRunner(WorkItem item, ClusterConfig config, TaskServices services, string workerId, bool isRestart) : IRunControl
{
    // Each change of a status is a record in the status topic, so the retained WAL is reported in steps.
    private const long WalStepBytes = 256 << 20;

    private const int MaxTraceLength = 32_000;

    /// <summary>Each new notice or count of skipped records is a record in the status topic.</summary>
    private const int DetailsIntervalMs = 1_000;

    /// <summary>The counts of a busy task always change, and a worker reads the status topic at its start.</summary>
    private const int RecordsIntervalMs = 60_000;

    private static readonly TimeSpan RestartBackoff = TimeSpan.FromSeconds(1);

    /// <summary>How long a stop waits for the cancelled calls of a plugin before it abandons the instance.</summary>
    private static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The default timeout of an HTTP sink's request. Our deployments give a worker 40 s to stop.</summary>
    private static readonly TimeSpan MaxRequestWait = TimeSpan.FromSeconds(30);

    private readonly Properties _properties =
        item.IsTask ? config.Connectors[item.Connector].Tasks.Configs[item.Task] : config.Connectors[item.Connector].Properties;
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _aborting = new();
    private readonly Wakeup _changed = new(services.Worker.Time);
    private readonly TaskNotices _notices = new();
    private readonly RecentRecordCounter _recent = new(services.Worker.Time);
    private volatile ConnectorEntry _connector = config.Connectors[item.Connector];
    private volatile WorkStatus _status = new(isRestart ? WorkState.Restarting : WorkState.Unassigned, workerId);
    private volatile Task _request = Task.CompletedTask;
    private ConnectorSetup? _setup;
    private long _nextDetailsMs = long.MinValue;
    private long _nextRecordsMs = services.Worker.Time.SteadyMs() + RecordsIntervalMs;
    private Task _run = Task.CompletedTask;

    public WorkItem Item => item;

    public WorkStatus Status => _status;

    /// <summary>Null until the plugin is found.</summary>
    public PluginInfo? Plugin => _setup?.Plugin;

    public TaskServices Services => services;

    public TaskCounters Counters { get; } = new();

    public long Version { get; } = Reconciliation.VersionOf(config, item);

    public ConnectorEntry Connector => _connector;

    public CancellationToken Stopping => _stopping.Token;

    public CancellationToken Aborting => _aborting.Token;

    private TimeProvider Time => services.Worker.Time;

    public void Start() => _run = Background.Run(Time, RunAsync);

    public RecordCounts CountRecords()
    {
        var (read, skipped) = (Counters.Read, Counters.Skipped);
        _recent.Observe(read, skipped);
        var recent = _recent.Current;
        // A sink reports its bad records before its put returns.
        var written = Math.Max(0, Counters.Written - Counters.Rejected);
        return new(read, written, skipped, Counters.DeadLetters, recent.Read, recent.Skipped);
    }

    public void Update(ConnectorEntry connector)
    {
        if (ReferenceEquals(connector, _connector))
            return;
        _connector = connector;
        _changed.Set();
    }

    public async Task StopAsync()
    {
        // A plugin's cancellation callback may block or throw.
        _ = Background.CancelAsync(Time, _stopping);
        _changed.Set();
        var timeout = services.Worker.Config.Duration(WorkerKeys.ShutdownTimeoutMs);
        await Background.WhenEnded(_run.WaitAsync(timeout, Time));
        // An operator who sets the timeout may depend on it, for example in a short grace period of a container.
        var isDefault = !services.Worker.Config.Values.IsSet(WorkerKeys.ShutdownTimeoutMs);
        if (isDefault && _request is { IsCompleted: false } request)
        {
            services.Worker.Logger.LogWarning("{Item} delays its stop until its last request has ended", item);
            await Background.WhenEnded(request.WaitAsync(MaxRequestWait - timeout, Time));
            if (request.IsCompleted)
                await Background.WhenEnded(_run.WaitAsync(timeout, Time));
        }
        if (_run.IsCompleted)
            return;
        services.Worker.Logger.LogWarning("{Item} did not stop in time, so its latest records may be repeated. "
            + "To wait longer, raise task.shutdown.graceful.timeout.ms", item);
        _ = Background.CancelAsync(Time, _aborting);
        await Background.WhenEnded(_run.WaitAsync(AbortTimeout, Time));
    }

    public void DelayAbortFor(Task request) => _request = request;

    public void Report(WorkState state)
    {
        var status = _status with { State = state };
        if (state != WorkState.Running || Time.SteadyMs() >= _nextDetailsMs)
        {
            status = WithDetails(status);
            _nextDetailsMs = Time.SteadyMs() + DetailsIntervalMs;
        }
        SetStatus(status);
    }

    public ValueTask WaitForChangeAsync(long timeoutMs) => Stopping.IsCancellationRequested ? ValueTask.CompletedTask : _changed.WaitAsync(timeoutMs);

    private static bool CanRestartAfter(KafkaException error) => error.IsRetriable || error.Code
        is ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch or ErrorCode.InvalidTxnState or ErrorCode.TransactionAbortable
        or ErrorCode.InvalidProducerIdMapping or ErrorCode.UnknownProducerId or ErrorCode.OutOfOrderSequenceNumber
        or ErrorCode.FencedInstanceId or ErrorCode.UnreleasedInstanceId;

    // The message comes first, because tools show only the start of a trace.
    private static string TraceOf(Exception error)
    {
        var lines = new List<string> { error is ConnectException ? error.Message : $"{error.GetType()}: {error.Message}" };
        for (var cause = error; cause is not null; cause = cause.InnerException)
        {
            lines.Add(cause == error ? "" : $"Caused by: {cause.GetType()}: {cause.Message}");
            lines.Add(cause.StackTrace ?? "");
        }
        return string.Join('\n', lines.Where(line => line.Length > 0));
    }

    private async Task RunAsync()
    {
        try
        {
            while (!await TryRunAsync())
            {
                await Task.Delay(RestartBackoff, Time, Stopping);
                // A worker that has lost the task must not fence its new owner.
                await services.Membership.ConfirmAsync(Stopping);
            }
        }
        catch (OperationCanceledException) when (Stopping.IsCancellationRequested)
        {
            // This is how a stop ends a call that waits.
        }
        catch (Exception error)
        {
            var trace = WithoutSecrets(TraceOf(error));
            services.Worker.Logger.LogError("{Item} has failed, and stays failed until it is restarted: {Trace}", item, trace);
            SetStatus(WithDetails(_status) with
            {
                State = WorkState.Failed,
                Trace = trace,
                FailedRecord = (error as RecordFailedException)?.Position,
            });
        }
    }

    private async Task<bool> TryRunAsync()
    {
        var setup = _setup = new ConnectorSetup(services.Worker, item, _properties) { Notices = _notices };
        _ = setup.Context;
        long? tasksOffset = item.IsTask && setup.Plugin.Kind == PluginKind.Source ? Version : null;
        SetStatus(_status with { Version = setup.Plugin.Version, Trace = null, TasksOffset = tasksOffset });
        var retrier = new Retrier(setup, Counters, OnRetry);
        try
        {
            if (!item.IsTask)
                await new ConnectorLoop(setup, this, retrier).RunAsync();
            else if (setup.Plugin.Kind == PluginKind.Source)
                await new SourceLoop(setup, this, retrier).RunAsync();
            else
                await new SinkLoop(setup, this, retrier).RunAsync();
            return true;
        }
        catch (KafkaException error) when (CanRestartAfter(error))
        {
            setup.Logger.LogWarning("Restarting from the committed offsets: {Reason}", error.Message);
            SetStatus(_status with { State = WorkState.Restarting, Trace = WithoutSecrets(error.Message) });
            return false;
        }
    }

    private void OnRetry(string? cause)
    {
        var state = _status.State == WorkState.Unassigned ? WorkState.Restarting : _status.State;
        SetStatus(_status with { State = state, Trace = cause is null ? null : WithoutSecrets(cause) });
    }

    private WorkStatus WithDetails(WorkStatus status) => status with
    {
        SkippedRecords = Counters.Skipped,
        Records = item.IsTask ? RecordsToPublish(status) : null,
        RetainedWalBytes = Counters.RetainedBytes / WalStepBytes * WalStepBytes,
        Warning = _notices.Warning is { } warning ? WithoutSecrets(warning) : null,
        Snapshot = _notices.Snapshot is { } snapshot ? WithoutSecrets(snapshot) : null,
    };

    // A new skipped record changes the status anyway, so its counts are published at once.
    private RecordCounts? RecordsToPublish(WorkStatus published)
    {
        var counts = CountRecords();
        if (counts.Skipped == published.SkippedRecords && Time.SteadyMs() < _nextRecordsMs)
            return published.Records;
        _nextRecordsMs = Time.SteadyMs() + RecordsIntervalMs;
        return counts;
    }

    private string WithoutSecrets(string text)
    {
        text = _setup?.Secrets.Apply(text) ?? text;
        text = text.ReplaceLineEndings("\n");
        // The status must fit in a record. A lone surrogate would not survive the topic, and the worker would rewrite the status forever.
        return string.Concat(text.EnumerateRunes().Take(MaxTraceLength));
    }

    private void SetStatus(WorkStatus status)
    {
        if (status == _status)
            return;
        _status = status;
        services.OnStatusChanged();
    }
}

using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>The clients and tasks of a worker from its joining to its first failure. Nothing in it is reused after an exception.</summary>
internal sealed class WorkerSession : ITaskOwner, IAsyncDisposable
{
    private const int MaxIdleWaitMs = 500;
    private const int AssignmentWaitMs = 10_000;

    /// <summary>The wait while something else than the input can make progress: a restoration, a timer, or a join that waits for a fetch.</summary>
    private const int BusyWaitMs = 20;

    /// <summary>A worker without input frees its caches after this time.</summary>
    private const int IdleEvictionMs = 30_000;

    private readonly AppRuntime _app;
    private readonly IMembership _membership;
    private readonly TaskEnvironment _environment;
    private readonly InputFetcher _fetcher;
    private readonly ChangelogReader _changelogs;
    private readonly ResultWriter _writer;
    private readonly TaskCommitter _committer;
    private readonly TaskTurns _turns;
    private readonly WatermarkTracker[] _watermarks;
    private readonly TableTracker[] _tables;
    private readonly Recovery _recovery;
    private readonly CancellationTokenSource _closed = new();
    private readonly long _maxCacheBytes;
    private readonly long _startedMs;
    private readonly Dictionary<TaskId, StreamTask> _tasks = [];
    private readonly List<StreamTask> _running = [];
    private long _nextCommitMs;
    private long _lastRecordMs;
    private bool _hasProcessed;
    private bool _isRestoring;

    public WorkerSession(AppRuntime app, string workerId, IMembership membership, Recovery recovery)
    {
        _app = app;
        _membership = membership;
        _startedMs = app.Time.SteadyMs();
        _recovery = recovery;
        _environment = app.CreateEnvironment();
        // After an offset that is out of range, the next session decides how the task continues.
        var consumer = app.Options.ConsumerOptionsFor($"{app.Plan.ApplicationId}-consumer") with
        {
            FailsOutOfRange = true,
        };
        var merges = app.Options.HasSingleTask || app.Plan.Subtopologies.Any(static part => part.Sources.Count > 1);
        _fetcher = new(merges ? InputFetcher.ForMerging(consumer) : consumer, app.Options.MaxTaskIdle);
        _changelogs = new(app.RestoreConsumerOptions);
        _writer = new(app, workerId, _environment, recovery)
        {
            KeepAlive = cancellation => membership.KeepAliveAsync(this, cancellation),
            OwnsTasks = () => membership.IsConfirmed,
        };
        _committer = new(app, _environment, _fetcher, _writer, recovery);
        _turns = new(app, _environment, _writer);
        var steps = app.Plan.Steps.Where(app.Flow.HasWatermark);
        _watermarks = [.. steps.Select(step => new WatermarkTracker(app, step, _fetcher))];
        _tables = [.. app.Flow.WaitingJoins.Select(join => new TableTracker(app, join, _fetcher))];
        _maxCacheBytes = Math.Max(AppRuntime.MinCacheBytes, app.Options.CacheBytes / app.Options.Threads);
    }

    /// <summary>Whether the worker has joined its group and all its active tasks are restored.</summary>
    public bool IsRunning { get; private set; }

    private long CacheBytes => Math.Min(_maxCacheBytes, _app.BufferBytes);

    /// <summary>Whether a failure now leaves the running tasks intact, such as a failure of the schema registry.</summary>
    private bool IsBetweenRecords =>
        _isRestoring || _running.SelectMany(static task => task.Inputs).Any(static input => input.IsDecoding);

    /// <summary>Runs until <paramref name="stop"/>, and then commits. Only <paramref name="abort"/> interrupts a commit.</summary>
    public async Task RunAsync(CancellationToken stop, CancellationToken abort)
    {
        try
        {
            await LoopAsync(stop, abort);
        }
        catch (Exception) when (IsBetweenRecords && !abort.IsCancellationRequested)
        {
            await Background.WhenEnded(CommitBeforeFailingAsync(abort));
            throw;
        }
        catch (KafkaException error) when (Recovery.RejectionIn(error) is { } rejection)
        {
            // A broker rejects a whole batch, so the record is not known exactly.
            var ranges = string.Join(", ", _running.SelectMany(UncommittedRangesOf));
            throw new StreamsException($"A broker rejected a result of the records at {ranges}: {rejection.Message}", error);
        }
    }

    public IReadOnlyList<TaskProgress> Progress() =>
    [
        .. _tasks.Values.Where(static task => task.Start is not null && task.Changelogs.Count > 0).Select(task =>
            new TaskProgress(task.Id, task.Changelogs.Sum(static changelog => changelog.Position), task.Changelogs.Sum(_changelogs.EndOf))),
    ];

    public async Task ApplyAsync(TaskAssignment assignment, CancellationToken cancellation)
    {
        var revoked = _tasks.Values.Where(task => !(task.IsActive ? assignment.Active : assignment.Standby).Contains(task.Id)).ToList();
        if (revoked.Exists(_running.Contains))
            await CommitAsync(cancellation);
        foreach (var task in revoked)
            await CloseAsync(task);
        Task<CommitHistory>? history = null;
        foreach (var id in assignment.Active.Concat(assignment.Standby).Where(id => !_tasks.ContainsKey(id)))
        {
            var isActive = assignment.Active.Contains(id);
            if (isActive)
                history ??= CommitHistory.ReadAsync(_app, _closed.Token);
            _tasks[id] = new StreamTask(_app, id, isActive ? history : null);
            if (isActive)
                _app.ActiveTasks[id] = _tasks[id];
        }
    }

    public async ValueTask DisposeAsync()
    {
        IsRunning = false;
        await _closed.CancelAsync();
        foreach (var watermark in _watermarks)
            await Background.WhenEnded(watermark.Reading);
        foreach (var table in _tables)
            await Background.WhenEnded(table.Reading);
        foreach (var task in _tasks.Values.ToList())
            await CloseAsync(task);
        await _writer.DisposeAsync();
        await _changelogs.DisposeAsync();
        await _fetcher.DisposeAsync();
    }

    private async Task LoopAsync(CancellationToken stop, CancellationToken abort)
    {
        await _writer.InitializeAsync(stop);
        var hasWork = false;
        while (!stop.IsCancellationRequested)
        {
            var heartbeatInMs = await _membership.PollAsync(this, abort);
            _fetcher.MaxBufferBytes = _changelogs.MaxBufferBytes = _app.BufferBytes;
            var isRestoring = await RestoreAsync(abort);
            // A task commits before its first record, so that state or results never exist without a position.
            if (_running.Exists(static task => task.Committed is null && task.Inputs.Length > 0))
                await CommitAsync(abort);
            if (!await FetchAsync(hasWork || isRestoring ? 0 : WaitMs(heartbeatInMs), stop))
                break;
            hasWork = await ProcessAsync(abort);
            if (IsCommitDue())
                await CommitAsync(abort);
        }
        await CommitAsync(abort);
    }

    // A worker that has just joined may only be waiting for the task on which it failed before.
    private bool HasNothingToProcess() => _running.Count == 0
        ? _app.Time.SteadyMs() - _startedMs > AssignmentWaitMs
        : _running.SelectMany(static task => task.Inputs).All(static input => input.IsEmpty && input.IsFetchedToEnd);

    private bool IsCommitDue() => _app.Time.SteadyMs() >= _nextCommitMs
        || _running.Sum(static task => task.Graph!.CachedBytes) + _turns.LargeInputBytes > CacheBytes
        || _running.Sum(static task => task.Graph!.PendingUpdates) >= _committer.MaxPendingUpdates;

    private IEnumerable<string> UncommittedRangesOf(StreamTask task)
    {
        foreach (var input in task.Inputs)
        {
            var first = task.Committed?.InputOffsetOf(task.NameOf(input.Partition)) ?? task.Start!.Inputs[input.Partition];
            if (_fetcher.NextOffsetOf(input) is { } next && next > first)
                yield return $"offsets {first} to {next - 1} of {input.Partition}";
        }
    }

    private int WaitMs(int heartbeatInMs)
    {
        var isBusy = !IsRunning || _running.Exists(static task => task.Graph!.UsesWallClock || Array.Exists(task.Inputs, static input => !input.IsEmpty));
        var now = _app.Time.SteadyMs();
        // After a short idle time all is committed, so a short commit interval need not wake the worker.
        var commitInMs = now - _lastRecordMs < _app.Options.CommitIntervalMs + MaxIdleWaitMs ? Math.Max(1, _nextCommitMs - now) : MaxIdleWaitMs;
        return (int)Math.Min(Math.Min(heartbeatInMs, commitInMs), isBusy ? BusyWaitMs : MaxIdleWaitMs);
    }

    private async Task<bool> FetchAsync(int waitMs, CancellationToken stop)
    {
        try
        {
            await _fetcher.PollAsync(TimeSpan.FromMilliseconds(waitMs), stop);
            return true;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return false;
        }
    }

    // Returns true if it has applied changelog records.
    private async Task<bool> RestoreAsync(CancellationToken cancellation)
    {
        _isRestoring = true;
        foreach (var task in _tasks.Values)
            task.TryOpen(_changelogs);
        var hasApplied = await _changelogs.PollAsync(TimeSpan.Zero, cancellation);
        foreach (var task in _tasks.Values)
        {
            if (!_app.Globals.IsLoaded || !task.TryRun(_changelogs, _environment))
                continue;
            _running.Add(task);
            // The offsets were checked in these leader epochs, so the consumer detects any later truncation.
            var start = task.Start!;
            foreach (var input in task.Inputs)
                _fetcher.Add(input, start.Inputs[input.Partition], start.Logs[input.Partition].LeaderEpoch);
        }
        IsRunning = _membership.HasJoined && _running.Count == _tasks.Values.Count(static task => task.IsActive);
        _isRestoring = false;
        return hasApplied;
    }

    // Returns true if a task has records left that it could process.
    private async Task<bool> ProcessAsync(CancellationToken cancellation)
    {
        if (await _turns.RunAsync(_running, _committer.MaxPendingUpdates, cancellation) > 0)
        {
            _lastRecordMs = _app.Time.SteadyMs();
            _hasProcessed = true;
        }
        foreach (var watermark in _watermarks)
            watermark.Update(_running, _closed.Token);
        foreach (var table in _tables)
            table.Update(_running, _closed.Token);
        var hasWork = false;
        foreach (var task in _running)
        {
            task.Lag = task.Inputs.Sum(_fetcher.LagOf);
            hasWork |= InputPartition.Earliest(task.Inputs) is not null;
            hasWork |= task.Graph!.FindClockToAdvance() is not null;
        }
        return hasWork;
    }

    private async Task CommitAsync(CancellationToken cancellation)
    {
        await _committer.CommitAsync(_running, _membership, cancellation);
        _turns.LargeInputBytes = 0;
        if (IsRunning && (_hasProcessed || HasNothingToProcess()))
            _recovery.OnProgress();
        var now = _app.Time.SteadyMs();
        TaskGraph.Trim(_running.ConvertAll(static task => task.Graph!), now - _lastRecordMs > IdleEvictionMs ? 0 : CacheBytes);
        _nextCommitMs = now + _app.Options.CommitIntervalMs;
    }

    // Otherwise each new session would repeat the records that precede the failure.
    private async Task CommitBeforeFailingAsync(CancellationToken cancellation)
    {
        if (_hasProcessed)
            await _committer.CommitAsync(_running, _membership, cancellation);
        _recovery.OnFinalCommit();
    }

    private async Task CloseAsync(StreamTask task)
    {
        _tasks.Remove(task.Id);
        _running.Remove(task);
        _app.ActiveTasks.TryRemove(new(task.Id, task));
        foreach (var input in task.Inputs)
            _fetcher.Remove(input);
        await task.CloseAsync(_changelogs);
    }
}

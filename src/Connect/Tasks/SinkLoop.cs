using System.Runtime.ExceptionServices;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Connect.Plugins;

namespace Platform.Connect.Tasks;

/// <summary>Runs a sink task: consumes, converts and transforms records, puts them into the task, and commits what it allows.</summary>
internal sealed class SinkLoop(ConnectorSetup setup, IRunControl control, Retrier retrier) : SinkTaskContext(setup.Context), IRebalanceListener
{
    private const int MinPollMs = 50;
    private const int MaxPollMs = 1_000;

    /// <summary>The worker abandons an aborted task after about this time.</summary>
    private static readonly TimeSpan AbortedCommitTimeout = TimeSpan.FromSeconds(1);

    private readonly ErrorHandler _errors = new(setup, control.Counters);
    private readonly int _flushIntervalMs = setup.Worker.Config.Get(WorkerKeys.FlushIntervalMs);
    private readonly Dictionary<TopicPartition, long> _seeks = [];
    private SinkBatch _batch = new([]);

    /// <summary>The batch of the previous put, which a task may still be writing.</summary>
    private SinkBatch _previous = new([]);
    private long _commitAtMs;
    private bool _isConsumerPaused;

    /// <summary>An exception of the task inside a rebalance callback. It is thrown after the consumer's poll.</summary>
    private ExceptionDispatchInfo? _rebalanceFailure;

    // These exist while RunAsync runs, which is the only time that the task or the consumer can call back.
    private KafkaConsumer _consumer = null!;
    private OffsetResets _resets = null!;
    private SinkOffsets _offsets = null!;
    private RecordPipeline _pipeline = null!;
    private DeadLetterQueue? _deadLetters;

    /// <summary>Null before the task has started, and after it has failed or stopped.</summary>
    private SinkTask? _task;

    internal override IEnumerable<IReadOnlyDictionary<string, string>> ConnectorConfigs =>
        control.Services.Configs.Current.Connectors.Values.Select(connector => connector.Properties);

    internal override CancellationToken Stopping => control.Stopping;

    private long NowMs => setup.Worker.Time.SteadyMs();

    public async Task RunAsync()
    {
        using var pipeline = _pipeline = new RecordPipeline(setup);
        await using var deadLetters = _deadLetters = await DeadLetterQueue.OpenAsync(setup, control.Stopping);
        var options = await SinkConsumer.OptionsAsync(setup, control.Stopping);
        _resets = new OffsetResets(Plugin, options);
        _consumer = _resets.CreateConsumer();
        _offsets = new SinkOffsets(setup, _consumer, _resets, control.Counters);
        try
        {
            var connector = (SinkConnector)setup.Connector;
            await using var task =
                await retrier.StartAsync(() => connector.CreateTask(this), created => created.StartAsync(control.Stopping), control.Stopping);
            _task = task;
            SinkConsumer.Subscribe(_consumer, Config, this);
            await PutAndCommitAsync();
            await task.CloseAsync([.. _offsets.Owned], control.Aborting);
        }
        catch (KafkaException error) when (error.IsDenied())
        {
            throw SinkConsumer.ExplainDenial(error, options);
        }
        finally
        {
            _task = null;
            // Leaving lets the other tasks take over the partitions at once.
            await Background.WhenEnded(_consumer.CloseAsync(GroupMembershipOperation.LeaveGroup).AsTask().WaitAsync(control.Aborting));
        }
    }

    public override async ValueTask ReportErrorAsync(SinkRecord record, Exception error, CancellationToken cancellation)
    {
        var batch = !_batch.Contains(record) && _previous.Contains(record) ? _previous : _batch;
        if (!batch.Reported.Add((record.Origin, record.Offset)))
            return;
        var stage = new Stage(Stage.Put, setup.Plugin.Name);
        _errors.OnSinkError(stage, error, record.Origin, record.Offset, record.Timestamp);
        control.Counters.Rejected++;
        if (_deadLetters is null)
            return;
        var original = batch.OriginalOf(record) ?? await _pipeline.SerializeAsync(record, cancellation);
        await _deadLetters.SendAsync(original, record.Origin, record.Offset, stage, error, cancellation);
        control.Counters.DeadLetters++;
    }

    internal override void CountSkipped(SinkRecord record)
    {
        if (!_batch.Reported.Add((record.Origin, record.Offset)))
            return;
        control.Counters.Skipped++;
        control.Counters.Rejected++;
    }

    internal override void DelayAbortFor(Task request) => control.DelayAbortFor(request);

    internal override void MarkProcessed(SinkRecord record) => _offsets.MoveTo(record.Origin, record.Offset + 1);

    internal override ValueTask<OffsetAndMetadata> CommittedByAsync(
        string connector, TopicPartition partition, CancellationToken cancellation) =>
        _offsets.CommittedByAsync(control.Services.Configs.Current, connector, partition, cancellation);

    internal override Uuid TopicIdOf(string topic) => _consumer.TopicIdOf(topic);

    public override void Seek(TopicPartition partition, long offset) => _seeks[partition] = offset;

    public override void RequestCommit() => _commitAtMs = long.MinValue;

    public override async ValueTask<bool> TryCommitAsync(IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, CancellationToken cancellation)
    {
        if (_deadLetters is not null)
            await _deadLetters.FlushAsync(cancellation);
        return await _offsets.TryCommitAsync(offsets, cancellation);
    }

    public override ValueTask<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> CommittedAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) =>
        _offsets.CommittedAsync(partitions, cancellation);

    public ValueTask OnPartitionsAssignedAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) =>
        InRebalanceAsync(partitions, async task =>
        {
            if (_isConsumerPaused)
                _consumer.Pause(partitions);
            await _offsets.AddAsync(partitions, control.Aborting);
            await retrier.RunAsync(() => task.OpenAsync(partitions, control.Aborting), control.Stopping);
            ApplySeeks();
        });

    public ValueTask OnPartitionsRevokedAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) =>
        InRebalanceAsync(partitions, async task =>
        {
            await CommitAsync();
            await CloseAsync(task, partitions);
        });

    public ValueTask OnPartitionsLostAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) =>
        InRebalanceAsync(partitions, task => CloseAsync(task, partitions));

    private async ValueTask InRebalanceAsync(IReadOnlyCollection<TopicPartition> partitions, Func<SinkTask, Task> callback)
    {
        if (_task is null || _rebalanceFailure is not null || partitions.Count == 0)
            return;
        try
        {
            await callback(_task);
        }
        catch (Exception error)
        {
            _rebalanceFailure = ExceptionDispatchInfo.Capture(error);
        }
    }

    private async Task CloseAsync(SinkTask task, IReadOnlyCollection<TopicPartition> partitions)
    {
        _batch.Remove(partitions.ToHashSet());
        await task.CloseAsync(partitions, control.Aborting);
        _offsets.Remove(partitions);
    }

    private async Task PutAndCommitAsync()
    {
        try
        {
            await PutUntilStoppedAsync();
            await CommitAsync();
        }
        catch (ConnectException) when (_rebalanceFailure is null)
        {
            // Otherwise, the restart after a remedy would repeat every record since the last commit.
            await CommitAfterFailureAsync(control.Aborting);
            throw;
        }
        catch (OperationCanceledException) when (control.Aborting.IsCancellationRequested && _rebalanceFailure is null)
        {
            // Otherwise, one slow request would make the successor repeat every record since the last commit.
            using var timeout = new CancellationTokenSource(AbortedCommitTimeout, setup.Worker.Time);
            await CommitAfterFailureAsync(timeout.Token);
            throw;
        }
    }

    private async Task CommitAfterFailureAsync(CancellationToken cancellation)
    {
        try
        {
            await CommitAsync(await _task!.PreCommitAfterFailureAsync(_offsets.Processed, cancellation), cancellation);
        }
        catch (Exception error)
        {
            // The status must show the first failure.
            setup.Logger.LogWarning("The last offsets before the failure were not committed: {Reason}", error.Message);
        }
    }

    private async Task PutUntilStoppedAsync()
    {
        _commitAtMs = NowMs + _flushIntervalMs;
        var hadRecords = false;
        while (!control.Stopping.IsCancellationRequested)
        {
            var isPaused = control.Connector.Target != TargetState.Started;
            if (NowMs >= _commitAtMs || (isPaused && !_isConsumerPaused))
                await CommitAsync();
            control.Report(isPaused ? WorkState.Paused : WorkState.Running);
            SetConsumerPaused(isPaused);
            // An early empty put tells a task that buffers that no more records are waiting.
            var consumed = await PollAsync(hadRecords ? MinPollMs : Math.Clamp(_commitAtMs - NowMs, MinPollMs, MaxPollMs));
            hadRecords = consumed.Count > 0;
            control.Counters.Read += consumed.Count;
            if (isPaused || control.Stopping.IsCancellationRequested)
                continue;
            _batch = new SinkBatch(consumed);
            await DeliverAsync();
            _batch = new SinkBatch([]);
            await Task.Yield();
        }
    }

    private async ValueTask<IReadOnlyList<ConsumeResult>> PollAsync(long timeoutMs)
    {
        IReadOnlyList<ConsumeResult> consumed = [];
        try
        {
            consumed = await _resets.PollAsync(_consumer, TimeSpan.FromMilliseconds(timeoutMs), control.Stopping);
        }
        catch (OperationCanceledException) when (control.Stopping.IsCancellationRequested)
        {
            // The loop ends, and commits what was put before.
        }
        _rebalanceFailure?.Throw();
        return consumed;
    }

    private async Task DeliverAsync()
    {
        while (!control.Stopping.IsCancellationRequested)
        {
            try
            {
                var badRecord = await ConvertAsync();
                await PutAsync();
                _previous = _batch;
                retrier.OnSuccess();
                if (badRecord is null)
                    return;
                // The task then restarts at the bad record, and does not repeat those before it.
                await CommitAsync();
                throw badRecord;
            }
            catch (RetriableException error)
            {
                await BackOffAsync(retrier.OnFailure(error));
            }
            catch (OperationCanceledException error) when (error.CancellationToken == Stopping)
            {
                // The task has left its put early, and the loop commits the records that it has marked.
                return;
            }
        }
    }

    // The consumer keeps polling, so that it stays in the group and takes part in rebalances.
    private async Task BackOffAsync(TimeSpan backoff)
    {
        SetConsumerPaused(true);
        var retryAtMs = NowMs + (long)backoff.TotalMilliseconds;
        while (!control.Stopping.IsCancellationRequested && (NowMs < retryAtMs || control.Connector.Target != TargetState.Started))
        {
            control.Report(control.Connector.Target == TargetState.Started ? WorkState.Running : WorkState.Paused);
            await PollAsync(NowMs < retryAtMs ? Math.Min(retryAtMs - NowMs, MaxPollMs) : MaxPollMs);
        }
    }

    /// <summary>Converts the rest of the batch. It stops at a bad record that may not be skipped, and returns that failure.</summary>
    private async ValueTask<RecordFailedException?> ConvertAsync()
    {
        while (!_batch.IsConverted)
        {
            var consumed = _batch.Next;
            try
            {
                var record = await _pipeline.DeserializeAsync(consumed, _task!.AcceptsJsonText, control.Aborting);
                _batch.Advance(_pipeline.Transform(record));
            }
            catch (Exception error) when (ErrorHandler.IsAboutRecord(error))
            {
                if (await SkipAsync(consumed, error) is { } failure)
                    return failure;
                _batch.Advance(null);
            }
        }
        return null;
    }

    private async ValueTask<RecordFailedException?> SkipAsync(ConsumeResult consumed, Exception error)
    {
        try
        {
            _errors.OnSinkError(_pipeline.CurrentStage, error, consumed.TopicPartition, consumed.Offset, consumed.Timestamp);
        }
        catch (RecordFailedException failure)
        {
            return failure;
        }
        if (_deadLetters is null)
            return null;
        await _deadLetters.SendAsync(SinkBatch.CopyOf(consumed), consumed.TopicPartition, consumed.Offset, _pipeline.CurrentStage, error, control.Aborting);
        control.Counters.DeadLetters++;
        return null;
    }

    private async ValueTask PutAsync()
    {
        await _task!.PutAsync(_batch.Records, control.Aborting);
        control.Counters.Written += _batch.Records.Count;
        foreach (var (partition, offset) in _batch.Ends)
        {
            _offsets.MoveTo(partition, offset);
            control.Services.OnTopicUsed(setup.Item, partition.Topic);
        }
        ApplySeeks();
    }

    private void ApplySeeks()
    {
        foreach (var (partition, offset) in _seeks.Where(seek => _offsets.Owned.Contains(seek.Key)))
        {
            _consumer.Seek(partition, offset);
            _offsets.MoveTo(partition, offset);
        }
        _seeks.Clear();
    }

    private void SetConsumerPaused(bool isPaused)
    {
        if (isPaused == _isConsumerPaused)
            return;
        _isConsumerPaused = isPaused;
        if (isPaused)
            _consumer.Pause(_consumer.Assignment);
        else
            _consumer.Resume(_consumer.Assignment);
    }

    private async Task CommitAsync()
    {
        _commitAtMs = NowMs + _flushIntervalMs;
        if (_offsets.Processed.Count == 0)
            return;
        var allowed = await PreCommitAsync(new Dictionary<TopicPartition, long>(_offsets.Processed));
        await CommitAsync(allowed, control.Aborting);
    }

    private async Task CommitAsync(IReadOnlyDictionary<TopicPartition, long> allowed, CancellationToken cancellation)
    {
        if (_deadLetters is not null)
            await _deadLetters.FlushAsync(cancellation);
        await _offsets.CommitAsync(allowed, _task!.OffsetMetadata, cancellation);
        ApplySeeks();
    }

    // A success here must not reset the retries of a put that keeps failing.
    private async ValueTask<IReadOnlyDictionary<TopicPartition, long>> PreCommitAsync(Dictionary<TopicPartition, long> processed)
    {
        try
        {
            return await _task!.PreCommitAsync(processed, control.Aborting);
        }
        catch (RetriableException error)
        {
            await retrier.BackOffAsync(error, control.Stopping);
            return await retrier.RunAsync(() => _task!.PreCommitAsync(processed, control.Aborting), control.Stopping);
        }
    }
}

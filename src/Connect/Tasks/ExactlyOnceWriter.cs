using Platform.Client.Producing;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Connect.Plugins;
using Platform.Connect.Storage;

namespace Platform.Connect.Tasks;

/// <summary>Writes records and their source offsets in one transaction (KIP-618).</summary>
internal sealed class ExactlyOnceWriter(ConnectorSetup setup, IRunControl control, ConnectorOffsets offsets)
    : SourceWriter(setup, control, offsets, OptionsOf(setup))
{
    private static readonly TimeSpan AbortTimeout = TimeSpan.FromSeconds(2);

    private readonly TransactionBoundary _boundary = setup.Config.Get(SourceKeys.Boundary);
    private readonly long _intervalMs = IntervalOf(setup);
    private bool _isOpen;
    private long _committedAtMs;

    private TopicLog OffsetTopic => (TopicLog)Offsets.Primary.Log;

    public override async Task<bool> PrepareAsync()
    {
        if (!await WaitUntilFencedAsync())
            return false;
        try
        {
            await Producer.InitTransactionsAsync(Control.Stopping);
        }
        catch (KafkaException error) when (error.IsDenied())
        {
            throw ExplainFailure(error);
        }
        _committedAtMs = NowMs;
        // A newer generation may have done its fencing before this producer existed.
        return TasksIn(await Control.Services.Configs.ReadAsync(Control.Stopping)) is not null;
    }

    public override async ValueTask OnBoundaryAsync(bool isCommit)
    {
        if (_boundary != TransactionBoundary.Connector)
            return;
        if (!isCommit && _isOpen)
        {
            await Producer.AbortTransactionAsync(Control.Aborting);
            _isOpen = false;
        }
        await CommitAsync(isAborted: !isCommit);
    }

    // Only the connector knows whether its open transaction is complete.
    public override ValueTask FlushAsync(bool isFailed) =>
        isFailed || (_isOpen && _boundary == TransactionBoundary.Connector) ? ValueTask.CompletedTask : CommitAsync();

    public override async ValueTask DisposeAsync()
    {
        // Consumers would otherwise wait for the transaction's timeout.
        if (_isOpen && !Producer.IsFenced)
        {
            using var timeout = new CancellationTokenSource(AbortTimeout, Setup.Worker.Time);
            await Background.WhenEnded(Producer.AbortTransactionAsync(timeout.Token));
        }
        await base.DisposeAsync();
    }

    protected override ValueTask OnPollEndedAsync()
    {
        if (Batch.Error is { } error)
            throw ExplainFailure(error);
        var elapsedMs = NowMs - _committedAtMs;
        // Offsets without records are not urgent, and an idle source must not run one transaction after the other.
        if (!_isOpen)
            return elapsedMs >= FlushIntervalMs ? CommitAsync() : ValueTask.CompletedTask;
        var isDue = _boundary == TransactionBoundary.Poll || (_boundary == TransactionBoundary.Interval && elapsedMs >= _intervalMs);
        return isDue ? CommitAsync() : ValueTask.CompletedTask;
    }

    protected override void BeforeSend()
    {
        if (_isOpen)
            return;
        Producer.BeginTransaction();
        _isOpen = true;
    }

    protected override void CheckTopic(string topic)
    {
        if (topic == OffsetTopic.Topic)
            throw new ConnectException($"A source task may not produce to its own offset topic '{topic}' when exactly-once support is enabled.");
    }

    private static long IntervalOf(ConnectorSetup setup) =>
        setup.Config.Get(SourceKeys.BoundaryIntervalMs) ?? setup.Worker.Config.Get(WorkerKeys.FlushIntervalMs);

    private static ProducerOptions OptionsOf(ConnectorSetup setup)
    {
        var options = setup.Clients.Producer(setup.Item) with
        {
            TransactionalId = ZombieFencing.TransactionalId(setup.Worker.Config, setup.Item),
            EnableIdempotence = true,
        };
        // With the defaults, a transaction would time out just when its interval ends.
        var defaultTimeoutMs = new ProducerOptions().TransactionTimeoutMs;
        if (setup.Config.Get(SourceKeys.Boundary) != TransactionBoundary.Interval || options.TransactionTimeoutMs != defaultTimeoutMs)
            return options;
        return options with { TransactionTimeoutMs = (int)Math.Min(IntervalOf(setup) + defaultTimeoutMs, int.MaxValue) };
    }

    /// <summary>This task's generation; null if it has been replaced.</summary>
    private TaskSet? TasksIn(ClusterConfig config) =>
        config.Contains(Setup.Item) && config.Connectors[Setup.Item.Connector].Tasks is var tasks && tasks.Offset == Control.Version ? tasks : null;

    // One task does the fencing for all. If each did, they would fence each other.
    private async Task<bool> WaitUntilFencedAsync()
    {
        var configs = Control.Services.Configs;
        while (await configs.ReadAsync(Control.Stopping) is var config && TasksIn(config) is { } tasks)
        {
            if (tasks.IsFenced)
                return true;
            if (Setup.Item.Task == 0)
            {
                await ZombieFencing.FenceAllAsync(Setup, config, Control.Stopping);
                await configs.WriteAsync([ConfigRecords.Fencing(Setup.Item.Connector, tasks)], Control.Stopping);
            }
            else
                await Control.WaitForChangeAsync(Timeout.Infinite);
        }
        return false;
    }

    private async ValueTask CommitAsync(bool isAborted = false)
    {
        var batch = TakeBatch();
        _committedAtMs = NowMs;
        try
        {
            foreach (var entry in Offsets.Primary.EntriesFor(Setup.Item.Connector, batch.Offsets!))
            {
                BeforeSend();
                await Producer.PostAsync(OffsetTopic.RecordOf(entry), callback: null, cancellation: Control.Aborting);
            }
            if (_isOpen)
                await Producer.CommitTransactionAsync(Control.Aborting);
        }
        catch (KafkaException error)
        {
            Control.Counters.FailedCommits++;
            throw ExplainFailure(isAborted ? error : batch.Error ?? error);
        }
        _isOpen = false;
        batch.Acknowledge(Source, isAborted);
        if (batch.Offsets.Count == 0)
            return;
        await Offsets.WriteCopyAsync(batch.Offsets!, Control.Aborting);
        await ReportCommitAsync(batch.Offsets);
    }
}

using Microsoft.Extensions.Hosting;
using Platform.Client.Consuming;
using Platform.Client.Diagnostics;
using Platform.Client.Network;
using Platform.Client.Producing;

namespace Platform.Client.Hosting;

/// <summary>Passes records to a handler, one at a time and at least once. A position moves only after its record is processed, so
/// the automatic commits (periodic, before a rebalance, and on close) never include an unprocessed record.</summary>
/// <param name="options">The options of the consumer.</param>
/// <param name="hosted">The subscription and the failure policy.</param>
/// <param name="deadLetterOptions">The options of the dead-letter producer, if the policy needs one.</param>
/// <param name="processor">Deserializes and handles a record.</param>
/// <param name="status">Receives the state for the health check.</param>
/// <param name="lifetime">Stops the host after a failure. Null if the service runs without a host.</param>
internal sealed class HostedConsumer<TKey, TValue>(
    ConsumerOptions options, HostedConsumerOptions hosted, ProducerOptions? deadLetterOptions,
    RecordProcessor<TKey, TValue> processor, ConsumerStatus status, IHostApplicationLifetime? lifetime)
    : BackgroundService
{
    /// <summary>Time to commit and leave the group after the host's shutdown timeout has cancelled the handler.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _abort = new();
    private readonly Backoff _backoff = new(hosted.RetryBackoffMs, hosted.RetryBackoffMaxMs, options.TimeProvider);
    private readonly RetryBudget _budget = new(hosted);

    /// <summary>The end of each partition's backoff. The other partitions continue meanwhile.</summary>
    private readonly Dictionary<TopicPartition, long> _retryAtMs = [];

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        if (ExecuteTask is not { IsCompleted: false } running)
            return;
        await _abort.CancelAsync();
        await Background.WhenEnded(running.WaitAsync(CloseTimeout, options.TimeProvider, CancellationToken.None));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await ConsumeAsync(stoppingToken);
            status.OnStopped(error: null);
        }
        catch (Exception error) when (!stoppingToken.IsCancellationRequested)
        {
            status.OnStopped(error);
            Environment.ExitCode = 1;
            if (lifetime is null)
                throw;
            // The host's RunAsync would rethrow the error, and the process would abort instead of exiting with 1.
            options.Logger?.StoppingHost(error, options.GroupId);
            lifetime.StopApplication();
        }
    }

    private async Task ConsumeAsync(CancellationToken stoppingToken)
    {
        await using var deadLetters = deadLetterOptions is null ? null : new DeadLetterWriter(deadLetterOptions, hosted.DeadLetterTopic!, options.GroupId!);
        await using var consumer = new KafkaConsumer(options with { EnableAutoCommit = true }, reusesBuffers: processor.CopiesData);
        if (hosted.Pattern is { } pattern)
            consumer.Subscribe(pattern);
        else
            consumer.Subscribe(hosted.Topics);
        status.OnStarted(consumer);
        try
        {
            while (true)
            {
                if (await NextAsync(consumer, stoppingToken) is not { } record)
                    continue;
                // Pausing here, instead of at the failure, also covers a rebalance, which resumes partitions.
                if (_retryAtMs.ContainsKey(record.TopicPartition))
                {
                    consumer.Pause([record.TopicPartition]);
                }
                else if (await TryProcessAsync(record, deadLetters, stoppingToken))
                {
                    if (_budget.Forget(record.TopicPartition))
                        status.OnRetriesEnded(record.TopicPartition);
                    consumer.Skip(record);
                }
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // A clean shutdown. Disposing the consumer commits and leaves the group.
        }
    }

    private async ValueTask<ConsumeResult?> NextAsync(KafkaConsumer consumer, CancellationToken stopping)
    {
        for (var failures = 1; ; failures++)
        {
            try
            {
                return await consumer.PeekAsync(ResumeDuePartitions(consumer), stopping);
            }
            // The protocol calls a corrupt batch retriable, but it stays corrupt.
            catch (KafkaException error) when (error.IsRetriable && error.Code != ErrorCode.CorruptMessage)
            {
                options.Logger?.PollFailed(error, options.GroupId);
                await Task.Delay(TimeSpan.FromMilliseconds(_backoff.AfterFailures(failures)), options.TimeProvider, stopping);
            }
        }
    }

    // Returns the time until the next retry.
    private long ResumeDuePartitions(KafkaConsumer consumer)
    {
        long waitMs = int.MaxValue;
        foreach (var (partition, retryAtMs) in _retryAtMs)
        {
            var leftMs = retryAtMs - options.NowMs;
            if (leftMs > 0)
            {
                waitMs = Math.Min(waitMs, leftMs);
                continue;
            }
            _retryAtMs.Remove(partition);
            if (consumer.Assignment.Contains(partition))
                consumer.Resume([partition]);
            else
                status.OnRetriesEnded(partition);
        }
        return waitMs;
    }

    // Returns false to retry.
    private async ValueTask<bool> TryProcessAsync(ConsumeResult record, DeadLetterWriter? deadLetters, CancellationToken stopping)
    {
        status.OnAttemptStarted();
        try
        {
            await processor.ProcessAsync(record, _abort.Token);
            _budget.OnSuccess();
            return true;
        }
        catch (Exception) when (stopping.IsCancellationRequested)
        {
            // The shutdown may have caused the failure, so the next start gets the record again.
            throw new OperationCanceledException(stopping);
        }
        catch (Exception error)
        {
            var partition = record.TopicPartition;
            var (retries, attempts) = _budget.OnFailure(partition, record.Offset, error, options.NowMs);
            if (retries)
            {
                var backoffMs = _backoff.AfterFailures(attempts);
                options.Logger?.RetryingRecord(error, attempts, record.Offset, partition, backoffMs);
                _retryAtMs[partition] = options.NowMs + backoffMs;
                status.OnRetry(partition, record.Offset, attempts, _retryAtMs[partition]);
                return false;
            }
            if (!await TrySetAsideAsync(record, attempts, error, deadLetters))
                throw;
            return true;
        }
        finally
        {
            status.OnAttemptEnded();
        }
    }

    // Returns false if the policy is to stop.
    private async Task<bool> TrySetAsideAsync(ConsumeResult record, int attempts, Exception error, DeadLetterWriter? deadLetters)
    {
        var isUndecodable = error is RecordDeserializationException;
        switch (isUndecodable ? hosted.OnDeserializationFailure : hosted.OnHandlerFailure)
        {
            case FailureAction.Skip:
                options.Logger?.RecordSkipped(error, record.Offset, record.TopicPartition);
                return true;
            case FailureAction.DeadLetter:
                await deadLetters!.WriteAsync(record, attempts, error, _abort.Token);
                options.Logger?.RecordDeadLettered(error, record.Offset, record.TopicPartition, deadLetters.Topic);
                return true;
            default:
                var option = isUndecodable ? nameof(hosted.OnDeserializationFailure) : nameof(hosted.OnHandlerFailure);
                options.Logger?.StoppingAtRecord(record.Offset, record.TopicPartition, error.Message, option);
                return false;
        }
    }
}

using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.Queues;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Client;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>Performs the I/O after a command, as one caller: loads records and writes dead letters.</summary>
internal sealed class QueueMessages(
    QueueLog log, ClusterGateway gateway, DeadLetterTopics deadLetters, TimeProvider time,
    ILogger<QueueMessages> logger)
{
    private const int UnreadableBackoffMs = 5_000;
    private const string DeletedError = "The record was deleted from its topic before the message was finished.";

    // A response normally follows its dead letters, but an unavailable dead-letter topic must not stall a worker.
    private static readonly TimeSpan ArchiveWait = TimeSpan.FromSeconds(1);

    /// <summary>Returns the messages to which the command applied.</summary>
    public async Task<List<QueueMessage>> SettleAsync(QueueDefinition queue, SettleMessages command)
    {
        if (command.Ids.Count == 0)
            return [];
        var settled = await log.ExecuteAsync(queue, command with { Error = QueueLimits.Truncate(command.Error) });
        await Background.WhenEnded(ArchiveAsync(queue, settled).WaitAsync(ArchiveWait, time));
        return settled;
    }

    /// <summary>Loads the records of claimed messages, and settles the messages that cannot be delivered.</summary>
    public async Task<List<DeliveredMessage>> LoadAsync(QueueDefinition queue, List<QueueMessage> claimed)
    {
        _ = ArchiveAsync(queue, claimed);
        var loader = NewLoader(queue);
        List<DeliveredMessage> loaded = [];
        List<long> excess = [], deleted = [], unreadable = [];
        string? error = null;
        foreach (var message in MessageLoader.InLogOrder(claimed.Where(static one => one.IsHeld)))
        {
            try
            {
                if (loader.FetchedBytes >= QueueLimits.MaxResponseBytes)
                    excess.Add(message.Id);
                else if (await loader.LoadAsync(message) is { IsDeleted: false } found)
                    loaded.Add(found);
                else
                    deleted.Add(message.Id);
            }
            catch (KafkaException failure)
            {
                unreadable.Add(message.Id);
                error = failure.Message;
            }
        }
        await Task.WhenAll(
            SettleAsync(queue, new(SettleAction.Release, excess)),
            SettleAsync(queue, new(SettleAction.Release, unreadable, UnreadableBackoffMs, error)),
            SettleAsync(queue, new(SettleAction.MarkDeleted, deleted, Error: DeletedError)));
        return loaded;
    }

    private MessageLoader NewLoader(QueueDefinition queue) => new(queue, gateway.Admin.Cluster, deadLetters.Cluster);

    // A message stays in the queue until its dead letter is stored. After a failure, a later claim retries.
    private async Task ArchiveAsync(QueueDefinition queue, List<QueueMessage> messages)
    {
        var dead = messages.FindAll(static message => message.IsDead);
        if (dead.Count == 0)
            return;
        var writes = await WriteLettersAsync(queue, dead);
        try
        {
            foreach (var outcome in writes.GroupBy(static one => one.Write.IsCompletedSuccessfully))
            {
                var ids = outcome.Select(static one => one.Id).ToList();
                if (outcome.Key)
                {
                    await log.TryExecuteAsync(queue, new SettleMessages(SettleAction.Archive, ids));
                    continue;
                }
                var cause = outcome.First().Write.Exception?.InnerException?.Message ?? "The proxy has stopped.";
                logger.DeadLettersFailed(queue.Name, cause);
                var error = QueueLimits.Truncate($"The dead letter could not be written: {cause}");
                await log.TryExecuteAsync(queue, new SettleMessages(SettleAction.FailArchive, ids, Error: error));
            }
        }
        catch (ProblemException error)
        {
            logger.DeadLettersFailed(queue.Name, error.Message);
        }
    }

    // Returns when all writes have ended.
    private async Task<List<(long Id, Task Write)>> WriteLettersAsync(QueueDefinition queue, List<QueueMessage> dead)
    {
        var loader = NewLoader(queue);
        var writes = new List<(long Id, Task Write)>();
        foreach (var message in MessageLoader.InLogOrder(dead))
        {
            if (loader.FetchedBytes >= QueueLimits.MaxResponseBytes)
            {
                await Background.WhenEnded(writes[^1].Write);
                loader = NewLoader(queue);
            }
            try
            {
                writes.Add((message.Id, deadLetters.WriteAsync(queue, LetterOf(await loader.LoadAsync(message)))));
            }
            catch (KafkaException error)
            {
                writes.Add((message.Id, Task.FromException(error)));
            }
        }
        await Background.WhenEnded(Task.WhenAll(writes.Select(static one => one.Write)));
        return writes;
    }

    private static DeadLetterRecord LetterOf(DeliveredMessage dead)
    {
        var message = dead.Message;
        var cause = message.State switch
        {
            MessageState.Rejected when !dead.IsDeleted => DeadLetterCauses.Rejected,
            MessageState.Exhausted when !dead.IsDeleted => DeadLetterCauses.MaxAttempts,
            _ => DeadLetterCauses.RecordDeleted,
        };
        return new(dead.Record, HasCopy: !dead.IsDeleted, cause, message.Error, message.Attempts, dead.Redrives);
    }
}

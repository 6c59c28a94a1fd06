using Microsoft.Extensions.Hosting;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Queues.Delivery;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Api.RestProxy.Queues.Webhooks;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations;
using Platform.Operations.Copying;
using Platform.Operations.Monitoring;
using Platform.Operations.Services;

namespace Platform.Api.RestProxy.Queues.Import;

/// <summary>Continues the queues of another cluster. The link has copied their topics and share groups.</summary>
internal sealed class QueueImport(
    QueueLog log, DeadLetterTopics deadLetters, ClusterGateway gateway, WebhookCreators creators, ApiOptions options,
    ILogger<QueueImport> logger) : BackgroundService
{
    private const int MessagesPerCommand = 1_000;

    /// <summary>Covers the clocks of several proxies, and the time between a dead letter and its command.</summary>
    private const int LetterMarginMs = 2 * QueueState.ArchiveTimeoutMs;

    /// <summary>How far back to look if retention has removed all dead letters.</summary>
    private const long MaxLetterLagMs = TimeSpan.MillisecondsPerDay;

    /// <summary>An item of the handover. No queue can have this name.</summary>
    private const string ReturningQueues = "returning queues";

    /// <summary>Another such item.</summary>
    private const string UnmovedQueues = "unmoved queues";

    private const string IncompleteCopy = "No queue was moved, because the copy lacks records or a newer release "
        + "wrote them. Create each queue with the offset earliest.";

    private const string WaitingWebhook =
        "The webhook may still run in the other cluster. Delete it there, and set it again here.";

    private const string UnauthorizedWebhook = "Its webhook is UNAUTHORIZED, because it was set with an API key, or "
        + "this cluster has another webhook.encryption.key or authentication.method. Set it again.";

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new HandoverWatch(LinkedService.Queues, options.QueuesTopic, gateway.Admin, logger)
            .RunAsync(ImportAsync, stoppingToken);

    // The worker or the pusher that held the message cannot settle it in this cluster.
    private static QueueMessage WithoutLease(QueueMessage message, long nowMs) =>
        message.IsHeld ? QueueState.Released(message, nowMs) : message;

    private static (int Partition, long Offset) LocationOf(QueueMessage message) => (message.Partition, message.Offset);

    private static string DescribeUnmoved(IEnumerable<QueueState> queues) =>
        "These queues were not moved, because their topics were not copied under the same names: "
        + $"{Words.Names(queues.Select(static queue => queue.Definition.Name).Order(StringComparer.Ordinal))}.";

    private async Task ImportAsync(Handover handover, ImportOnce once, CancellationToken cancellation)
    {
        var (source, archived) = await ReplayAsync(handover.Definitions, cancellation);
        if (!source.IsComplete)
        {
            await once("", () => Task.FromResult<string?>(IncompleteCopy));
            return;
        }
        var byHasTopic = source.Queues.Values.Where(queue => !queue.Definition.IsDeleting)
            .ToLookup(queue => handover.Topics.ContainsKey(queue.Definition.Topic));
        if (byHasTopic.Contains(false))
            await once(UnmovedQueues, () => Task.FromResult<string?>(DescribeUnmoved(byHasTopic[false])));
        var moved = byHasTopic[true].ToList();
        if (moved.Count == 0)
            return;
        await log.OpenAsync(cancellation);
        await once(ReturningQueues, () => DeleteReturningAsync(moved, cancellation));
        foreach (var queue in moved.OrderBy(static queue => queue.Definition.Name, StringComparer.Ordinal))
        {
            await once(queue.Definition.Name, async () =>
            {
                await RestoreLostLettersAsync(queue, archived[queue.Definition.Id], handover, cancellation);
                return await ImportAsync(queue, handover, cancellation);
            });
        }
    }

    /// <summary>Also returns, by queue id, the messages that have become dead letters and were not redriven.</summary>
    private async Task<(QueueTable Table, ILookup<long, ArchivedMessage> Archived)> ReplayAsync(
        HandedCopy copy, CancellationToken cancellation)
    {
        var table = new QueueTable();
        var archived = new Dictionary<(long QueueId, (int, long) Location), ArchivedMessage>();
        long? firstPassEnd = null;
        await foreach (var record in copy.ReadAsync(gateway.Admin.Cluster.Options, cancellation))
        {
            firstPassEnd ??= StandbyTopic.PassEndOf(record) ?? 0;
            // Two tasks of a link can copy the same records.
            if (record.Offset < table.NextOffset)
                continue;
            try
            {
                var command = QueueLog.Parse(record.Value.GetValueOrDefault().Span);
                foreach (var message in table.Apply(record.Offset, command) ?? [])
                {
                    if (command is SettleMessages { Action: SettleAction.Archive })
                        archived[(command.QueueId, LocationOf(message))] = new(message, command.AtMs);
                    else if (command is RedriveMessages)
                        archived.Remove((command.QueueId, LocationOf(message)));
                }
            }
            catch (JsonException)
            {
                table.SkipTo(record.Offset + 1);
            }
        }
        // Before its first pass, an existing link has copied share groups that rely on all records of that pass.
        if (table.NextOffset < firstPassEnd)
            table.SkipTo(firstPassEnd.Value);
        return (table, archived.ToLookup(static one => one.Key.QueueId, static one => one.Value));
    }

    // The copy of the queues can be ahead of a dead-letter topic's mirror. A message whose letter has not arrived
    // becomes unfinished again, so that the next claim writes that letter.
    private async Task RestoreLostLettersAsync(
        QueueState source, IEnumerable<ArchivedMessage> archived, Handover handover, CancellationToken cancellation)
    {
        var queue = source.Definition;
        var isCopied = handover.Topics.TryGetValue(queue.DeadLetters.Topic, out var period);
        if (!isCopied || period == IdlePeriod.Always || !archived.Any())
            return;
        var end = await gateway.OffsetAsync(queue.DeadLetters, OffsetSpec.Latest, cancellation);
        var last = end == 0 ? null : await deadLetters.MarkAsync(queue, end - 1);
        // Earlier letters have arrived, and retention may have removed them.
        var sinceMs = end == 0 ? 0 : last?.TimestampMs - LetterMarginMs ?? handover.TimeMs - MaxLetterLagMs;
        var lost = archived.Where(one => one.AtMs >= sinceMs).Select(static one => one.Message)
            .ToDictionary(LocationOf);
        var first = OffsetSpec.ForTimestamp(Math.Max(0, sinceMs - LetterMarginMs));
        var start = await gateway.OffsetAsync(queue.DeadLetters, first, cancellation);
        await using var reader = new RangeReader(gateway.Admin.Cluster.Options);
        await foreach (var record in reader.ReadAsync(queue.DeadLetters, start < 0 ? end : start, end, cancellation))
        {
            if (DeadLetterRecord.Parse(queue, record) is not { Original: var original })
                continue;
            var location = (original.TopicPartition.Partition, original.Offset);
            // A redriven message also has an earlier letter.
            if (lost.TryGetValue(location, out var message) && record.Offset > message.LetterOffset)
                lost.Remove(location);
        }
        var nextId = source.ToImage().NextId;
        foreach (var message in lost.Values)
            source.Messages.Add(message with { Id = nextId++, DueMs = log.NowMs });
    }

    // A queue with the same id has moved away and now returns. A repeated import must not delete it again, because
    // its share group has passed the messages that workers have received since the first attempt.
    private async Task<string?> DeleteReturningAsync(List<QueueState> moved, CancellationToken cancellation)
    {
        await log.RefreshAsync(cancellation);
        foreach (var queue in moved.Select(static one => one.Definition).Where(one => log.Find(one.Name)?.Id == one.Id))
            await log.TryExecuteAsync(queue, new DeleteQueue());
        return null;
    }

    // It uses only released commands, so proxies of an earlier release can follow.
    private async Task<string?> ImportAsync(QueueState source, Handover handover, CancellationToken cancellation)
    {
        var image = source.ToImage();
        var queue = image.Definition;
        await log.RefreshAsync(cancellation);
        var existing = log.Find(queue.Name);
        if (existing is not null && existing.Id != queue.Id)
        {
            return $"The queue {queue.Name} and its {Words.Count(source.Messages.Count, "unfinished message")} were "
                + "not moved, because this cluster has its own queue of that name.";
        }
        // An interrupted import has not disabled this webhook yet, and the definition removes the mark that holds it.
        if (existing is { IsDeleting: true })
            await log.ExecuteAsync(queue, new SetWebhook());
        var redriven = await RedrivenAsync(queue, image.Redriven, handover, cancellation);
        var define = new DefineQueue(queue.Topic, queue.Policy, redriven, image.NextOffsets, queue.DetectsJson);
        await log.ExecuteAsync(queue, define);
        var present = log.Read(queue, static state => state.Messages.All.Select(LocationOf).ToHashSet());
        var messages = source.Messages.All.Where(message => !present.Contains(LocationOf(message)))
            .Select(message => WithoutLease(message, log.NowMs));
        foreach (var chunk in messages.Chunk(MessagesPerCommand))
            await log.ExecuteAsync(queue, new AdmitMessages(chunk));
        // The admitted messages have moved these offsets back.
        await log.ExecuteAsync(queue, define);

        var note = await DescribeProgressAsync(queue, source.Messages.Count, handover, cancellation);
        if (!handover.Topics.ContainsKey(queue.DeadLetters.Topic))
            note += $" The topic {queue.DeadLetters.Topic} was not copied. Repeat the queue's PUT to create it.";
        if (queue.Webhook is not null && await SetWebhookAsync(queue, image.Pusher, handover) is { } webhookNote)
            note += $" {webhookNote}";
        return note;
    }

    private async Task<string> DescribeProgressAsync(
        QueueDefinition queue, int unfinished, Handover handover, CancellationToken cancellation)
    {
        var messages = Words.Count(unfinished, "unfinished message");
        // Only the operator knows whether the queue has started at the earliest or the latest record.
        if (await IsGroupMissingAsync(queue, cancellation))
        {
            return $"The queue {queue.Name} is stopped with {messages}, because its share group was not copied. "
                + "Repeat its PUT with the offset earliest, which repeats the messages of its topic.";
        }
        var note = $"The queue {queue.Name} continues with {messages}.";
        // Only a promotion waits until the share group is as current as the copy of the queues.
        if (handover.Topics[queue.Topic] != IdlePeriod.Always)
            note += " It delivers the messages after its group's copied offsets again, even finished or delayed ones.";
        return note;
    }

    private async Task<bool> IsGroupMissingAsync(QueueDefinition queue, CancellationToken cancellation)
    {
        try
        {
            return await gateway.Admin.DescribeShareGroupAsync(queue.Name, cancellation) is null;
        }
        catch (KafkaException error) when (error.Code == ErrorCode.GroupAuthorizationFailed)
        {
            // The proxy needs no ACL for the groups of its callers. The first receive reports a missing one.
            return false;
        }
    }

    /// <summary>The offsets keep their meaning only as far as the link has copied the dead letters.</summary>
    private async Task<RedrivenOffsets> RedrivenAsync(
        QueueDefinition queue, RedrivenOffsets source, Handover handover, CancellationToken cancellation)
    {
        if (!handover.Topics.ContainsKey(queue.DeadLetters.Topic))
            return new(source.TopicId, []);
        var (none, range) = await deadLetters.DescribeAsync(queue, new RedrivenOffsets("", []), cancellation);
        var copied = none.With(source.Ranges.Select(one => one with { End = Math.Min(one.End, range.End) })
            .Where(static one => one.Start < one.End));
        return copied.Ranges is [.., var last]
            ? copied with { Last = await deadLetters.MarkAsync(queue, last.End - 1) }
            : copied;
    }

    private async Task<string?> SetWebhookAsync(QueueDefinition queue, PusherStatus? pusher, Handover handover)
    {
        var webhook = queue.Webhook!;
        var wasDisabled = pusher?.State == WebhookStates.Disabled;
        if (!wasDisabled && handover.StartsExternalWork(log.NowMs))
        {
            await log.ExecuteAsync(queue, new SetWebhook(webhook));
            var creator = webhook.Creator;
            var canAuthenticate = creator?.IsWebhookKey != true && await creators.CanUseAsync(creator);
            return canAuthenticate ? "Its webhook starts." : UnauthorizedWebhook;
        }
        var cause = wasDisabled ? pusher!.Error : WaitingWebhook;
        var status = new PusherStatus(Guid.NewGuid(), OwnedUntilMs: 0, WebhookStates.Disabled, cause);
        // No proxy starts a pusher for a queue with this mark.
        await log.ExecuteAsync(queue, new MarkDeleting(true));
        await log.ExecuteAsync(queue, new SetWebhook(webhook));
        await log.ExecuteAsync(queue, new ReportPusher(webhook.Id, status));
        await log.ExecuteAsync(queue, new MarkDeleting(false));
        return wasDisabled ? null : WaitingWebhook;
    }

    private sealed record ArchivedMessage(QueueMessage Message, long AtMs);
}

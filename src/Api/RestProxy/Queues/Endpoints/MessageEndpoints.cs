using Platform.Api.Http;
using Platform.Api.Queues;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.Queues.Delivery;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Api.RestProxy.V3;
using Platform.Api.RestProxy.V3.Consume;
using Platform.Api.Serialization;
using Platform.Protocol.Compression;

namespace Platform.Api.RestProxy.Queues.Endpoints;

/// <summary>The received messages. The list is empty if none arrived within wait_ms.</summary>
internal sealed record ReceivedMessages(IReadOnlyList<ReceivedMessage> Data);

/// <summary>A record with the receipt of this delivery. id is the same in every attempt.</summary>
internal sealed record ReceivedMessage(
    string TopicName, int PartitionId, long Offset, DateTimeOffset Timestamp, string TimestampType,
    IReadOnlyList<KafkaRecordHeader> Headers, ReceivedData? Key, ReceivedData? Value, string Id, int Attempt,
    string Receipt);

/// <summary>A key or value. If its schema cannot decode it, it has error and raw instead of data.</summary>
internal sealed record ReceivedData(
    string? Type, int? SchemaId, JsonElement? Data, string? Message, string? Error, byte[]? Raw);

/// <summary>The routes that workers call.</summary>
internal static class MessageEndpoints
{
    public const string SettleDescription = "The status is 200 even if receipts fail. Check the error_code of each.";

    public static void MapMessages(this RouteGroupBuilder queue)
    {
        // A stored response would copy the records into the topic of the idempotency keys.
        queue.MapPost("/messages:receive", ReceiveAsync).WithName("receiveMessages").Takes<ReceiveRequest>()
            .WithMetadata(OwnIdempotency.ReadOnly).Produces<ReceivedMessages>(StatusCodes.Status200OK, MediaTypes.Json)
            .WithSummary("Receive messages");
        queue.MapPost("/messages:acknowledge", AcknowledgeAsync).WithName("acknowledgeMessages")
            .Takes<AcknowledgeRequest>().WithSummary("Acknowledge messages").WithDescription(SettleDescription);
        queue.MapPost("/messages:retry", RetryAsync).WithName("retryMessages")
            .Takes<RetryRequest>().WithSummary("Retry messages later").WithDescription(SettleDescription);
        queue.MapPost("/messages:extend", ExtendAsync).WithName("extendMessages")
            .Takes<ExtendRequest>().WithSummary("Extend the visibility timeout").WithDescription(SettleDescription);
        queue.MapPost("/messages:reject", RejectAsync).WithName("rejectMessages")
            .Takes<RejectRequest>().WithSummary("Turn messages into dead letters").WithDescription(SettleDescription);
    }

    private static async Task ReceiveAsync(
        HttpContext context, QueueAccess access, QueueReceivers receivers, TimeProvider time, string queueName)
    {
        var request = await JsonBody.ReadOptionalAsync<ReceiveRequest>(context) ?? new ReceiveRequest();
        var queue = await access.RequireAsync(queueName, context.RequestAborted);
        // Another proxy may have deleted the webhook a moment ago.
        if (queue.Webhook is not null)
            queue = await access.RequireCurrentAsync(queueName, context.RequestAborted);
        if (queue.Webhook is not null)
            throw QueueProblems.HasWebhook(queueName);
        context.RequestServices.GetRequiredService<SchemaSerializer>().CheckLoaded();
        var lease = new Lease(
            QueueLimits.VisibilityTimeoutMs.Check(request.VisibilityTimeoutMs) ?? queue.Policy.VisibilityTimeoutMs);
        var maxRecords = QueueLimits.MaxRecords.OrDefault(request.MaxRecords);
        var receive = new PendingReceive(maxRecords, QueueLimits.WaitMs.OrDefault(request.WaitMs), lease, time);
        using var until = context.UntilAbortedOrStopping();
        await WriteAsync(context, queue, await receivers.ReceiveAsync(queue, receive, until.Token));
    }

    private static async Task WriteAsync(HttpContext context, QueueDefinition queue, List<DeliveredMessage> messages)
    {
        using var body = new PooledBuffer();
        using var writer = new MessageWriter(body, queue, context.RequestServices);
        body.Write("""{"data":["""u8);
        foreach (var (index, message) in messages.Index())
        {
            if (index > 0)
                body.Write(","u8);
            await writer.WriteAsync(message, context.RequestAborted);
        }
        body.Write("]}"u8);
        context.Response.ContentType = MediaTypes.Json;
        await AnswerBody.WriteAsync(context, body.Written);
    }

    private static async Task<V3Answer<ReceiptResults>> AcknowledgeAsync(HttpContext context, string queueName)
    {
        var request = await JsonBody.ReadAsync<AcknowledgeRequest>(context);
        return await SettleAsync(context, queueName, request.Receipts, new(SettleAction.Acknowledge, []));
    }

    private static async Task<V3Answer<ReceiptResults>> RetryAsync(HttpContext context, string queueName)
    {
        var request = await JsonBody.ReadAsync<RetryRequest>(context);
        var delayMs = QueueLimits.DelayMs.Check(request.DelayMs);
        var retry = new SettleMessages(SettleAction.Retry, [], delayMs, request.Error);
        return await SettleAsync(context, queueName, request.Receipts, retry);
    }

    private static async Task<V3Answer<ReceiptResults>> ExtendAsync(HttpContext context, string queueName)
    {
        var request = await JsonBody.ReadAsync<ExtendRequest>(context);
        var timeoutMs = QueueLimits.VisibilityTimeoutMs.Check(request.VisibilityTimeoutMs);
        return await SettleAsync(context, queueName, request.Receipts, new(SettleAction.Extend, [], timeoutMs));
    }

    private static async Task<V3Answer<ReceiptResults>> RejectAsync(HttpContext context, string queueName)
    {
        var request = await JsonBody.ReadAsync<RejectRequest>(context);
        var reject = new SettleMessages(SettleAction.Reject, [], Error: request.Error);
        return await SettleAsync(context, queueName, request.Receipts, reject);
    }

    private static async Task<V3Answer<ReceiptResults>> SettleAsync(
        HttpContext context, string queueName, IReadOnlyList<string?>? texts, SettleMessages command)
    {
        if (texts is not { Count: <= QueueLimits.MaxReceipts })
            throw ProblemException.Invalid($"receipts must be a list of at most {QueueLimits.MaxReceipts} receipts.");
        var services = context.RequestServices;
        var queue = await services.GetRequiredService<QueueAccess>().RequireAsync(queueName, context.RequestAborted);
        var receipts = texts.Select(Receipt.Parse).ToList();
        var ids = receipts.Where(receipt => receipt?.QueueId == queue.Id).Select(static one => one!.Value.MessageId);
        var messages = services.GetRequiredService<QueueMessages>();
        var settled = await messages.SettleAsync(queue, command with { Ids = [.. ids] });
        var unreported = settled.Select(static message => message.Id).ToHashSet();
        var nowMs = services.GetRequiredService<QueueLog>().NowMs;
        return new(new ReceiptResults([.. texts.Zip(receipts, (text, receipt) => ResultOf(text ?? "", receipt))]));

        ReceiptResult ResultOf(string text, Receipt? parsed)
        {
            if (parsed is not { } receipt)
                return new(text, QueueProblems.InvalidReceipt, "This is not a receipt. Pass it as it was received.");
            if (receipt.QueueId != queue.Id)
                return new(text, QueueProblems.ForeignReceipt, "The receipt belongs to another queue.");
            if (unreported.Remove(receipt.MessageId))
                return new(text, StatusCodes.Status200OK);
            if (nowMs < receipt.DeadlineMs)
                return new(text, QueueProblems.UsedReceipt, "The receipt has already been used.");
            return new(text, QueueProblems.ExpiredReceipt, "The receipt has expired. Unless it was used in time, the "
                + "attempt has failed. Call messages:extend sooner, or raise visibility_timeout_ms.");
        }
    }
}

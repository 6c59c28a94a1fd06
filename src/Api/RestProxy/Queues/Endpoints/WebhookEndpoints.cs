using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.Queues;
using Platform.Api.RestProxy.Queues.Delivery;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Api.RestProxy.Queues.Webhooks;
using Platform.Api.RestProxy.V3;
using Platform.Api.Security;
using Platform.Operations.Monitoring;

namespace Platform.Api.RestProxy.Queues.Endpoints;

/// <summary>Sets and deletes the webhook of a queue.</summary>
internal static class WebhookEndpoints
{
    public static void MapWebhook(this RouteGroupBuilder queue)
    {
        queue.MapPut("/webhook", PutAsync).WithName("putWebhook").Takes<PutWebhookRequest>()
            .WithSummary("Push the queue's messages to a URL")
            .WithDescription("The webhook reads as the caller, and signs its requests as Standard Webhooks specifies.");
        queue.MapDelete("/webhook", DeleteAsync).WithName("deleteWebhook").WithSummary("Stop pushing")
            .WithDescription("The messages that were not delivered stay in the queue.");
    }

    private static async Task<V3Answer<WebhookDescription>> PutAsync(
        HttpContext context, QueueAccess access, QueueGroups groups, QueueLog log, ApiOptions options, string queueName)
    {
        var request = await JsonBody.ReadAsync<PutWebhookRequest>(context);
        var url = QueueRequests.UrlOf(request);
        var queue = await access.RequireCurrentAsync(queueName, context.RequestAborted);
        await groups.RequireAlterAsync(queueName, context.RequestAborted);
        var webhook = DefinitionOf(request, queue.Webhook, log.NowMs);
        await WebhookClient.ResolveAsync(url, options.WebhookTargets, context.RequestAborted);
        var services = context.RequestServices;
        var creator = await services.GetRequiredService<WebhookCreators>()
            .CaptureAsync(services.GetRequiredService<Caller>(), services.GetRequiredService<ClusterGateway>());
        webhook = webhook with { Creator = creator };
        // Deployments repeat this request, and a new pusher would interrupt slow requests in flight.
        var pusher = log.Read(queue, static state => state.Pusher);
        if (queue.Webhook is { } old && old == webhook with { Id = old.Id } && pusher?.State == WebhookStates.Active)
            return new(QueueDescriber.Describe(old, pusher, log.NowMs));
        await log.ExecuteAsync(queue, new SetWebhook(webhook));
        var isGenerated = request.Secret is null && queue.Webhook is null;
        var description = QueueDescriber.Describe(webhook, pusher: null, log.NowMs);
        return new(description with { Secret = isGenerated ? webhook.Secret : null });
    }

    private static async Task<NoContentAnswer> DeleteAsync(
        QueueAccess access, QueueGroups groups, QueueLog log, string queueName, CancellationToken cancellation)
    {
        var queue = await access.RequireVisibleAsync(queueName, cancellation);
        await groups.RequireAlterAsync(queueName, cancellation);
        await log.ExecuteAsync(queue, new SetWebhook());
        return NoContentAnswer.Instance;
    }

    private static WebhookDefinition DefinitionOf(PutWebhookRequest request, WebhookDefinition? old, long nowMs)
    {
        var secret = request.Secret?.Trim() ?? old?.Secret ?? WebhookSigner.NewSecret();
        WebhookSigner.KeyOf(secret);
        var webhook = new WebhookDefinition(Guid.NewGuid(), request.Url, secret,
            QueueLimits.MaxConcurrency.OrDefault(request.MaxConcurrency),
            QueueLimits.WebhookTimeoutMs.OrDefault(request.TimeoutMs));
        if (old is null)
            return webhook;
        return secret == old.Secret
            ? webhook with { OldSecret = old.OldSecret, OldSecretUntilMs = old.OldSecretUntilMs }
            : webhook with { OldSecret = old.Secret, OldSecretUntilMs = nowMs + WebhookSigner.RotationMs };
    }
}

using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Queues.Delivery;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Client;
using Platform.Operations.Monitoring;

namespace Platform.Api.RestProxy.Queues.Webhooks;

/// <summary>
/// One period in which this proxy owns a webhook. Any error ends it. The next pusher, in any proxy, then takes over all
/// messages that were held, so no error needs a recovery of its own.
/// </summary>
internal sealed class WebhookPusher(
    QueueDefinition queue, QueueLog log, WebhookCreators creators, ApiOptions options, ILogger logger)
{
    private const int OwnershipMs = 10_000;
    private const int RenewalIntervalMs = 3_000;
    private const int ErrorBackoffMs = 2_000;
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    private readonly WebhookDefinition _webhook = queue.Webhook!;
    private readonly CircuitBreaker _breaker = new();
    private PusherStatus _status = new(Guid.NewGuid(), OwnedUntilMs: 0, WebhookStates.Active);

    /// <param name="previous">The last report of the previous pusher. It stands until this one knows better.</param>
    /// <param name="stopping">Hands the webhook over.</param>
    public async Task RunAsync(PusherStatus? previous, CancellationToken stopping)
    {
        if (previous is not null)
            _status = previous with { Pusher = _status.Pusher };
        if (_status.RetryAfterMs > log.NowMs)
            _breaker.PauseUntil(_status.RetryAfterMs, _status.Error);
        try
        {
            if (!await TryReportAsync(_status.State, _status.Error, OwnershipMs))
                return;
            await creators.RunAsync(_webhook.Creator, services => PushAsync(services, stopping), stopping);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The proxy is shutting down.
        }
        catch (Exception error)
        {
            await Background.WhenEnded(TryReportAsync(StateAfter(error), error.Message, ErrorBackoffMs));
            return;
        }
        await Background.WhenEnded(TryReportAsync(_status.State, _status.Error, ownedForMs: 0));
    }

    private static string StateAfter(Exception error) =>
        (error as ProblemException ?? KafkaProblems.Explain(error))?.Status switch
        {
            StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden => WebhookStates.Unauthorized,
            StatusCodes.Status410Gone => WebhookStates.Disabled,
            _ => WebhookStates.Paused,
        };

    private async Task PushAsync(IServiceProvider services, CancellationToken stopping)
    {
        await AuthorizeAsync(stopping);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        using var sender = new WebhookSender(queue, _status.Pusher, _breaker, services, options);
        Task[] work =
            [sender.RunAsync(ending.Token), KeepOwnershipAsync(sender, ending.Token), WatchAsync(ending.Token)];
        var first = await Task.WhenAny(work);
        await ending.CancelAsync();
        await Background.WhenEnded(Task.WhenAll(work));
        await first;
    }

    // The brokers check each fetch, but messages that were fetched before must stop too.
    private Task AuthorizeAsync(CancellationToken cancellation) => creators.RunAsync(_webhook.Creator,
        services => services.GetRequiredService<QueueAccess>().RequireAsync(queue.Name, cancellation).AsTask(),
        cancellation);

    // Returns when the webhook has changed or has another owner. A renewal that hangs must not delay that.
    private async Task WatchAsync(CancellationToken cancellation)
    {
        while (log.Read(queue, state => state.Definition.Webhook?.Id == _webhook.Id && state.Definition.DetectsJson == queue.DetectsJson
            && state.Pusher?.Pusher == _status.Pusher && log.NowMs < state.Pusher.OwnedUntilMs))
            await Task.Delay(CheckInterval, options.Time, cancellation);
    }

    private async Task KeepOwnershipAsync(WebhookSender sender, CancellationToken cancellation)
    {
        while (true)
        {
            await Task.Delay(CheckInterval, options.Time, cancellation);
            var error = sender.HasReceived ? _breaker.OutageError : _status.Error;
            var state = _status.State;
            if (sender.HasReceived)
                state = error is null ? WebhookStates.Active : WebhookStates.Paused;
            if (state == _status.State && _status.OwnedUntilMs - log.NowMs > OwnershipMs - RenewalIntervalMs)
                continue;
            await AuthorizeAsync(cancellation);
            if (!await TryReportAsync(state, error, OwnershipMs))
                return;
        }
    }

    private async Task<bool> TryReportAsync(string state, string? error, int ownedForMs)
    {
        var isNewProblem = state != _status.State && state != WebhookStates.Active;
        _status = new PusherStatus(
            _status.Pusher, log.NowMs + ownedForMs, state, QueueLimits.Truncate(error), _breaker.RetryAfterMs);
        var isOwner = await log.TryExecuteAsync(queue, new ReportPusher(_webhook.Id, _status)) is not null;
        if (isOwner && isNewProblem)
            logger.WebhookStopped(queue.Name, state, error);
        return isOwner;
    }
}

using Microsoft.Extensions.Hosting;
using Platform.Api.Http;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Client;

namespace Platform.Api.RestProxy.Queues.Webhooks;

/// <summary>Opens the queues topic once it exists, and starts a pusher for each webhook that has no owner.</summary>
internal sealed class WebhookRunner(
    QueueLog log, WebhookCreators creators, ApiOptions options, ILogger<WebhookRunner> logger) : BackgroundService
{
    private const int DiscoveryIntervalMs = 5_000;

    // Brokers log each denied request, and a cluster that uses no queues needs no ACL for them.
    private const int DeniedDiscoveryIntervalMs = 300_000;
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<long, Task> _pushersByQueueId = [];
    private long _discoverAtMs;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(Interval, options.Time, stoppingToken);
                if (!log.IsOpen)
                    await DiscoverAsync(stoppingToken);
                else if (!options.WebhookTargets.IsEmpty)
                    StartPushers(stoppingToken);
            }
            catch (Exception error) when (error is KafkaException or ProblemException or OperationCanceledException)
            {
                // The next round retries. The readers of the state topics log why the cluster is unavailable.
            }
        }
        await Task.WhenAll(_pushersByQueueId.Values);
    }

    private async Task DiscoverAsync(CancellationToken cancellation)
    {
        if (options.Time.SteadyMs() < _discoverAtMs)
            return;
        _discoverAtMs = options.Time.SteadyMs() + DiscoveryIntervalMs;
        var error = await log.TopicErrorAsync(cancellation);
        if (error == ErrorCode.None)
            await log.OpenAsync(cancellation);
        else if (options.WebhookTargets.IsEmpty && error != ErrorCode.LeaderNotAvailable)
            _discoverAtMs = long.MaxValue;
        else if (error == ErrorCode.TopicAuthorizationFailed)
            _discoverAtMs += DeniedDiscoveryIntervalMs;
    }

    private void StartPushers(CancellationToken stopping)
    {
        foreach (var (id, _) in _pushersByQueueId.Where(static one => one.Value.IsCompleted).ToList())
            _pushersByQueueId.Remove(id);
        var unowned = log.Read(table => table.Queues.Values
            .Where(static queue => queue.Definition is { Webhook: not null, IsDeleting: false })
            .Where(queue => queue.Pusher?.AllowsTakeoverAt(log.NowMs) ?? true)
            .Select(static queue => (queue.Definition, queue.Pusher))
            .ToList());
        foreach (var (queue, previous) in unowned.Where(one => !_pushersByQueueId.ContainsKey(one.Definition.Id)))
        {
            var pusher = new WebhookPusher(queue, log, creators, options, logger);
            _pushersByQueueId[queue.Id] = pusher.RunAsync(previous, stopping);
        }
    }
}

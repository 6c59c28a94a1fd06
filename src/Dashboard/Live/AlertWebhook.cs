using System.Net.Http.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Platform.Dashboard.Diagnosis;

namespace Platform.Dashboard.Live;

/// <summary>Tells alerts to an address, in the words of Prometheus' Alertmanager, which chat and paging services take.</summary>
internal sealed class AlertWebhook(DashboardOptions options, ILogger<AlertWebhook> logger) : BackgroundService
{
    private const int MaxWaiting = 100;
    private const int MaxTries = 6;
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly HttpClient _http = new() { Timeout = Patience };
    private readonly Channel<IReadOnlyList<Alert>> _waiting = Channel.CreateBounded<IReadOnlyList<Alert>>(
        new BoundedChannelOptions(MaxWaiting) { FullMode = BoundedChannelFullMode.DropOldest });

    /// <summary>Why the last alert was not delivered; null when it was.</summary>
    public string? Failure { get; private set; }

    /// <summary>Sends alerts that begin or end, after those before.</summary>
    public void Send(IReadOnlyList<Alert> alerts)
    {
        if (options.AlertWebhook is not null)
            _waiting.Writer.TryWrite(alerts);
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _http.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await foreach (var alerts in _waiting.Reader.ReadAllAsync(stoppingToken))
                await DeliverAsync(AlertMessage.Of(alerts, options.ClusterName), stoppingToken);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            return;
        }
    }

    private async Task DeliverAsync(AlertMessage message, CancellationToken stopping)
    {
        for (var (tries, pause) = (1, FirstPause); tries <= MaxTries; tries++, pause *= 2)
        {
            Failure = await TryAsync(message, stopping);
            if (Failure is null)
                return;
            await Task.Delay(pause, options.TimeProvider, stopping);
        }
        logger.AlertLost(options.AlertWebhook!.Host, Failure!);
    }

    // An address such as a chat service's is a secret as a whole: only its host is ever told.
    private async Task<string?> TryAsync(AlertMessage message, CancellationToken stopping)
    {
        try
        {
            using var answer = await _http.PostAsJsonAsync(options.AlertWebhook, message, AlertMessage.Json, stopping);
            return answer.IsSuccessStatusCode ? null : $"the webhook returned HTTP {(int)answer.StatusCode}";
        }
        catch (HttpRequestException error)
        {
            return error.HttpRequestError == HttpRequestError.NameResolutionError ? "the host name cannot be resolved" : "the host is unreachable";
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            return $"the webhook did not respond within {Patience.TotalSeconds:0} seconds";
        }
    }
}

using System.Net.Http.Json;
using Microsoft.Extensions.Logging;
using Platform.Dashboard.Diagnosis;

namespace Platform.Dashboard.Live;

/// <summary>Posts alerts in the format of Prometheus Alertmanager, which chat and paging services accept.</summary>
internal sealed class AlertWebhook(DashboardOptions options, ILogger<AlertWebhook> logger) : IDisposable
{
    private const int MaxAlertsPerMessage = 100;
    private const int MaxBackoffSeconds = 30;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly HttpClient _http = new() { Timeout = Timeout };
    private int _consecutiveFailures;

    /// <summary>Why the last alert was not delivered; null when it was.</summary>
    public string? Failure { get; private set; }

    /// <summary>
    /// Posts one message with some of the due alerts, and returns those that were delivered. After a failure it returns
    /// none, once the backoff has passed. Only one call may run at a time.
    /// </summary>
    public async Task<IReadOnlyList<Alert>> SendAsync(IReadOnlyList<Alert> due, CancellationToken stopping)
    {
        // Retries take one alert at a time, in turn, so that one which the receiver rejects does not block the others.
        IReadOnlyList<Alert> alerts = _consecutiveFailures == 0
            ? [.. due.Take(MaxAlertsPerMessage)]
            : [due[(_consecutiveFailures - 1) % due.Count]];
        Failure = await TryAsync(AlertMessage.Of(alerts, options.ClusterName), stopping);
        if (Failure is null)
        {
            _consecutiveFailures = 0;
            return alerts;
        }
        if (_consecutiveFailures++ == 0)
            logger.AlertNotDelivered(options.AlertWebhook!.Host, Failure);
        var backoff = TimeSpan.FromSeconds(Math.Min(MaxBackoffSeconds, _consecutiveFailures));
        await Task.Delay(backoff, options.TimeProvider, stopping);
        return [];
    }

    public void Dispose() => _http.Dispose();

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
            return $"the webhook did not respond within {Timeout.TotalSeconds:0} seconds";
        }
    }
}

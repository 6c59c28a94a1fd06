using System.Diagnostics.Metrics;
using Platform.Api.Http;
using Platform.Api.Http.Middleware;
using Platform.Api.RestProxy.Queues.State;
using Platform.Client.Observability;
using Platform.Operations.Monitoring;

namespace Platform.Api.RestProxy.Queues.Storage;

/// <summary>The counters count this proxy's work. The gauges show the state that all proxies share.</summary>
internal sealed class QueueMetrics : IDisposable
{
    private readonly Meter _meter = new(ApiMetrics.MeterName);
    private readonly QueueLog _log;
    private readonly Counter<long> _messages;

    public QueueMetrics(QueueLog log)
    {
        _log = log;
        _messages = _meter.CreateCounter<long>("platform_api_queue_messages_total", "{message}",
            "Messages that this proxy handled: received, acknowledged, retried, rejected, dead_lettered, redriven, "
            + "or deleted from the backlog by retention.",
            PrometheusExporter.Labels("queue", "outcome"));
        _meter.CreateObservableGauge("platform_api_queue_unfinished_messages", () => Observe(Unfinished), "{message}",
            "Messages that are in_flight, delayed or due. Records that were never received are the share group's lag.",
            PrometheusExporter.Labels("queue", "state"));
        _meter.CreateObservableGauge("platform_api_queue_webhook_active", () => Observe(WebhookActive), null,
            "1 while the queue's webhook delivers, and 0 while it is paused or stopped.",
            PrometheusExporter.Labels("queue"));
        log.Executed += Count;
    }

    public void Dispose() => _meter.Dispose();

    private void Count(QueueCommand command, List<QueueMessage> changed)
    {
        (string outcome, long count) = command switch
        {
            AdmitMessages or ClaimMessages => ("received", changed.Count(static message => message.IsHeld)),
            SettleMessages { Action: SettleAction.Acknowledge } => ("acknowledged", changed.Count),
            SettleMessages { Action: SettleAction.Retry } => ("retried", changed.Count),
            SettleMessages { Action: SettleAction.Reject } => ("rejected", changed.Count),
            SettleMessages { Action: SettleAction.Archive } => ("dead_lettered", changed.Count),
            RedriveMessages => ("redriven", changed.Count),
            ReportDeleted { Offsets: var (start, end) } => ("deleted", end - start),
            _ => ("", 0),
        };
        if (count > 0)
            _messages.Add(count, new("queue", command.Queue), new("outcome", outcome));
    }

    private List<Measurement<long>> Observe(Func<QueueState, IEnumerable<Measurement<long>>> measure)
    {
        try
        {
            return _log.IsOpen ? _log.Read(table => table.Queues.Values.SelectMany(measure).ToList()) : [];
        }
        catch (ProblemException)
        {
            // Unknown values are absent, not zero.
            return [];
        }
    }

    private IEnumerable<Measurement<long>> Unfinished(QueueState queue)
    {
        var counts = MessageCounts.Of(queue, _log.NowMs);
        yield return new(counts.InFlight, LabelOf(queue), new("state", "in_flight"));
        yield return new(counts.Delayed, LabelOf(queue), new("state", "delayed"));
        yield return new(counts.Due, LabelOf(queue), new("state", "due"));
    }

    private IEnumerable<Measurement<long>> WebhookActive(QueueState queue)
    {
        if (queue.Definition.Webhook is not null)
            yield return new(queue.Pusher?.StateAt(_log.NowMs) == WebhookStates.Active ? 1 : 0, LabelOf(queue));
    }

    private static KeyValuePair<string, object?> LabelOf(QueueState queue) => new("queue", queue.Definition.Name);
}

using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Reports queues whose webhook fails, whose dead letters grow, or whose workers are gone.</summary>
internal static class QueueRule
{
    public const string WebhookId = "webhook-failing";
    public const string DeadLettersId = "dead-letters";
    public const string BacklogId = "queue-backlog";

    /// <param name="snapshot">The cluster now.</param>
    /// <param name="before">The earlier findings, by key.</param>
    public static IEnumerable<Finding> Evaluate(
        ClusterSnapshot snapshot, IReadOnlyDictionary<string, ActiveFinding> before)
    {
        var queues = snapshot.Services.Queues?.Items ?? [];
        var failing = queues.Where(queue => queue.NewDeadLetters >= snapshot.Limits.NewDeadLetters);
        var abandoned = queues.Where(queue => IsAbandoned(snapshot, queue, before));
        return queues.Select(WebhookProblemOf).OfType<Finding>()
            .Concat(failing.Select(DeadLetters))
            .Concat(abandoned.Select(Backlog));
    }

    /// <summary>Whether an earlier finding about a backlog still counts, because the backlog is unknown now.</summary>
    public static bool Lasts(ServiceFacts services, Finding earlier) =>
        earlier.RuleId == BacklogId && services.Queues is { } check
        && (check.Items is null || check.Items.Any(queue => queue.Name == earlier.Subject && queue.Backlog is null));

    public static bool HasBacklog(ServiceFacts services, string name) =>
        services.Queues?.Items?.Any(queue => queue.Name == name && queue.Backlog > 0) == true;

    public static Finding? WebhookProblemOf(QueueFacts queue)
    {
        if (queue.WebhookState is null or WebhookStates.Active)
            return null;
        var (cause, nextStep) = queue.WebhookState switch
        {
            WebhookStates.Unassigned => ("no REST proxy runs it", "Check the logs of the REST proxies."),
            WebhookStates.Unauthorized =>
                ("its creator cannot authenticate, or may not read the queue",
                    "Restore the ACLs, or set the webhook again."),
            WebhookStates.Disabled =>
                ("it is disabled",
                    "Read the cause on the queue's page. Run 'platform queues set-webhook' to resume delivery."),
            _ => ("its endpoint or topic is unavailable", "Read the error on the queue's page, and fix its cause."),
        };
        return About(queue, WebhookId, $"The webhook of queue {queue.Name} delivers no messages: {cause}.", nextStep);
    }

    // Messages that were never received are the lag of the share group. Returned messages are not.
    private static bool IsAbandoned(
        ClusterSnapshot snapshot, QueueFacts queue, IReadOnlyDictionary<string, ActiveFinding> before)
    {
        var limit = snapshot.Limits.LagByGroup.GetValueOrDefault(queue.Name, snapshot.Limits.Standstill);
        if (queue is not { WebhookState: null, Backlog: > 0 } || queue.Unattended < limit)
            return false;
        return snapshot.Group(queue.Name) is { Lag: 0 } || before.ContainsKey($"{BacklogId}/{queue.Name}");
    }

    private static Finding Backlog(QueueFacts queue) => About(queue, BacklogId,
        $"Queue {queue.Name} has a backlog of {Words.Count(queue.Backlog.GetValueOrDefault(), "message")}. "
        + $"No worker has received any for {Words.Time(queue.Unattended)}.",
        "Start its workers, or delete the queue if it is no longer used.");

    private static Finding DeadLetters(QueueFacts queue) => About(queue, DeadLettersId,
        $"Queue {queue.Name} has {Words.Count(queue.NewDeadLetters.GetValueOrDefault(), "new dead letter")} "
        + $"from the last {Words.Time(QueueFacts.DeadLetterWindow)}.",
        "Read their errors on the queue's page, fix the worker or the endpoint, and redrive them.");

    private static Finding About(QueueFacts queue, string ruleId, string summary, string nextStep) =>
        new(ruleId, HealthLevel.Degraded, summary, nextStep, ClusterPath.Queue(queue.Name)) { Subject = queue.Name };
}

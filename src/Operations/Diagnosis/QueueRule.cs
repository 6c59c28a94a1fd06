using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Reports queues whose webhook delivers nothing, and queues whose dead letters grow.</summary>
internal static class QueueRule
{
    public const string WebhookId = "webhook-failing";
    public const string DeadLettersId = "dead-letters";

    public static IEnumerable<Finding> Evaluate(ClusterSnapshot snapshot)
    {
        var queues = snapshot.Services.Queues?.Items ?? [];
        var failing = queues.Where(queue => queue.NewDeadLetters >= snapshot.Limits.NewDeadLetters);
        return queues.Select(WebhookProblemOf).OfType<Finding>().Concat(failing.Select(DeadLetters));
    }

    public static Finding? WebhookProblemOf(QueueFacts queue)
    {
        if (queue.WebhookState is null or WebhookStates.Active)
            return null;
        var (cause, nextStep) = queue.WebhookState switch
        {
            WebhookStates.Unassigned => ("no REST proxy runs it", "Check the logs of the REST proxies."),
            WebhookStates.Unauthorized =>
                ("its creator may not read the queue", "Restore the ACLs, or set the webhook as another user."),
            WebhookStates.Disabled =>
                ("its endpoint responded with HTTP 410", "Run 'platform queues set-webhook' to resume delivery."),
            _ => ("its endpoint or topic is unavailable", "Read the error on the queue's page, and fix its cause."),
        };
        return About(queue, WebhookId, $"The webhook of queue {queue.Name} delivers no messages: {cause}.", nextStep);
    }

    private static Finding DeadLetters(QueueFacts queue) => About(queue, DeadLettersId,
        $"Queue {queue.Name} has {Words.Count(queue.NewDeadLetters.GetValueOrDefault(), "new dead letter")} "
        + $"from the last {Words.Time(QueueFacts.DeadLetterWindow)}.",
        "Read their errors on the queue's page, fix the worker or the endpoint, and redrive them.");

    private static Finding About(QueueFacts queue, string ruleId, string summary, string nextStep) =>
        new(ruleId, HealthLevel.Degraded, summary, nextStep, ClusterPath.Queue(queue.Name)) { Subject = queue.Name };
}

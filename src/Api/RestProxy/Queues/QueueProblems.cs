using Platform.Api.Http;

namespace Platform.Api.RestProxy.Queues;

/// <summary>The errors of the queue routes.</summary>
internal static class QueueProblems
{
    public const int InvalidReceipt = 40020;
    public const int ForeignReceipt = 40021;
    public const int UsedReceipt = 40922;
    public const int ExpiredReceipt = 41020;

    public static ProblemException NotFound(string queue) =>
        new(40420, $"The queue '{queue}' does not exist. Create it with PUT /v3/queues/{queue}.");

    public static ProblemException TopicNotFound(string topic) =>
        new(40403, $"The topic '{topic}' does not exist. Create or undelete it.");

    public static ProblemException Conflict(string message) => new(40920, message);

    public static ProblemException Deleting(string queue) =>
        Conflict($"The queue '{queue}' is being deleted. Repeat the DELETE to finish that, or the PUT to keep it.");

    public static ProblemException GroupDeleted(string queue) => Conflict(
        $"The share group of the queue '{queue}' was deleted, or a link or a backup has not copied it. "
        + "PUT the queue again, with offset earliest or latest.");

    public static ProblemException HasWebhook(string queue) =>
        new(40921, $"The queue '{queue}' pushes its messages to a webhook. Delete the webhook to receive them.");

    public static ProblemException Full(string queue) => new(42920,
        $"The queue '{queue}' has reached the limit of {QueueLimits.MaxUnfinishedMessages} in-flight and delayed "
        + "messages. It takes new ones when some of them are finished.");

    public static ProblemException Denied(string operation, string resource) =>
        new(40301, $"Not authorized: this needs an ACL for {operation} on {resource}.");

    public static ProblemException Unavailable(string message) => new(50320, message);
}

using Platform.Api.Http;
using Platform.Api.Queues;
using Platform.Api.RestProxy.Queues.State;

namespace Platform.Api.RestProxy.Queues.Endpoints;

/// <summary>Validates the configuration in a request.</summary>
internal static class QueueRequests
{
    public static QueueDefinition DefinitionOf(string name, PutQueueRequest request)
    {
        if (name.Length > QueueLimits.MaxNameLength || !name.All(IsNameCharacter))
        {
            throw ProblemException.Invalid($"A queue name has 1 to {QueueLimits.MaxNameLength} characters, which are "
                + "ASCII letters, digits, '.', '_' and '-'.");
        }
        if (string.IsNullOrEmpty(request.TopicName))
            throw ProblemException.Invalid("topic_name is empty. Set it to the topic that the queue should read.");
        var backoffMs = QueueLimits.RetryBackoffMs.OrDefault(request.RetryBackoffMs);
        var backoffMaxMs = QueueLimits.RetryBackoffMaxMs.Check(request.RetryBackoffMaxMs)
            ?? Math.Max(backoffMs, QueueLimits.RetryBackoffMaxMs.Default);
        if (backoffMaxMs < backoffMs)
            throw ProblemException.Invalid($"retry_backoff_max_ms must be at least retry_backoff_ms ({backoffMs}).");
        var policy = new RetryPolicy(QueueLimits.MaxAttempts.OrDefault(request.MaxAttempts),
            QueueLimits.VisibilityTimeoutMs.OrDefault(request.VisibilityTimeoutMs), backoffMs, backoffMaxMs);
        var queue = new QueueDefinition(name, Random.Shared.NextInt64(), request.TopicName, policy);
        if (queue.Topic == queue.DeadLetters.Topic)
            throw ProblemException.Invalid("A queue cannot read its own dead-letter topic. Choose another name.");
        return queue;
    }

    public static QueueStart StartOf(PutQueueRequest request) => request.Offset?.ToLowerInvariant() switch
    {
        null => QueueStart.Unspecified,
        "earliest" => QueueStart.Earliest,
        "latest" => QueueStart.Latest,
        "group" => QueueStart.Group,
        _ => throw ProblemException.Invalid("offset must be earliest, latest or group."),
    };

    public static Uri UrlOf(PutWebhookRequest request)
    {
        if (request.Url is not { Length: <= QueueLimits.MaxUrlLength }
            || !Uri.TryCreate(request.Url, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
        {
            throw ProblemException.Invalid(
                $"url must be an http:// or https:// URL of at most {QueueLimits.MaxUrlLength} characters.");
        }
        if (url.UserInfo.Length > 0)
            throw ProblemException.Invalid("url must not contain a user or password. Verify the signature instead.");
        return url;
    }

    private static bool IsNameCharacter(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '.' or '_' or '-';
}

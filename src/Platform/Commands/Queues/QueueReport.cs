using System.Globalization;
using Platform.Api.Queues;
using Platform.Hosting;

namespace Platform.Commands.Queues;

/// <summary>The output of `platform queues list` and `describe`.</summary>
internal static class QueueReport
{
    public static string? TimeOf(DateTimeOffset? time) => time?.ToString("u", CultureInfo.InvariantCulture);

    public static async Task ListAsync(
        QueueClient client, ParseResult parsed, Output output, CancellationToken cancellation) =>
        PrintStatus(await client.ListAsync(cancellation), output);

    public static async Task DescribeAsync(
        QueueClient client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var queue = await client.DescribeAsync(parsed.GetValue(QueuesCommand.Name)!, cancellation);
        if (output.IsJson)
        {
            Output.Json(queue);
            return;
        }

        PrintStatus([queue], output);
        if (queue.Webhook is { Error: { } error } webhook)
            Output.Line($"\nThe webhook is {webhook.State}: {Printable.Line(error)}");
        Output.Line("");
        output.Rows(ConfigsOf(queue).ToList(), ("CONFIG", row => row.Name), ("VALUE", row => row.Value));
        if (queue.Status.RecentFailures.Count == 0)
            return;
        Output.Line("");
        output.Rows(queue.Status.RecentFailures,
            ("FAILED AT", failure => TimeOf(failure.FailedAt)),
            ("TOPIC", _ => queue.TopicName),
            ("PARTITION", failure => failure.PartitionId),
            ("OFFSET", failure => failure.Offset),
            ("ATTEMPT", failure => failure.Attempt),
            ("ERROR", failure => failure.Error));
    }

    private static void PrintStatus(IReadOnlyList<QueueDescription> queues, Output output)
    {
        output.Rows(queues,
            ("QUEUE", queue => queue.QueueName),
            ("TOPIC", queue => queue.TopicName),
            ("BACKLOG", queue => queue.Status.Backlog),
            ("IN FLIGHT", queue => queue.Status.InFlight),
            ("DELAYED", queue => queue.Status.Delayed),
            ("DEAD LETTERS", queue => queue.Status.DeadLetters),
            ("OLDEST MESSAGE", queue => TimeOf(queue.Status.OldestMessageAt)),
            ("WEBHOOK", queue => queue.Webhook?.State));
        foreach (var queue in queues.Where(queue => queue.Status.Error is not null))
            Output.Warning($"the status of queue {queue.QueueName} is incomplete: {queue.Status.Error}");
    }

    private static IEnumerable<(string Name, object Value)> ConfigsOf(QueueDescription queue)
    {
        yield return ("dead-letter topic", queue.DeadLetterTopicName);
        yield return ("max-attempts", queue.MaxAttempts);
        yield return ("visibility-timeout-ms", queue.VisibilityTimeoutMs);
        yield return ("retry-backoff-ms", queue.RetryBackoffMs);
        yield return ("retry-backoff-max-ms", queue.RetryBackoffMaxMs);
        if (queue.Webhook is not { } webhook)
            yield break;
        yield return ("webhook url", webhook.Url);
        yield return ("webhook max-concurrency", webhook.MaxConcurrency);
        yield return ("webhook timeout-ms", webhook.TimeoutMs);
    }
}

using Platform.Api.Queues;

namespace Platform.Commands.Queues;

/// <summary>`platform queues`: the HTTP queues of a REST proxy.</summary>
internal static class QueuesCommand
{
    public static readonly Argument<string> Name = new("queue") { Description = "Name of the queue." };

    private static readonly Option<string> Topic = new("--topic", "-t")
    {
        Description = "Topic whose records the queue delivers.",
        Required = true,
    };

    private static readonly Option<string> Offset = new Option<string>("--offset")
    {
        Description = "Where the queue starts. Default: where its share group is, or earliest for a new group.",
    }.AcceptOnlyFromAmong("earliest", "latest", "group");

    private static readonly Option<int?> MaxAttempts = new("--max-attempts")
    {
        Description = "Deliveries of a message before it becomes a dead letter.",
    };

    private static readonly Option<int?> VisibilityTimeout = new("--visibility-timeout-ms")
    {
        Description = "How long a worker may hold a message before it is delivered again.",
    };

    private static readonly Option<int?> Backoff = new("--retry-backoff-ms")
    {
        Description = "Delay after the first attempt. Each further delay is four times as long.",
    };

    private static readonly Option<int?> MaxBackoff = new("--retry-backoff-max-ms")
    {
        Description = "Longest delay between two attempts.",
    };

    private static readonly Option<string?> ValueFormat = new("--value-format")
    {
        Description = "For values without a schema: 'string' returns JSON as text, and 'auto' returns it as JSON.",
    };

    private static readonly Option[] Configs = [MaxAttempts, VisibilityTimeout, Backoff, MaxBackoff, ValueFormat];

    public static Command Create() => new("queues", "Manage HTTP queues, their webhooks and their dead letters.")
    {
        ClientCommand.ForQueues("list", "List the queues with their backlogs.", QueueReport.ListAsync),
        ClientCommand.ForQueues("describe", "Show a queue's backlog, configs, webhook and recent failures.",
            QueueReport.DescribeAsync, Name),
        ClientCommand.ForQueues("create", "Create a queue on a topic.", CreateAsync, [Name, Topic, Offset, .. Configs]),
        ClientCommand.ForQueues("alter", "Change configs of a queue. The others keep their values.",
            AlterAsync, [Name, .. Configs]),
        ClientCommand.ForQueues("delete",
            "Delete a queue with its share group and unfinished messages. The topic and the dead-letter topic stay.",
            DeleteAsync, Name),
        WebhookCommands.CreateSet(),
        WebhookCommands.CreateTest(),
        WebhookCommands.CreateRemove(),
        DeadLetterCommands.CreateList(),
        DeadLetterCommands.CreateRedrive(),
    };

    private static async Task CreateAsync(
        QueueClient client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(Name)!;
        // PUT would reset the configs of an existing queue.
        if (await client.ExistsAsync(name, cancellation))
            throw new UnfinishedException($"queue {name} already exists; use 'platform queues alter' to change it");
        var request = new PutQueueRequest(parsed.GetValue(Topic)!, parsed.GetValue(Offset));
        var queue = await client.PutAsync(name, WithConfigs(request, parsed, current: null), cancellation);
        output.Done($"created queue {name} on topic {queue.TopicName}", queue);
    }

    private static async Task AlterAsync(
        QueueClient client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        if (!Configs.Any(parsed.Has))
            throw new CommandException($"specify at least one of {string.Join(", ", Configs.Select(one => one.Name))}");
        var name = parsed.GetValue(Name)!;
        var current = await client.DescribeAsync(name, cancellation);
        var request = WithConfigs(new PutQueueRequest(current.TopicName), parsed, current);
        output.Done($"altered queue {name}", await client.PutAsync(name, request, cancellation));
    }

    private static async Task DeleteAsync(
        QueueClient client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(Name)!;
        await client.DeleteAsync(name, cancellation);
        output.Done($"deleted queue {name}", new { QueueName = name, Deleted = true });
    }

    private static PutQueueRequest WithConfigs(PutQueueRequest request, ParseResult parsed, QueueDescription? current)
    {
        return request with
        {
            MaxAttempts = parsed.GetValue(MaxAttempts) ?? current?.MaxAttempts,
            VisibilityTimeoutMs = parsed.GetValue(VisibilityTimeout) ?? current?.VisibilityTimeoutMs,
            RetryBackoffMs = parsed.GetValue(Backoff) ?? current?.RetryBackoffMs,
            RetryBackoffMaxMs = parsed.GetValue(MaxBackoff) ?? current?.RetryBackoffMaxMs,
            ValueFormat = parsed.GetValue(ValueFormat) ?? current?.ValueFormat,
        };
    }
}

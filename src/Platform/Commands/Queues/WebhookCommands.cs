using Platform.Api.Queues;

namespace Platform.Commands.Queues;

/// <summary>`platform queues set-webhook`, `test-webhook` and `remove-webhook`.</summary>
internal static class WebhookCommands
{
    private static readonly Option<string> Url = new("--url")
    {
        Description = "URL of the endpoint. The proxy's webhook.allowed.targets must allow it.",
        Required = true,
    };

    private static readonly Option<FileInfo?> SecretFile = new("--secret-file")
    {
        Description = "File whose first line is the signing secret. Without it, a webhook keeps its secret, "
            + "and a new webhook gets one that is printed once.",
    };

    private static readonly Option<int?> MaxConcurrency = new("--max-concurrency")
    {
        Description = "Requests that may be in flight at once.",
    };

    private static readonly Option<int?> Timeout = new("--timeout-ms")
    {
        Description = "How long the endpoint may take to respond.",
    };

    private static readonly Option<FileInfo?> HeadersFile = new("--headers-file")
    {
        Description = "File with a header for each request on each line, as NAME: VALUE. An empty file removes them.",
    };

    private static readonly Option<string?> Body = new("--body")
    {
        Description = "'message' posts the message as JSON, and 'value' posts only its value.",
    };

    public static Command CreateSet() => ClientCommand.ForQueues("set-webhook",
        "Push a queue's messages to a URL. An existing webhook keeps the values that are not specified.",
        SetAsync, QueuesCommand.Name, Url, SecretFile, MaxConcurrency, Timeout, HeadersFile, Body);

    public static Command CreateTest() => ClientCommand.ForQueues("test-webhook",
        "Send a test request to a queue's webhook. Exits with 1 if it fails.", TestAsync, QueuesCommand.Name);

    public static Command CreateRemove() => ClientCommand.ForQueues("remove-webhook",
        "Stop pushing a queue's messages. They stay in the queue.", RemoveAsync, QueuesCommand.Name);

    private static async Task SetAsync(
        QueueClient client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(QueuesCommand.Name)!;
        var secret = ReadSecret(parsed.GetValue(SecretFile));
        var current = (await client.DescribeAsync(name, cancellation)).Webhook;
        var request = new PutWebhookRequest(parsed.GetValue(Url)!, secret)
        {
            MaxConcurrency = parsed.GetValue(MaxConcurrency) ?? current?.MaxConcurrency,
            TimeoutMs = parsed.GetValue(Timeout) ?? current?.TimeoutMs,
            Headers = parsed.GetValue(HeadersFile) is { } file ? ReadHeaders(file) : null,
            Body = parsed.GetValue(Body) ?? current?.Body,
        };
        var webhook = await client.PutWebhookAsync(name, request, cancellation);
        var generated = webhook.Secret is null ? "" : $"\nsigning secret (shown only once): {webhook.Secret}";
        output.Done($"queue {name} pushes to {webhook.Url}{generated}", webhook);
    }

    private static async Task TestAsync(
        QueueClient client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var result = await client.TestWebhookAsync(parsed.GetValue(QueuesCommand.Name)!, cancellation);
        if (!result.IsDelivered)
            throw new UnfinishedException($"the test request failed: {result.Error}");
        output.Done($"the endpoint accepted the test request in {result.DurationMs} ms", result);
    }

    private static async Task RemoveAsync(
        QueueClient client, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var name = parsed.GetValue(QueuesCommand.Name)!;
        await client.DeleteWebhookAsync(name, cancellation);
        output.Done($"removed the webhook of queue {name}", new { QueueName = name, WebhookRemoved = true });
    }

    private static Dictionary<string, string> ReadHeaders(FileInfo file)
    {
        var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (index, line) in File.ReadLines(file.FullName).Index().Where(one => !string.IsNullOrWhiteSpace(one.Item)))
        {
            if (line.Split(':', 2, StringSplitOptions.TrimEntries) is not [var name, var value] || !headers.TryAdd(name, value))
                throw new CommandException($"line {index + 1} of {file.FullName} must be NAME: VALUE, with a name of its own");
        }
        return headers;
    }

    private static string? ReadSecret(FileInfo? file)
    {
        if (file is null)
            return null;
        var secret = File.ReadLines(file.FullName).FirstOrDefault()?.Trim();
        if (string.IsNullOrEmpty(secret))
            throw new CommandException($"the secret is empty; write it on the first line of {file.FullName}");
        return secret;
    }
}

using Platform.Api.Queues;
using Platform.Api.RestProxy.Queues.Endpoints;
using Platform.Api.Tests.EndToEnd;

namespace Platform.Api.Tests.Queues;

/// <summary>A queue whose requests go to its proxies in turn, as behind a load balancer.</summary>
internal sealed class TestQueue(string name, params HttpClient[] proxies)
{
    private static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    private int _requests;

    public string Name => name;

    /// <summary>Creates a topic with the numbers from 0 on, and a queue that has the same name.</summary>
    public static async Task<TestQueue> CreateAsync(
        TwoProxiesFixture cluster, PutQueueRequest config, int records, int partitions = 1)
    {
        await cluster.CreateTopicAsync(config.TopicName, partitions);
        await cluster.ProduceAsync(config.TopicName, Enumerable.Range(0, records), partitions);
        var queue = new TestQueue(config.TopicName, cluster.Rest, cluster.Other);
        await queue.PutAsync(config);
        return queue;
    }

    public static int NumberOf(ReceivedMessage message) => int.Parse(message.Value!.Data!.Value.GetString()!);

    public Task<(int Status, JsonElement Body)> CallAsync(HttpMethod method, string path, object? body = null) =>
        proxies[Interlocked.Increment(ref _requests) % proxies.Length].CallAsync(
            method, $"/v3/queues/{name}{path}", body as string ?? (body is null ? null : JsonSerializer.Serialize(body, Json)),
            "application/json");

    public Task<QueueDescription> PutAsync(PutQueueRequest config) =>
        SucceedAsync<QueueDescription>(HttpMethod.Put, "", config);

    public Task<QueueDescription> DescribeAsync() => SucceedAsync<QueueDescription>(HttpMethod.Get, "");

    public Task<WebhookDescription> PutWebhookAsync(PutWebhookRequest webhook) =>
        SucceedAsync<WebhookDescription>(HttpMethod.Put, "/webhook", webhook);

    public async Task<WebhookDescription> UntilWebhookIsAsync(string state) =>
        (await Eventually.MatchAsync(DescribeAsync, queue => queue.Webhook?.State == state)).Webhook!;

    public async Task<QueueStatus> UntilFinishedAsync() =>
        (await Eventually.MatchAsync(DescribeAsync, queue => queue.Status is { Backlog: 0, InFlight: 0, Delayed: 0 }))
        .Status;

    public async Task<IReadOnlyList<ReceivedMessage>> ReceiveAsync(ReceiveRequest request) =>
        (await SucceedAsync<ReceivedMessages>(HttpMethod.Post, "/messages:receive", request)).Data;

    /// <summary>Receives until there are that many messages. By default, their receipts outlast the test.</summary>
    public async Task<List<ReceivedMessage>> ReceiveAsync(int count, int visibilityTimeoutMs = 600_000)
    {
        var messages = new List<ReceivedMessage>();
        await Eventually.TrueAsync(async () =>
        {
            var request = new ReceiveRequest(Math.Min(1_000, count - messages.Count), null, visibilityTimeoutMs);
            messages.AddRange(await ReceiveAsync(request));
            return messages.Count >= count;
        });
        Assert.Equal(count, messages.Count);
        return messages;
    }

    public async Task<ReceivedMessage> ReceiveOneAsync() => (await ReceiveAsync(1))[0];

    /// <summary>Returns the error code of each receipt.</summary>
    public async Task<List<int>> SettleAsync(string verb, object request) =>
        [.. (await SucceedAsync<ReceiptResults>(HttpMethod.Post, $"/messages:{verb}", request)).Data
            .Select(result => result.ErrorCode)];

    /// <summary>Requires success for every message.</summary>
    public async Task SettleAllAsync(string verb, params IEnumerable<ReceivedMessage> messages)
    {
        var codes = await SettleAsync(verb, new { receipts = messages.Select(message => message.Receipt) });
        Assert.Equal(messages.Select(_ => 200), codes);
    }

    public Task<DeadLetterList> ListDeadLettersAsync(string query) =>
        SucceedAsync<DeadLetterList>(HttpMethod.Get, $"/dead-letters?{query}");

    public async Task<IReadOnlyList<DeadLetter>> UntilDeadLettersAsync(int count) =>
        (await Eventually.MatchAsync(() => ListDeadLettersAsync("max_records=1000"), page => page.Data.Count == count))
        .Data;

    public Task<RedriveResponse> RedriveAsync(RedriveRequest request) =>
        SucceedAsync<RedriveResponse>(HttpMethod.Post, "/dead-letters:redrive", request);

    private async Task<T> SucceedAsync<T>(HttpMethod method, string path, object? body = null)
    {
        var response = await CallAsync(method, path, body);
        Assert.True(response.Status is 200 or 201, response.Body.Text());
        return response.Body.Deserialize<T>(Json)!;
    }
}

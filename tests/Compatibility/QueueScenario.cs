using System.Net.Http.Json;
using System.Security.Cryptography;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Producing;

namespace Platform.Compatibility;

/// <summary>The steps that the tests of queues with real processes share. Records are numbers in one topic.</summary>
internal sealed class QueueScenario(string bootstrapServers, Uri rest) : IDisposable
{
    public const string Topic = "jobs";

    private readonly int _endpointPort = Ports.Free();

    public HttpClient Http { get; } = new() { BaseAddress = rest };

    public static string NewSecret() => "whsec_" + Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    /// <summary>The numbers that workers or endpoints have handled.</summary>
    public static List<int> HandledBy(params IEnumerable<TestProcess> processes) =>
        [.. processes.SelectMany(process => process.Output.Lines).Select(line => int.Parse(line.Trim('"')))];

    public async Task CreateTopicAsync(int partitions)
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = bootstrapServers });
        await admin.CreateTopicsAsync([new NewTopic(Topic, partitions)]).ThrowIfAnyFailed();
    }

    public async Task ProduceAsync(IEnumerable<int> numbers)
    {
        await using var producer = new KafkaProducer(new ProducerOptions { BootstrapServers = bootstrapServers });
        var records = numbers.Select(number => JsonSerializer.SerializeToUtf8Bytes(number));
        await Task.WhenAll(records.Select(bytes => producer.SendAsync(new ProducerRecord(Topic, bytes, bytes)).AsTask()));
    }

    public async Task<JsonElement> CallAsync(HttpMethod method, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(method, $"/v3/queues/{path}");
        request.Content = body is null ? null : JsonContent.Create(body);
        using var response = await Http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, text);
        return text.Length == 0 ? default : JsonElement.Parse(text);
    }

    public Task PutWebhookAsync(string queue, string secret) =>
        CallAsync(HttpMethod.Put, $"{queue}/webhook", new { url = $"http://localhost:{_endpointPort}", secret });

    public TestProcess StartWorker(string queue) =>
        ClientScript.Node("queue-worker.mjs", new Uri(rest, $"/v3/queues/{queue}").ToString()).Start();

    /// <summary>Starts the guide's endpoint, which verifies each request with npm's standardwebhooks.</summary>
    public TestProcess StartEndpoint(string secret) =>
        new TestCommand("node", "--input-type=module", "-e", Manual.Blocks("queues.md", "javascript")[0])
        {
            WorkingDirectory = ClientScript.PathOf("node"),
            Variables = [$"WEBHOOK_SECRET={secret}", $"PORT={_endpointPort}"],
        }.Start();

    /// <summary>Waits until only that many delayed messages are left.</summary>
    public Task UntilDrainedAsync(string queue, int delayed = 0) => Eventually.AssertAsync(async () =>
    {
        var description = await CallAsync(HttpMethod.Get, queue);
        var expected = $"\"backlog\":0,\"in_flight\":0,\"delayed\":{delayed},";
        Assert.True(description.GetRawText().Contains(expected, StringComparison.Ordinal), description.GetRawText());
    });

    public async Task<List<int>> DeadLettersAsync(string queue)
    {
        var page = await CallAsync(HttpMethod.Get, $"{queue}/dead-letters?max_records=1000");
        return [.. page.GetProperty("data").EnumerateArray().Select(letter => NumberOf(letter.GetProperty("record")))];
    }

    public static int NumberOf(JsonElement record) =>
        int.Parse(record.GetProperty("value").GetProperty("data").ToString());

    public void Dispose() => Http.Dispose();
}

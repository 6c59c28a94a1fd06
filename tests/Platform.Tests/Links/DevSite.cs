using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Protocol;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>One <c>platform dev</c> with all its services, as one of two sites.</summary>
internal sealed class DevSite(PlatformProcess process) : IAsyncDisposable
{
    private static readonly HttpClient Http = new();

    public PlatformProcess Process => process;

    public AdminClient Admin { get; } = new(new ClientOptions { BootstrapServers = process.BootstrapServers });

    public static async Task<DevSite> StartAsync() =>
        new(await PlatformProcess.StartAsync(1, "--webhook-allowed-targets", "127.0.0.1"));

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        await process.DisposeAsync();
    }

    public Task CreateTopicsAsync(params string[] names) =>
        Admin.CreateTopicsAsync([.. names.Select(name => new NewTopic(name, 1, 1))]).ThrowIfAnyFailed();

    public async Task ProduceAsync(string topic, IEnumerable<string> values, string? key = null)
    {
        await using var producer = new KafkaProducer(new() { BootstrapServers = process.BootstrapServers });
        var keyBytes = key is null ? null : Encoding.UTF8.GetBytes(key);
        await Task.WhenAll(values.Select(
            value => producer.SendAsync(new ProducerRecord(topic, Encoding.UTF8.GetBytes(value), keyBytes)).AsTask()));
    }

    /// <summary>The committed records of the first partition, as KEY=VALUE or VALUE.</summary>
    public async Task<List<string>> ReadAsync(string topic)
    {
        if ((await Admin.DescribeTopicsAsync([topic]))[0].Error != ErrorCode.None)
            return [];
        var partition = new TopicPartition(topic, 0);
        var specs = new Dictionary<TopicPartition, OffsetSpec> { [partition] = OffsetSpec.Latest };
        var end = (await Admin.ListOffsetsAsync(specs, readCommitted: true))[partition].Offset;
        await using var reader = new RangeReader(Admin.Cluster.Options);
        return await reader.ReadAsync(partition, 0, end, default)
            .Select(one => one.Key is null ? TextOf(one.Value)! : $"{TextOf(one.Key)}={TextOf(one.Value)}")
            .ToListAsync();
    }

    public Task<JsonNode?> QueueAsync(string call, object? body = null) =>
        CallAsync(new(process.Rest, "v3/queues/"), call, body);

    public Task<JsonNode?> ConnectAsync(string call, object? body = null) =>
        CallAsync(new(process.Connect, "connectors/"), call, body);

    public async Task<string> SqlAsync(string statements) => $"{await CallAsync(process.Sql, "POST ksql", new
    {
        ksql = statements,
        streamsProperties = new Dictionary<string, string>
        {
            ["processing.guarantee"] = "exactly_once_v2",
            ["auto.offset.reset"] = "earliest",
        },
    })}";

    /// <summary>Receives until it has this many messages, and holds them for ten minutes.</summary>
    public async Task<List<JsonNode>> ReceiveAsync(string queue, int count)
    {
        var messages = new List<JsonNode>();
        await Eventually.TrueAsync(async () =>
        {
            var request = new { max_records = count - messages.Count, wait_ms = 500, visibility_timeout_ms = 600_000 };
            messages.AddRange((await QueueAsync($"POST {queue}/messages:receive", request))!["data"]!.AsArray()!);
            return messages.Count == count;
        });
        return [.. messages.OrderBy(message => (int)message["offset"]!)];
    }

    public Task SettleAsync(string queue, string action, JsonNode message, int? delayMs = null) => QueueAsync(
        $"POST {queue}/messages:{action}",
        delayMs is null
            ? new { receipts = new[] { $"{message["receipt"]}" } }
            : new { receipts = new[] { $"{message["receipt"]}" }, delay_ms = delayMs });

    public Task<string> LinksAsync(string command)
    {
        var connect = command.Split(' ')[0] is "create" or "delete" ? $"--connect {process.Connect}" : "";
        return RunAsync($"links {command} {connect}".TrimEnd());
    }

    /// <summary>Returns both outputs of a command that has succeeded.</summary>
    public async Task<string> RunAsync(string command)
    {
        var result = await CliCluster.RunAsync($"{command} -b {process.BootstrapServers}");
        Assert.True(result.ExitCode == 0, result.Output + result.Errors);
        return result.Output + result.Errors;
    }

    public Task LinkToAsync(DevSite source, string name, string options = "") => LinksAsync(
        $"create {name} --source {source.Process.BootstrapServers} -s metadata.sync.ms=200 "
        + $"-s consumer.offset.sync.ms=200 {options}");

    public Task UntilLinkAsync(string name, Func<LinkStatus, bool> condition) => Eventually.TrueAsync(async () =>
        (await new LinkAdmin(Admin).ListAsync(default)).Exists(link => link.Name == name && condition(link)));

    private static string? TextOf(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } text ? Encoding.UTF8.GetString(text.Span) : null;

    private static async Task<JsonNode?> CallAsync(Uri root, string call, object? body)
    {
        var parts = call.Split(' ');
        using var request = new HttpRequestMessage(HttpMethod.Parse(parts[0]), $"{root}{parts[1]}");
        request.Content = body is null ? null : JsonContent.Create(body);
        using var response = await Http.SendAsync(request);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, $"{call}: {text}");
        return text.Length == 0 ? null : JsonNode.Parse(text);
    }
}

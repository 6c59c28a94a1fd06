using System.Text.Json;
using Platform.Api.Queues;
using Platform.Client.Network;
using Platform.Client.Producing;
using Platform.Demo;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

[Collection(nameof(CliCluster))]
public sealed class QueueTests(CliCluster cluster) : IDisposable
{
    private readonly ServiceConnection _proxy =
        new(QueueClient.Service, new Dictionary<string, string> { [QueueClient.UrlProperty] = cluster.RestProxy });

    private QueueClient Client => new(_proxy);

    public void Dispose() => _proxy.Dispose();

    [Fact]
    public async Task A_queue_is_created_once_and_listed_until_it_is_deleted()
    {
        var name = await CreateAsync(messages: 3);

        await Eventually.AssertAsync(
            async () => Assert.Matches($"{name} +{name} +3 +0 +0 +0 ", await SucceedAsync("queues list")));
        Assert.Contains("already exists", (await RunAsync($"queues create {name} -t {name}")).Errors);

        await SucceedAsync($"queues delete {name}");
        Assert.Equal(1, (await RunAsync($"queues describe {name}")).ExitCode);
    }

    [Fact]
    public async Task Alter_keeps_the_configs_that_are_not_specified()
    {
        var name = await CreateAsync(messages: 0, "--max-attempts 7 --retry-backoff-ms 1234 --offset latest");

        await SucceedAsync($"queues alter {name} --visibility-timeout-ms 45000");

        var queue = JsonElement.Parse(await SucceedAsync($"queues describe {name} --json"));
        string[] configs = ["maxAttempts", "retryBackoffMs", "visibilityTimeoutMs"];
        Assert.Equal([7, 1234, 45_000], configs.Select(config => queue.GetProperty(config).GetInt32()));
    }

    [Fact]
    public async Task A_webhook_prints_only_a_generated_secret_and_keeps_its_limits()
    {
        var name = await CreateAsync(messages: 0);
        var set = $"queues set-webhook {name} --url {cluster.RestProxy}/hook";
        var secretFile = cluster.Write($"whsec_{Convert.ToBase64String(new byte[32])}\n");

        Assert.Contains("whsec_", await SucceedAsync($"{set} --max-concurrency 3"));
        Assert.DoesNotContain("whsec_", await SucceedAsync(set, "--secret-file", secretFile));
        Assert.Contains("the secret is empty", (await RunAsync(set, "--secret-file", cluster.Write(""))).Errors);
        Assert.Matches("max-concurrency +3", await SucceedAsync($"queues describe {name}"));

        await SucceedAsync($"queues remove-webhook {name}");
        Assert.DoesNotContain("/hook", await SucceedAsync($"queues describe {name}"));
    }

    [Fact]
    public async Task Dead_letters_are_listed_previewed_and_redriven_across_pages()
    {
        const int Count = 1_200;
        var name = await CreateAsync(Count);
        var rejected = 0;
        await Eventually.EqualAsync(Count, async () => rejected += await RejectBatchAsync(name));
        await Eventually.EqualAsync(Count, async () => (await ListAsync()).GetArrayLength());

        var page = await RunAsync($"queues dead-letters {name} --max-records 1");
        Assert.Matches("REJECTED +1 +0 +no address", page.Output);
        Assert.Contains("continue with --from-offset", page.Errors);
        Assert.StartsWith($"would return {Count} ", await SucceedAsync($"queues redrive {name} --all --dry-run"));
        Assert.StartsWith("returned 0 ", await SucceedAsync($"queues redrive {name} --all --cause MAX_ATTEMPTS"));

        var redriveOne = $"queues redrive {name} --offset {(await ListAsync())[1].GetProperty("offset")}";
        Assert.StartsWith("returned 1 ", await SucceedAsync(redriveOne));
        Assert.StartsWith("returned 0 ", await SucceedAsync(redriveOne));
        Assert.StartsWith($"returned {Count - 1} ", await SucceedAsync($"queues redrive {name} --all"));
        Assert.Equal("none\n", await SucceedAsync($"queues dead-letters {name}"));

        async Task<JsonElement> ListAsync() =>
            JsonElement.Parse(await SucceedAsync($"queues dead-letters {name} --max-records {Count} --json"));
    }

    [Theory]
    [InlineData("alter jobs", 2, "specify at least one of --max-attempts")]
    [InlineData("redrive jobs", 2, "specify either --offset or --all")]
    [InlineData("redrive jobs --all --offset 1", 2, "specify either --offset or --all")]
    [InlineData("dead-letters jobs --max-records 0", 2, "--max-records needs a value of at least 1")]
    [InlineData("list --rest-proxy proxy:8082", 2, "rest.proxy.url must be a URL")]
    [InlineData("delete ..", 1, "not a valid queue name")]
    public async Task Invalid_arguments_are_explained(string arguments, int exitCode, string expected)
    {
        var result = await RunAsync($"queues {arguments}");

        Assert.Contains(expected, result.Errors);
        Assert.Equal(exitCode, result.ExitCode);
    }

    [Fact]
    public async Task The_option_overrides_the_properties_file_which_overrides_the_profile()
    {
        var file = cluster.Write($"rest.proxy.url={cluster.Connect}");

        Assert.Contains("is not a REST proxy", (await RunAsync("queues list --command-config", file)).Errors);
        await SucceedAsync($"queues list --rest-proxy {cluster.RestProxy} --command-config", file);
    }

    [Fact]
    public async Task The_worker_of_the_demo_retries_and_rejects_a_few_orders()
    {
        await SucceedAsync($"topics create {ShopClients.Orders} -p 1");
        await ProduceAsync(ShopClients.Orders, 60);
        using var stopping = new CancellationTokenSource();
        var proxy = new Dictionary<string, string> { [QueueClient.UrlProperty] = cluster.RestProxy };
        var working = new InvoiceWorker(proxy).RunAsync(stopping.Token);

        await Eventually.AssertAsync(async () => Assert.Matches(
            "(?s)demo-orders +0 +0 +[01] +1 .*tax service",
            (await RunAsync($"queues describe {InvoiceWorker.Queue}")).Output));

        await stopping.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => working);
    }

    private async Task<string> CreateAsync(int messages, string options = "")
    {
        var name = await cluster.TopicAsync();
        await ProduceAsync(name, messages);
        await SucceedAsync($"queues create {name} --topic {name} {options}");
        return name;
    }

    private Task ProduceAsync(string topic, int count) =>
        cluster.SendAsync([.. Enumerable.Repeat(new ProducerRecord(topic, "job"u8.ToArray()), count)]);

    private async Task<int> RejectBatchAsync(string queue)
    {
        var messages = await Client.ReceiveAsync(queue, new(MaxRecords: 100, WaitMs: 1_000), default);
        if (messages.Count > 0)
            await Client.RejectAsync(queue, new([.. messages.Select(one => one.Receipt)], "no address"), default);
        return messages.Count;
    }
}

using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Platform.Api.Hosting;
using Platform.Api.RestProxy.V2.Instances;
using Platform.Api.Security;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>Consumer instances outlive the process that made them, and any replica of the proxy serves them.</summary>
public sealed class V2ReplicaTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>, IAsyncLifetime
{
    private const string V2 = "application/vnd.kafka.v2+json";
    private const string Json = "application/vnd.kafka.json.v2+json";
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(4);

    private readonly List<WebApplication> _running = [];

    // From here on brokers hand the partitions of new groups out (KIP-848).
    public async Task InitializeAsync()
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = cluster.BootstrapServers });
        if ((await admin.DescribeFeaturesAsync()).Single(static feature => feature.Name == "group.version").FinalizedLevel == 0)
            await admin.UpdateFeaturesAsync(new Dictionary<string, short> { ["group.version"] = 1 }, FeatureUpgradeType.Upgrade);
    }

    public async Task DisposeAsync()
    {
        foreach (var app in _running)
            await app.DisposeAsync();
    }

    [Fact]
    public async Task After_a_restart_an_instance_goes_on_where_it_was_committed_or_not()
    {
        var first = await StartAsync();
        await ProduceAsync("restarted", 1, 2, 3, 4);
        var consumer = await CreateAsync(first, "restarted", """ "auto.commit.enable":"false" """, subscribeTo: "restarted");
        Assert.Equal([1], await ReadAsync(first, consumer, "&max_bytes=1"));
        await PostAsync(first, consumer + "/offsets", null);
        Assert.Equal([2], await ReadAsync(first, consumer, "&max_bytes=1"));

        var second = await RestartAsync(first);
        var read = await ReadAsync(second, consumer, "&max_bytes=1");
        await PostAsync(second, consumer + "/offsets", null);
        var committed = await second.CallAsync(HttpMethod.Get, consumer + "/offsets?topic=restarted&partition=0");

        Assert.Equal([3], read);
        Assert.Equal(3, committed.Body.GetProperty("offsets")[0].GetProperty("offset").GetInt32());
        Assert.Equal([4], await ReadAsync(await RestartAsync(second), consumer));
    }

    [Fact]
    public async Task Nothing_is_lost_that_was_produced_while_no_proxy_ran()
    {
        var first = await StartAsync();
        await ProduceAsync("meanwhile", 1);
        // Without a commit, only the proxy knows where "latest" was.
        var consumer = await CreateAsync(first, "meanwhile", """ "auto.offset.reset":"latest" """, subscribeTo: "meanwhile");
        Assert.Empty(await ReadAsync(first, consumer, timeoutMs: 2_000));

        await StopAsync(first);
        await ProduceAsync("meanwhile", 2, 3);

        Assert.Equal([2, 3], await ReadAsync(await StartAsync(), consumer));
    }

    [Fact]
    public async Task An_instance_is_taken_over_when_another_server_has_the_address_of_its_owner()
    {
        var first = await StartAsync(restPort: Ports.Free());
        await ProduceAsync("reused", 1, 2);
        var consumer = await CreateAsync(first, "reused", """ "auto.commit.enable":"false" """, subscribeTo: "reused");
        Assert.Equal([1], await ReadAsync(first, consumer, "&max_bytes=1"));

        await StopAsync(first);
        var second = await StartAsync(registryPort: first.BaseAddress!.Port);

        Assert.Equal([2], await ReadAsync(second, consumer));
    }

    [Fact, Requires(Need.Linux)]
    public async Task No_record_is_skipped_when_a_relay_removes_the_headers_from_the_response_of_the_owner()
    {
        var owner = await StartAsync(restPort: Ports.Free(), advertisedHost: "127.0.0.2");
        using var relay = new RecordingServer($"http://127.0.0.2:{owner.BaseAddress!.Port}")
        {
            Respond = request =>
            {
                using var response = owner.Send(new HttpRequestMessage(HttpMethod.Get, request.Path));
                using var body = new StreamReader(response.Content.ReadAsStream());
                return ((int)response.StatusCode, body.ReadToEnd());
            },
        };
        await ProduceAsync("relayed", 1, 2, 3);
        var consumer = await CreateAsync(owner, "relayed", """ "auto.commit.enable":"true" """, subscribeTo: "relayed");
        Assert.Equal([1], await ReadAsync(owner, consumer, "&max_bytes=1"));
        await PostAsync(owner, consumer + "/offsets", null);

        var records = await ReadAsync(await StartAsync(), consumer);

        Assert.Contains(relay.Accepted, request => request.Path.Contains("/records"));
        Assert.Equal([2, 3], records);
    }

    [Fact]
    public async Task A_forwarded_call_for_an_unknown_instance_is_returned_to_its_sender()
    {
        var proxy = await StartAsync();
        proxy.DefaultRequestHeaders.Add("X-Forward", "true");

        var answer = await proxy.CallAsync(HttpMethod.Get, "/consumers/of-another-cluster/instances/unknown/subscription");

        Assert.Equal(421, answer.Status);
    }

    [Fact]
    public async Task An_instance_is_made_read_and_deleted_through_different_replicas()
    {
        var (a, b) = (await StartAsync(), await StartAsync());
        await ProduceAsync("shared", 1, 2);
        var consumer = await CreateAsync(a, "shared", """ "auto.commit.enable":"true" """);

        await PostAsync(b, consumer + "/subscription", """{"topics":["shared"]}""");
        Assert.Equal([1], await ReadAsync(a, consumer, "&max_bytes=1"));
        Assert.Equal([2], await ReadAsync(b, consumer, "&max_bytes=1"));
        var again = await b.CallAsync(HttpMethod.Post, "/consumers/shared", """{"name":"shared"}""", V2);
        var wrongFormat = await CallAsync(b, consumer + "/records", "application/vnd.kafka.avro.v2+json");
        var deleted = await b.CallAsync(HttpMethod.Delete, consumer);

        Assert.Equal((40902, 40601, 204), (again.ErrorCode(), wrongFormat, deleted.Status));
        Assert.Equal(40403, (await a.CallAsync(HttpMethod.Get, consumer + "/subscription")).ErrorCode());
        Assert.Equal(40403, (await b.CallAsync(HttpMethod.Get, consumer + "/records")).ErrorCode());
        await CreateAsync(b, "shared", """ "format":"json" """);
    }

    [Fact]
    public async Task When_the_owner_has_gone_another_replica_goes_on_with_assignment_and_positions()
    {
        var (a, b) = (await StartAsync(), await StartAsync());
        await ProduceAsync("adopted", 0, 1, 2, 3, 4, 5);
        var consumer = await CreateAsync(a, "adopted", """ "auto.commit.enable":"false" """);
        const string partition = """{"topic":"adopted","partition":0""";
        await PostAsync(a, consumer + "/assignments", $$"""{"partitions":[{{partition}}}]}""");
        await PostAsync(a, consumer + "/offsets", $$"""{"offsets":[{{partition}},"offset":4}]}""");
        await PostAsync(a, consumer + "/positions", $$"""{"offsets":[{{partition}},"offset":1}]}""");

        await StopAsync(a);
        var read = await ReadAsync(b, consumer, "&max_bytes=1");
        await PostAsync(b, consumer + "/positions/beginning", $$"""{"partitions":[{{partition}}}]}""");

        Assert.Equal([1], read);
        Assert.Equal([0], await ReadAsync(b, consumer, "&max_bytes=1"));
        Assert.Equal(204, (await b.CallAsync(HttpMethod.Delete, consumer)).Status);
    }

    [Fact]
    public async Task What_a_process_does_not_let_go_another_one_takes_at_once()
    {
        var (a, b) = (await StartAsync(), await StartAsync());
        await ProduceAsync("seized", 1, 2);
        var consumer = await CreateAsync(a, "seized", """ "auto.commit.enable":"false" """, subscribeTo: "seized");
        Assert.Equal([1], await ReadAsync(a, consumer, "&max_bytes=1"));

        var successor = _running[^1].Services;
        var log = successor.GetRequiredService<InstanceLog>();
        // The owner saves its position after it has sent the response.
        var state = await Eventually.MatchAsync(async () =>
        {
            await log.RefreshAsync(default);
            return await log.FindAsync(new InstanceKey("seized", "seized"), default);
        }, saved => saved?.Positions is [{ Offset: 1 }]);
        Assert.True(await successor.GetRequiredService<ConsumerInstances>().AdoptAsync(state!, successor.GetRequiredService<Caller>()));

        Assert.Equal([2], await ReadAsync(b, consumer));
        Assert.Equal(GroupProtocol.Consumer, state!.Settings.Protocol);
    }

    [Fact]
    public async Task An_instance_that_nobody_uses_expires_for_all_replicas_also_after_its_owner_has_gone()
    {
        var (a, b, c) = (await StartAsync(Short), await StartAsync(Short), await StartAsync(Short));
        await ProduceAsync("forgotten", 1);
        await CreateAsync(a, "orphaned", """ "format":"json" """, subscribeTo: "forgotten");
        await StopAsync(a);
        await CreateAsync(b, "forgotten", """ "format":"json" """, subscribeTo: "forgotten");

        var refused = await RefusalsUntilFreeAsync(c, "forgotten");

        Assert.NotEqual(0, refused);
        Assert.True(await RefusalsUntilFreeAsync(c, "orphaned") >= 0);
    }

    [Fact]
    public async Task An_empty_commit_fails_until_the_next_read_if_the_owner_died_right_after_a_response()
    {
        var (successor, consumer) = await TakeOverAfterSecondRecordAsync("unsaved", isSaved: false);

        var commit = await successor.CallAsync(HttpMethod.Post, consumer + "/offsets");
        successor = await RestartAsync(successor);
        var retry = await successor.CallAsync(HttpMethod.Post, consumer + "/offsets");

        Assert.Equal((409, 409), (commit.Status, retry.Status));
        Assert.Equal(40912, commit.ErrorCode());
        Assert.Equal([2], await ReadAsync(successor, consumer, "&max_bytes=1"));
        await PostAsync(successor, consumer + "/offsets", null);
    }

    [Fact]
    public async Task An_explicit_commit_confirms_the_last_response_of_an_owner_that_died()
    {
        var (successor, consumer) = await TakeOverAfterSecondRecordAsync("named", isSaved: false);

        const string Offsets = """{"offsets":[{"topic":"named","partition":0,"offset":1}]}""";
        await PostAsync(successor, consumer + "/offsets", Offsets);
        await PostAsync(successor, consumer + "/offsets", null);

        Assert.Equal([3], await ReadAsync(successor, consumer, "&max_bytes=1"));
    }

    [Fact]
    public async Task An_empty_commit_succeeds_if_the_owner_died_after_it_saved_its_positions()
    {
        var (successor, consumer) = await TakeOverAfterSecondRecordAsync("saved", isSaved: true);

        await PostAsync(successor, consumer + "/offsets", null);

        Assert.Equal([3], await ReadAsync(successor, consumer, "&max_bytes=1"));
    }

    // The successor continues from the state that the topic held after, or just before, the owner's last write.
    private async Task<(HttpClient Successor, string Consumer)> TakeOverAfterSecondRecordAsync(
        string name, bool isSaved)
    {
        var (owner, successor) = (await StartAsync(), await StartAsync());
        await ProduceAsync(name, 1, 2, 3, 4);
        var consumer = await CreateAsync(owner, name, """ "auto.commit.enable":"false" """, subscribeTo: name);
        Assert.Equal([1], await ReadAsync(owner, consumer, "&max_bytes=1"));
        await PostAsync(owner, consumer + "/offsets", null);
        Assert.Equal([2], await ReadAsync(owner, consumer, "&max_bytes=1"));
        await StopAsync(owner);

        var services = _running[^1].Services;
        var log = services.GetRequiredService<InstanceLog>();
        await log.RefreshAsync(default);
        var page = await cluster.GetAsync($"{cluster.Cluster}/topics/_rest_consumer_instances/records"
            + $"?value_format=BINARY&offset={log.NextOffset - (isSaved ? 1 : 2)}");
        var value = page.Body.GetProperty("data")[0].GetProperty("value").GetProperty("data");
        var state = InstanceState.Decode(value.GetBytesFromBase64())!;
        var instances = services.GetRequiredService<ConsumerInstances>();
        Assert.True(await instances.AdoptAsync(state, services.GetRequiredService<Caller>()));
        return (successor, consumer);
    }

    // Asking an instance keeps it alive; asking for its name does not.
    private static async Task<int> RefusalsUntilFreeAsync(HttpClient replica, string name)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        for (var refused = 0; ; refused++)
        {
            var answer = await replica.CallAsync(HttpMethod.Post, "/consumers/" + name, $$"""{"name":"{{name}}"}""", V2);
            if (answer.Status == 200)
                return refused;
            Assert.Equal(40902, answer.ErrorCode());
            await Task.Delay(50, limit.Token);
        }
    }

    private async Task<HttpClient> StartAsync(
        TimeSpan? timeout = null, int registryPort = 0, int restPort = 0, string? advertisedHost = null)
    {
        var app = CheckedApi.Build(new ApiOptions
        {
            BootstrapServers = cluster.BootstrapServers,
            RegistryPort = registryPort,
            RestPort = restPort,
            AdvertisedHost = advertisedHost,
            ConsumerInstanceTimeout = timeout ?? TimeSpan.FromMinutes(5),
        });
        await app.StartAsync();
        _running.Add(app);
        return new HttpClient { BaseAddress = app.Addresses().Rest };
    }

    private async Task StopAsync(HttpClient replica)
    {
        var app = _running.Single(one => one.Addresses().Rest == replica.BaseAddress);
        _running.Remove(app);
        await app.DisposeAsync();
    }

    private async Task<HttpClient> RestartAsync(HttpClient replica)
    {
        await StopAsync(replica);
        return await StartAsync();
    }

    private async Task ProduceAsync(string topic, params int[] values)
    {
        var answer = await cluster.PostAsync("/topics/" + topic,
            $$"""{"records":[{{string.Join(',', values.Select(value => $$"""{"value":{{value}}}"""))}}]}""", Json);
        Assert.True(answer.Status == 200, answer.Body.Text());
    }

    private async Task<string> CreateAsync(HttpClient replica, string name, string settings, string? subscribeTo = null)
    {
        var all = settings.Contains("\"format\"") ? settings : settings + ""","format":"json" """;
        if (!all.Contains("auto.offset.reset"))
            all += ""","auto.offset.reset":"earliest" """;
        var created = await replica.CallAsync(HttpMethod.Post, "/consumers/" + name, $$"""{"name":"{{name}}",{{all}}}""", V2);
        Assert.True(created.Status == 200, created.Body.Text());
        var uri = new Uri(created.Body.GetProperty("base_uri").GetString()!);
        Assert.Equal(replica.BaseAddress!.Authority, uri.Authority);
        if (subscribeTo is not null)
            await PostAsync(replica, uri.AbsolutePath + "/subscription", $$"""{"topics":["{{subscribeTo}}"]}""");
        return uri.AbsolutePath;
    }

    private static async Task PostAsync(HttpClient replica, string path, string? body)
    {
        var answer = await replica.CallAsync(HttpMethod.Post, path, body, V2);
        Assert.True(answer.Status is 200 or 204, answer.Body.Text());
    }

    private static async Task<IReadOnlyList<int>> ReadAsync(
        HttpClient replica, string consumer, string query = "", int timeoutMs = 20_000)
    {
        var answer = await replica.CallAsync(HttpMethod.Get, $"{consumer}/records?timeout={timeoutMs}{query}");
        Assert.True(answer.Status == 200, answer.Body.Text());
        return [.. answer.Body.EnumerateArray().Select(record => record.GetProperty("value").GetInt32())];
    }

    private static async Task<int> CallAsync(HttpClient replica, string path, string accept)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.Accept.ParseAdd(accept);
        using var answer = await replica.SendAsync(request);
        return JsonDocument.Parse(await answer.Content.ReadAsStringAsync()).RootElement.GetProperty("error_code").GetInt32();
    }
}

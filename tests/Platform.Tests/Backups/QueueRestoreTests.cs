using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Platform.Api;
using Platform.Api.Hosting;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Tests.Cli;
using Platform.Tests.Links;

namespace Platform.Tests.Backups;

/// <summary>A restored queue continues, although the cluster and its topics have new ids.</summary>
[Trait("Suite", "Slow")]
public sealed class QueueRestoreTests(CliFolder cli) : IClassFixture<CliFolder>
{
    private const string Topic = "payments";
    private const string DeadLetters = "dlq.charges";

    [Fact]
    public async Task Redriven_dead_letters_stay_redriven_after_each_restore()
    {
        await using var first = await Site.StartAsync();
        await first.CreateQueueAsync();
        await first.RejectAsync(count: 4);
        await first.CallAsync("POST /dead-letters:redrive", new { offsets = (int[])[0, 2] });

        await using var second = await RestoreAsync(first);
        await Eventually.EqualAsync([1, 3], second.OpenLettersAsync);
        await second.CallAsync("POST /dead-letters:redrive", new { offsets = (int[])[1] });

        await using var third = await RestoreAsync(second);
        await Eventually.EqualAsync([3], third.OpenLettersAsync);
    }

    [Fact]
    public async Task The_dead_letters_of_a_deleted_queue_do_not_return_with_its_successor()
    {
        await using var source = await Site.StartAsync();
        await source.CreateQueueAsync();
        await source.RejectAsync(count: 2);
        await Eventually.AssertAsync(() => source.CallAsync("DELETE "));
        await source.CallAsync("PUT ", new { topic_name = Topic, offset = "latest" });
        await source.RejectAsync(count: 1);

        await using var target = await RestoreAsync(source);

        await Eventually.EqualAsync([2], target.OpenLettersAsync);
    }

    [Fact]
    public async Task A_new_dead_letter_topic_hides_no_letter_at_a_redriven_offset()
    {
        await using var site = await Site.StartAsync();
        await site.CreateQueueAsync();
        await site.RejectAsync(count: 1);
        await site.CallAsync("POST /dead-letters:redrive", new { all = true });
        await site.SettleAsync("acknowledge", count: 1);

        await site.Cluster.Admin.DeleteTopicsAsync([DeadLetters]).ThrowIfAnyFailed();
        await Eventually.AssertAsync(() => site.CallAsync("PUT ", new { topic_name = Topic }));
        await site.RejectAsync(count: 1);

        Assert.Equal(0, Assert.Single(await site.OpenLettersAsync()));
    }

    [Fact]
    public async Task A_webhook_delivers_with_the_stored_password_of_its_creator()
    {
        var bodies = new ConcurrentQueue<string>();
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        await using var endpoint = builder.Build();
        endpoint.Run(async context => bodies.Enqueue(await new StreamReader(context.Request.Body).ReadToEndAsync()));
        await endpoint.StartAsync();
        await using var source = await Site.StartAsync();
        await source.CreateQueueAsync();
        await source.CallAsync("PUT /webhook", new { url = endpoint.Urls.Single() });

        await using var target = await RestoreAsync(source);
        await target.Cluster.SendAsync(BackupCluster.Record(Topic, 0, "\"restored\""));

        await Eventually.TrueAsync(() => !bodies.IsEmpty);
        Assert.Contains("restored", Assert.Single(bodies));
    }

    [Fact]
    public async Task A_failover_reports_a_webhook_whose_password_the_target_cannot_decrypt()
    {
        await using var source = await Site.StartAsync();
        await using var target = await Site.StartAsync(encryptionKey: "another key");
        await source.CreateQueueAsync();
        await source.CallAsync("PUT /webhook", new { url = $"http://127.0.0.1:{Ports.Free()}" });
        string[] configs = ["topics=*", "services=queues"];
        await using (new RunningLink("dr", source.Cluster.Servers, target.Cluster.Client, configs))
        {
            const string Standby = "_standby.queues.dr._rest_queues";
            await Eventually.TrueAsync(async () => await target.Cluster.HasTopicAsync(Topic)
                && await target.Cluster.HasTopicAsync(Standby)
                && (await target.Cluster.ValuesAsync(Standby)).Contains("127.0.0.1"));
        }

        var result = await CliCluster.RunAsync($"links failover dr -b {target.Cluster.Servers}");

        Assert.Contains("Its webhook is UNAUTHORIZED", result.Output);
    }

    private async Task<Site> RestoreAsync(Site source)
    {
        var folder = Path.Combine(cli.Folder, cli.NewName());
        await CliCluster.SucceedAsync($"backup create {folder} -b {source.Cluster.Servers}");
        return await Site.StartAsync(restoredBackup: folder);
    }

    /// <summary>A cluster and a REST proxy with authentication, for the queue "charges".</summary>
    private sealed class Site(BackupCluster cluster, WebApplication proxy) : IAsyncDisposable
    {
        private readonly HttpClient _http = new()
        {
            DefaultRequestHeaders = { Authorization = new("Basic", Convert.ToBase64String("alice:wonder"u8)) },
        };

        public BackupCluster Cluster => cluster;

        public static async Task<Site> StartAsync(string? restoredBackup = null, string? encryptionKey = null)
        {
            var address = $"127.0.0.1:{Ports.Free(1)[0]}";
            var cluster = await BackupCluster.StartAsync(brokers: 1,
                $"listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://{address},CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms=SCRAM-SHA-512", "super.users=User:ANONYMOUS;User:proxy;User:alice");
            if (restoredBackup is not null)
                await CliCluster.SucceedAsync($"backup restore {restoredBackup} -b {cluster.Servers}");
            await cluster.Admin.SetScramPasswordAsync("proxy", "secret");
            await cluster.Admin.SetScramPasswordAsync("alice", "wonder");
            var proxy = ApiHost.Build(OptionsFor(address) with { WebhookEncryptionKey = encryptionKey });
            await proxy.StartAsync();
            await ApiHost.WhenReadyAsync(proxy, default);
            return new Site(cluster, proxy);
        }

        public async Task CreateQueueAsync()
        {
            await cluster.CreateTopicAsync(Topic);
            await CallAsync("PUT ", new { topic_name = Topic });
        }

        /// <summary>Produces messages, and waits until they are dead letters.</summary>
        public async Task RejectAsync(int count)
        {
            var before = (await OpenLettersAsync()).Length;
            await cluster.SendAsync([.. Enumerable.Repeat(BackupCluster.Record(Topic, 0, "1"), count)]);
            await SettleAsync("reject", count);
            await Eventually.EqualAsync(before + count, async () => (await OpenLettersAsync()).Length);
        }

        public async Task SettleAsync(string action, int count)
        {
            var receipts = new List<string?>();
            await Eventually.EqualAsync(count, async () =>
            {
                var messages = await CallAsync("POST /messages:receive", new { wait_ms = 1000 });
                receipts.AddRange(Column(messages, "receipt").Select(receipt => receipt.GetString()));
                return receipts.Count;
            });
            await CallAsync($"POST /messages:{action}", new { receipts });
        }

        public async Task<int[]> OpenLettersAsync() =>
            [.. Column(await CallAsync("GET /dead-letters"), "offset").Select(offset => offset.GetInt32())];

        public async Task<string> CallAsync(string route, object? body = null)
        {
            var words = route.Split(' ');
            var url = $"{proxy.Addresses().Rest}v3/queues/charges{words[1]}";
            using var request = new HttpRequestMessage(new(words[0]), url);
            request.Content = body is null ? null : JsonContent.Create(body);
            using var response = await _http.SendAsync(request);
            var text = await response.Content.ReadAsStringAsync();
            Assert.True(response.IsSuccessStatusCode, text);
            return text;
        }

        public async ValueTask DisposeAsync()
        {
            _http.Dispose();
            await proxy.StopAsync();
            await proxy.DisposeAsync();
            await cluster.DisposeAsync();
        }

        private static IEnumerable<JsonElement> Column(string list, string name) =>
            JsonElement.Parse(list).GetProperty("data").EnumerateArray().Select(item => item.GetProperty(name));

        private static ApiOptions OptionsFor(string address) => new()
        {
            BootstrapServers = address,
            Security = ClientSecurity.FromSettings(new Dictionary<string, string>
            {
                ["security.protocol"] = "SASL_PLAINTEXT",
                ["sasl.mechanism"] = "SCRAM-SHA-512",
                ["sasl.username"] = "proxy",
                ["sasl.password"] = "secret",
            }),
            Authentication = AuthenticationMethods.Basic,
            WebhookTargets = WebhookTargets.Loopback,
            RegistryPort = 0,
            RestPort = 0,
            ConfigureLogging = log => log.ClearProviders(),
        };
    }
}

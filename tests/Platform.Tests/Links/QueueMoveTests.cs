using System.Net;
using System.Text;
using System.Text.Json;
using Platform.Api;
using Platform.Api.Hosting;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>A link without the service queues copies a queue's share group, but not its unfinished messages.</summary>
[Trait("Suite", "Slow")]
public sealed class QueueMoveTests(CliFolder cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    private static readonly HttpClient Http = new();

    [Fact]
    public async Task A_queue_does_not_skip_a_message_that_was_in_flight_in_the_source()
    {
        await using var source = ApiHost.Build(ProxyOf(Source));
        await using var target = ApiHost.Build(ProxyOf(Target));
        await Task.WhenAll(source.StartAsync(), target.StartAsync());
        var (original, moved) = (QueueAt(source.Addresses().Rest), QueueAt(target.Addresses().Rest));
        await Source.CreateTopicAsync(Name);
        await SendAsync("job");
        Assert.Equal(HttpStatusCode.Created, (await PutAsync(original, offset: null)).Status);
        await Eventually.EqualAsync([0], () => ReceiveAsync(original));
        await using var link = StartLink();
        await UntilEqualAsync();
        await Eventually.TrueAsync(async () => (await Target.Admin.ListGroupsAsync()).Any(one => one.GroupId == Name));
        await Eventually.EqualAsync(1, async () =>
            (await Target.Admin.DescribeSharePartitionsAsync(Name, default)).Values.Sum(share => share.StartOffset));
        Assert.Equal(0, (await RunAsync("failover")).ExitCode);

        var (status, problem) = await PutAsync(moved, offset: null);

        Assert.Equal(HttpStatusCode.Conflict, status);
        Assert.Contains("Set offset to earliest", problem);
        Assert.Equal(HttpStatusCode.Created, (await PutAsync(moved, "earliest")).Status);
        await Eventually.EqualAsync([0], () => ReceiveAsync(moved));
    }

    private static ApiOptions ProxyOf(BackupCluster cluster) =>
        new() { BootstrapServers = cluster.Servers, RegistryPort = 0, RestPort = 0 };

    private static StringContent Json(object body) =>
        new(JsonSerializer.Serialize(body), Encoding.UTF8, "application/json");

    private static async Task<int[]> ReceiveAsync(string queue)
    {
        using var body = Json(new { wait_ms = 1000, visibility_timeout_ms = 600_000 });
        using var response = await Http.PostAsync($"{queue}/messages:receive", body);
        var messages = JsonElement.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync());
        return [.. messages.GetProperty("data").EnumerateArray().Select(one => one.GetProperty("offset").GetInt32())];
    }

    private string QueueAt(Uri? proxy) => $"{proxy}v3/queues/{Name}";

    private async Task<(HttpStatusCode Status, string Body)> PutAsync(string queue, string? offset)
    {
        using var body = Json(new { topic_name = Name, offset });
        using var response = await Http.PutAsync(queue, body);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}

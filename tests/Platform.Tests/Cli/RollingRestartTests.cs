using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Broker.Hosting;
using Platform.Cluster.Configuration;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

/// <summary>The checks of a rolling restart, in the CLI and over HTTP, on three nodes that are broker and controller.</summary>
[Trait("Suite", "Slow")]
public sealed class RollingRestartTests(CliFolder cli) : IClassFixture<CliFolder>, IAsyncLifetime
{
    private static readonly HttpClient Http = new();

    private readonly (int Broker, int Controller, int Http)[] _ports = [.. Enumerable.Range(0, 3).Select(_ => (Ports.Free(), Ports.Free(), Ports.Free()))];
    private readonly string _folder = Path.Combine(cli.Folder, cli.NewName());
    private BrokerHost[] _nodes = [];

    private string Servers => $"-b 127.0.0.1:{_ports[0].Broker}";

    public async Task InitializeAsync()
    {
        _nodes = await Task.WhenAll(Enumerable.Range(0, 3).Select(id => StartAsync(id)));
        await SucceedAsync($"topics create orders -p 1 -r 3 -c min.insync.replicas=2 {Servers}");
        await UntilAsync(0, "can-stop", "\"canStop\":true");
    }

    public async Task DisposeAsync() => await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));

    [Fact]
    public async Task A_second_node_cannot_stop_until_the_first_is_back_in_sync()
    {
        Assert.Equal("node 2 can stop\n", await SucceedAsync($"brokers can-stop 2 {Servers}"));
        Assert.Equal("none\n", await SucceedAsync($"topics list --under-replicated {Servers}"));

        await _nodes[2].DisposeAsync();
        var (status, json) = await UntilAsync(0, "can-stop", "\"caughtUp\":\\[0,1],");
        var refused = await RunAsync($"brokers can-stop 0 --json {Servers}");

        Assert.Equal(HttpStatusCode.Conflict, status);
        Assert.Equal((1, $"{json}\n"), (refused.ExitCode, refused.Output));
        Assert.Contains("1 partition would be below min.insync.replicas (orders-0); the controller quorum would lose its majority", refused.Errors);
        Assert.Equal("node 2 can stop\n", await SucceedAsync($"brokers can-stop 2 {Servers}"));
        Assert.Matches(@"orders +0 +[01] +\d,\d,\d +[01],[01]", await SucceedAsync($"topics list --under-replicated {Servers}"));

        // The leader has no listener of this name, so the node serves clients but cannot replicate.
        _nodes[2] = await StartAsync(2, listener: "OTHER");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await UntilAsync(2, "in-sync", "replicas outside the ISR: 1, such as orders-0")).Status);
        Assert.Equal("ready", await Http.GetStringAsync($"http://127.0.0.1:{_ports[2].Http}/health/ready"));

        await _nodes[2].DisposeAsync();
        _nodes[2] = await StartAsync(2);
        await UntilAsync(0, "can-stop", "\"canStop\":true");
        await UntilAsync(2, "in-sync", "^ready$");
    }

    [Fact]
    public async Task Only_brokers_without_replicas_can_be_removed()
    {
        var rejected = await RunAsync($"brokers can-remove 1 --and-above {Servers}");

        Assert.Equal(1, rejected.ExitCode);
        Assert.Contains("broker 2 cannot be removed, because it hosts 1 partition (orders-0)", rejected.Errors);
        Assert.DoesNotContain("broker 0", rejected.Errors);
        Assert.Equal("broker 3 can be removed\n", await SucceedAsync($"brokers can-remove 3 {Servers}"));
    }

    [Fact]
    public async Task The_only_replica_of_a_partition_cannot_stop_and_an_unknown_node_is_an_error()
    {
        await SucceedAsync($"topics create single -p 3 -r 1 {Servers}");
        await UntilAsync(0, "can-stop", "\"topic\":\"single\"");

        var refused = await RunAsync($"brokers can-stop 1 {Servers}");
        var unknown = await RunAsync($"brokers can-stop 7 {Servers}");

        Assert.Equal(1, refused.ExitCode);
        Assert.Matches(@"node 1 cannot stop: 1 partition would be below min.insync.replicas \(single-\d\); waiting does not help ", refused.Errors);
        Assert.Equal("node 1 can stop\n", await SucceedAsync($"brokers can-stop 1 --ignore-low-replication {Servers}"));
        Assert.Equal(2, unknown.ExitCode);
        Assert.Contains("the cluster has no node 7", unknown.Errors);
        Assert.Contains("a controller's listener", (await RunAsync($"brokers can-stop 1 -b 127.0.0.1:{_ports[0].Controller}")).Errors);
    }

    private Task<BrokerHost> StartAsync(int id, string listener = "INTERNAL")
    {
        var properties = $"""
            platform.cluster.id=5L6g3nShT-eMCtK--X86sw
            node.id={id}
            process.roles=broker,controller
            listeners={listener}://127.0.0.1:{_ports[id].Broker},CONTROLLER://127.0.0.1:{_ports[id].Controller}
            listener.security.protocol.map={listener}:PLAINTEXT,CONTROLLER:PLAINTEXT
            inter.broker.listener.name={listener}
            controller.listener.names=CONTROLLER
            controller.quorum.voters={string.Join(',', _ports.Select((ports, voter) => $"{voter}@127.0.0.1:{ports.Controller}"))}
            platform.http.listener=127.0.0.1:{_ports[id].Http}
            log.dirs={_folder}/{id}
            """;
        return BrokerHost.StartAsync(BrokerConfig.Parse(properties, [], [], []), new BrokerHostOptions { LoggerFactory = NullLoggerFactory.Instance });
    }

    private Task<(HttpStatusCode Status, string Body)> UntilAsync(int id, string check, string pattern)
    {
        return Eventually.MatchAsync(GetAsync, health => Regex.IsMatch(health.Body, pattern), pattern);

        async Task<(HttpStatusCode Status, string Body)> GetAsync()
        {
            using var response = await Http.GetAsync($"http://127.0.0.1:{_ports[id].Http}/health/{check}");
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
    }
}

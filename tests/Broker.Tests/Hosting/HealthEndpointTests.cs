using System.Net;
using System.Net.Sockets;

namespace Platform.Broker.Tests.Hosting;

public sealed class HealthEndpointTests
{
    private static readonly HttpClient Http = new();

    [Theory]
    [InlineData("0.0.0.0")]
    [InlineData("[::]")]
    [InlineData("*")]
    [InlineData("")]
    [InlineData("localhost")]
    public async Task The_listener_accepts_every_usual_way_to_write_its_host(string host)
    {
        var port = Ports.Free();

        await using var cluster = await TestCluster.StartAsync(["broker,controller"], new() { ["platform.http.listener"] = $"{host}:{port}" });

        Assert.Equal("ready", await Http.GetStringAsync($"http://127.0.0.1:{port}/health/ready"));
    }

    [Fact]
    public async Task A_port_in_use_fails_the_start_with_the_name_of_the_config()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();

        var error = await Assert.ThrowsAsync<BrokerStartException>(
            () => TestCluster.StartAsync(["broker,controller"], new() { ["platform.http.listener"] = $"{other.LocalEndpoint}" }));

        Assert.Contains($"cannot listen on platform.http.listener={other.LocalEndpoint}", error.Message);
    }

    [Fact, Requires(Need.Linux)]
    public async Task Brokers_and_controllers_are_not_ready_while_the_quorum_is_lost()
    {
        var port = Ports.Free();
        await using var cluster = await TestCluster.StartAsync(["controller", "controller", "controller", "broker"], new()
        {
            ["platform.http.listener"] = $"127.0.0.{{id}}:{port}",
            ["broker.session.timeout.ms"] = "2000",
        });
        await using var admin = cluster.Admin();
        var leader = (await admin.DescribeQuorumAsync()).LeaderId;
        var followers = Enumerable.Range(1, 3).Where(id => id != leader).ToList();

        await cluster.KillAsync(leader);
        await cluster.KillAsync(followers[0]);
        await UntilHealthAsync(followers[1], port, "not ready: no active controller");
        await UntilHealthAsync(4, port, "not ready: no active controller");

        await cluster.StartAsync(leader);
        await UntilHealthAsync(followers[1], port, "ready");
        await UntilHealthAsync(4, port, "ready");
    }

    private static Task UntilHealthAsync(int nodeId, int port, string expectedStart) => Eventually.AssertAsync(async () =>
    {
        using var response = await Http.GetAsync($"http://127.0.0.{nodeId}:{port}/health/ready");
        Assert.StartsWith(expectedStart, await response.Content.ReadAsStringAsync());
    });
}

using System.Text;
using Platform.Client;
using Platform.Client.Admin;

namespace Platform.Tests.Servers;

[Trait("Suite", "Slow")]
public sealed class AdvertisedPortTests
{
    [Fact, Requires(Need.Socat)]
    public async Task Dev_starts_before_its_port_is_published_and_clients_use_the_published_port()
    {
        var (port, published) = (Ports.Free(), Ports.Free());
        await using var server = new ServerProcess($"{ServerProcess.Dev(port)} --advertised-port {published}");
        await server.UntilReadyAsync();
        await Records.PostAsync(new Uri($"{server.AddressOf("rest")}/topics/orders"), Records.V2Body, traceParent: null);
        await Records.CreateTopicsAsync(server.AddressOf("internal"), new NewTopic("created-inside"));

        await using var forwarder = new TestCommand("socat",
            [$"TCP-LISTEN:{published},bind=127.0.0.1,reuseaddr,fork", $"TCP:127.0.0.1:{port}"]).Start();
        var servers = server.AddressOf("kafka");
        var value = await Records.ReadFirstAsync(servers, "orders", (_, record) => Encoding.UTF8.GetString(record.Value!.Value.Span));
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = servers });

        Assert.Equal($"127.0.0.1:{published}", servers);
        Assert.Equal("\"hello\"", value);
        Assert.Equal(published, Assert.Single((await admin.DescribeClusterAsync()).Brokers).Port);
    }

    [Theory]
    [InlineData("--advertised-port 0", "error: --advertised-port 0: the port must be between 1 and 65535")]
    [InlineData("--advertised-port 65535 --brokers 2", "error: --advertised-port 65535: the port must be between 1 and 65534")]
    public async Task A_port_out_of_range_is_rejected(string options, string message)
    {
        await using var server = new ServerProcess($"{ServerProcess.Dev()} {options}");

        Assert.Equal(2, await server.ExitCodeAsync());
        Assert.Equal([message], server.Errors.Lines);
    }
}

using System.Net.Sockets;
using Platform.Broker.Network;
using Platform.Cluster.Configuration;

namespace Platform.Broker.Tests.Network;

public sealed class ListenerLimitsTests
{
    [Fact]
    public async Task A_full_listener_rejects_connections_while_the_others_accept_them()
    {
        var publicPort = Ports.Free();
        await using var cluster = await TestCluster.StartAsync(["broker,controller"], new()
        {
            ["listeners"] = $"PLAINTEXT://127.0.0.1:0,PUBLIC://127.0.0.1:{publicPort},CONTROLLER://127.0.0.1:0",
            ["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,PUBLIC:PLAINTEXT,CONTROLLER:PLAINTEXT",
            ["listener.name.public.max.connections"] = "1",
        });
        using var first = new TcpClient("127.0.0.1", publicPort);
        using var second = new TcpClient("127.0.0.1", publicPort);
        await using var admin = cluster.Admin();

        var bytesBeforeClose = await second.GetStream().ReadAsync(new byte[1]).AsTask().WaitAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(0, bytesBeforeClose);
        Assert.False(first.Client.Poll(0, SelectMode.SelectRead));
        Assert.NotEmpty(await admin.DescribeFeaturesAsync());
    }

    [Fact]
    public void A_listener_pauses_once_its_creation_rate_is_exceeded()
    {
        var config = BrokerConfig.Parse(NodeProperties.Combined + "listener.name.plaintext.max.connection.creation.rate=2");
        var limited = new ListenerLimits(() => new ListenerSettings(config, "PLAINTEXT"), new FakeClock());
        var other = new ListenerLimits(() => new ListenerSettings(config, "CONTROLLER"), new FakeClock());

        Assert.Equal([0, 0, 500], Enumerable.Range(0, 3).Select(_ => limited.RecordAccept()));
        Assert.Equal([0, 0, 0], Enumerable.Range(0, 3).Select(_ => other.RecordAccept()));
    }
}

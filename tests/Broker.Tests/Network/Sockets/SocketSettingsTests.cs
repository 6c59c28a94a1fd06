using System.Net;
using System.Net.Sockets;
using Platform.Broker.Network.Sockets;
using Platform.Cluster.Configuration;

namespace Platform.Broker.Tests.Network.Sockets;

public sealed class SocketSettingsTests
{
    [Fact]
    public void Buffer_sizes_that_are_not_configured_are_left_to_the_kernel()
    {
        Assert.Equal(new SocketSettings(), From([]));
        Assert.Equal(new SocketSettings(), From(new() { ["socket.send.buffer.bytes"] = "-1", ["socket.receive.buffer.bytes"] = "-1" }));
    }

    [Fact]
    public async Task Accepted_sockets_have_keepalive_and_the_configured_buffer_sizes()
    {
        var settings = From(new()
        {
            ["socket.send.buffer.bytes"] = "30000",
            ["socket.receive.buffer.bytes"] = "102400",
            ["socket.listen.backlog.size"] = "50",
        });
        using var listener = new Socket(SocketType.Stream, ProtocolType.Tcp);
        settings.ApplyTo(listener);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);

        await client.ConnectAsync(listener.LocalEndPoint!);

        // Linux doubles the sizes for its own bookkeeping.
        using var accepted = await listener.AcceptAsync();
        Assert.Contains(accepted.SendBufferSize, (int[])[30_000, 60_000]);
        Assert.Contains(accepted.ReceiveBufferSize, (int[])[102_400, 204_800]);
        Assert.NotEqual(0, accepted.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(50, settings.Backlog);
    }

    private static SocketSettings From(Dictionary<string, string> configs) => SocketSettings.From(BrokerConfig.Parse(
        overrides: new Dictionary<string, string>(configs)
        {
            ["node.id"] = "1",
            ["process.roles"] = "broker",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = "2@localhost:9093",
        }));
}

using System.Net;
using System.Net.Sockets;
using System.Text;
using Platform.Broker.Network.Sockets;

namespace Platform.Broker.Tests.Network.Sockets;

[Requires(Need.Linux)]
public sealed class LoopbackPacingTests
{
    [Fact]
    public async Task Connections_of_a_loopback_listener_use_Reno()
    {
        using var listener = NewSocket();
        LoopbackPacing.TurnOff(listener, IPAddress.Loopback);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        using var client = NewSocket();

        await client.ConnectAsync(listener.LocalEndPoint!);

        using var accepted = await listener.AcceptAsync();
        Assert.Equal(PortableIo.IsForced ? CongestionControlOf(client) : "reno", CongestionControlOf(accepted));
    }

    [Fact]
    public void A_listener_that_other_machines_reach_keeps_the_choice_of_the_system()
    {
        using var listener = NewSocket();
        var chosen = CongestionControlOf(listener);

        LoopbackPacing.TurnOff(listener, IPAddress.Any);

        Assert.Equal(chosen, CongestionControlOf(listener));
    }

    private static Socket NewSocket() => new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    private static string CongestionControlOf(Socket socket)
    {
        var name = new byte[16];
        socket.GetRawSocketOption(optionLevel: 6, optionName: 13, name);
        return Encoding.ASCII.GetString(name).TrimEnd('\0');
    }
}

using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Broker.Network;

namespace Platform.Broker.Tests.Network;

public sealed class ListenerPortTests
{
    [Fact, Requires(Need.Linux)]
    public async Task No_other_socket_can_take_a_port_while_the_node_starts()
    {
        var dispatcher = new RequestDispatcher(new ApiHandlerTable(new LogLines()), TimeProvider.System);
        await using var server = new SocketServer(dispatcher, new(), TimeProvider.System, NullLogger.Instance);
        var listener = server.Bind(new ListenerOptions("PLAINTEXT", "127.0.0.1", Ports.Free(), IsController: false));
        using var other = new TcpListener(IPAddress.Loopback, listener.Port);

        Assert.Equal(SocketError.AddressAlreadyInUse, Assert.Throws<SocketException>(other.Start).SocketErrorCode);

        server.Accept(listener);
        Assert.True(await Ports.IsListeningAsync(listener.Port));
    }

    [Fact]
    public async Task A_node_that_stops_before_it_listens_releases_its_port()
    {
        var dispatcher = new RequestDispatcher(new ApiHandlerTable(new LogLines()), TimeProvider.System);
        var server = new SocketServer(dispatcher, new(), TimeProvider.System, NullLogger.Instance);
        var listener = server.Bind(new ListenerOptions("PLAINTEXT", "127.0.0.1", Ports.Free(), IsController: false));

        await server.DisposeAsync();

        using var next = new TcpListener(IPAddress.Loopback, listener.Port);
        // A child process of another test holds a copy of each socket until it has called exec.
        await Eventually.TrueAsync(() => Record.Exception(next.Start) is null);
        GC.KeepAlive(listener);
    }
}

using System.Net;
using System.Net.Sockets;
using Platform.Broker.Network.Sockets;

namespace Platform.Broker.Tests.Network.Sockets;

/// <summary>Both ends of a connection on loopback.</summary>
internal sealed record SocketPair(Socket Client, ClientSocket Server) : IDisposable
{
    public static SocketPair Connect(Func<Socket, ClientSocket> serve)
    {
        using var listener = new Socket(SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen(1);
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.Connect(listener.LocalEndPoint!);
        return new SocketPair(client, serve(listener.Accept()));
    }

    public void Dispose()
    {
        Client.Dispose();
        Server.Dispose();
    }
}

using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;

namespace Platform.Broker.Network.Sockets;

/// <summary>Opens outgoing connections for a poller. .NET's asynchronous connect would register the socket with .NET's own.</summary>
[SupportedOSPlatform("linux")]
internal static class PolledConnector
{
    /// <summary>Connects to the first address that accepts.</summary>
    /// <exception cref="SocketException">The error of the last address.</exception>
    public static async Task<PolledSocket> ConnectAsync(
        IReadOnlyList<IPAddress> addresses, int port, SocketPoller poller, CancellationToken cancellation)
    {
        var failure = new SocketException((int)SocketError.HostNotFound);
        foreach (var address in addresses)
        {
            try
            {
                return await ConnectAsync(new IPEndPoint(address, port), poller, cancellation);
            }
            catch (SocketException error)
            {
                failure = error;
            }
        }
        throw failure;
    }

    private static async Task<PolledSocket> ConnectAsync(IPEndPoint endPoint, SocketPoller poller, CancellationToken cancellation)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        var polled = new PolledSocket(socket, poller);
        try
        {
            using var closing = cancellation.Register(polled.Dispose);
            BeginConnect(socket, endPoint);
            await polled.WhenWritableAsync();
            var error = (int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
            return error == 0 ? polled : throw new SocketException(error);
        }
        catch
        {
            polled.Dispose();
            cancellation.ThrowIfCancellationRequested();
            throw;
        }
    }

    private static void BeginConnect(Socket socket, IPEndPoint endPoint)
    {
        try
        {
            socket.Connect(endPoint);
        }
        catch (SocketException error) when (error.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // The socket becomes writable when the handshake has ended.
        }
    }
}

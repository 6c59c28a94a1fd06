using System.Net.Sockets;
using Platform.Client.Security;

namespace Platform.Client.Network;

/// <summary>PLAINTEXT: a TCP socket as it is.</summary>
internal sealed class SocketTransport(Socket socket) : IBrokerTransport
{
    /// <summary>The one place that decides how the bytes of a connection are secured.</summary>
    public static async Task<IBrokerTransport> ConnectAsync(BrokerEndpoint endpoint, TlsClient? tls, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(endpoint.Host, endpoint.Port, cancellation);
            return tls is null ? new SocketTransport(socket)
                : new TlsTransport(await tls.ConnectAsync(new NetworkStream(socket, ownsSocket: true), endpoint.Host, cancellation));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => socket.ReceiveAsync(buffer, SocketFlags.None);

    public async ValueTask SendAsync(ReadOnlyMemory<byte> bytes)
    {
        while (!bytes.IsEmpty)
            bytes = bytes[await socket.SendAsync(bytes, SocketFlags.None)..];
    }

    public void Dispose() => socket.Dispose();
}

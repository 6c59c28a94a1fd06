using System.Net.Sockets;

namespace Platform.Broker.Network.Sockets;

/// <summary>A socket that the framework waits for, on systems without epoll.</summary>
internal sealed class PortableSocket(Socket socket) : ClientSocket
{
    public override bool HasUnreadBytes => socket.Available > 0;

    /// <inheritdoc/>
    public override ValueTask<int> ReceiveAsync(Memory<byte> buffer) => socket.ReceiveAsync(buffer, SocketFlags.None);

    /// <inheritdoc/>
    public override async ValueTask SendAsync(ReadOnlyMemory<byte> bytes, bool hasMore = false)
    {
        try
        {
            while (bytes.Length > 0)
                bytes = bytes[await socket.SendAsync(bytes, SocketFlags.None)..];
        }
        catch (SocketException error)
        {
            throw new IOException(error.Message, error);
        }
    }

    public override void ShutdownSend() => socket.Shutdown(SocketShutdown.Send);

    /// <inheritdoc/>
    public override void Dispose() => socket.Dispose();
}

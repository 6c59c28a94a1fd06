using System.Net.Sockets;
using Platform.Storage.Segments;

namespace Platform.Broker.Network.Sockets;

/// <summary>The socket of an accepted connection. One receive and one send at a time; disposing ends both, from any thread.</summary>
internal abstract class ClientSocket : IDisposable
{
    /// <summary>True where <see cref="SendFileAsync"/> can be used.</summary>
    public virtual bool CanSendFiles => false;

    public abstract bool HasUnreadBytes { get; }

    /// <summary>The bytes that the connection still needs for its current request; 0 between requests.</summary>
    public int MissingRequestBytes { get; set; }

    /// <summary>A receive that has to wait may do so until this many bytes have arrived.</summary>
    public int WakeupBytes { get; set; } = 1;

    /// <summary>Ends a wait for <see cref="WakeupBytes"/> if fewer have arrived. Any thread can call it.</summary>
    public virtual bool TryWakeEarly() => false;

    /// <summary>Takes over a socket that was just accepted.</summary>
    public static ClientSocket Of(Socket socket, bool isController = false, bool readsAhead = false) => PortableIo.UsesLinuxCalls
        ? new PolledSocket(socket, isController ? SocketPoller.ForControllers : SocketPoller.Shared) { ReadsAhead = readsAhead }
        : new PortableSocket(socket);

    /// <summary>Receives what is there, at least one byte; 0 when the client has closed. An empty buffer only waits until there is something.</summary>
    public abstract ValueTask<int> ReceiveAsync(Memory<byte> buffer);

    /// <summary>Sends all the bytes.</summary>
    /// <param name="bytes">What to send.</param>
    /// <param name="hasMore">Another send follows at once, with which these bytes may share a packet.</param>
    public abstract ValueTask SendAsync(ReadOnlyMemory<byte> bytes, bool hasMore = false);

    /// <summary>Sends records from the page cache, without a copy.</summary>
    /// <exception cref="EndOfStreamException">The file was cut meanwhile. The client would take the next response for the rest of this one,
    /// so the connection must close.</exception>
    public virtual ValueTask SendFileAsync(FileRecordsSlice slice) => throw new NotSupportedException();

    /// <summary>The client reads the end of the stream. Receiving continues.</summary>
    public abstract void ShutdownSend();

    /// <inheritdoc/>
    public abstract void Dispose();
}

using System.Net;
using System.Net.Security;
using System.Runtime.Versioning;
using Platform.Broker.Network.Sockets;
using Platform.Broker.Security.Authentication;
using Platform.Client.Network;
using Platform.Client.Security;

namespace Platform.Broker.Replication;

/// <summary>A fetcher's connection on the request threads. A response then wakes one thread and not two (ADR 29).</summary>
[SupportedOSPlatform("linux")]
internal sealed class LeaderTransport : IBrokerTransport
{
    private readonly PolledSocket _socket;
    private readonly SslStream? _tls;
    private readonly TlsTransport? _tlsReceiver;

    private LeaderTransport(PolledSocket socket, SslStream? tls)
    {
        _socket = socket;
        _tls = tls;
        _tlsReceiver = tls is null ? null : new TlsTransport(tls);
    }

    public static Func<BrokerEndpoint, CancellationToken, Task<IBrokerTransport>> Connector(TlsClient? tls, TimeProvider time) =>
        (endpoint, cancellation) => ConnectAsync(endpoint, tls, time, cancellation);

    private static async Task<IBrokerTransport> ConnectAsync(
        BrokerEndpoint endpoint, TlsClient? tls, TimeProvider time, CancellationToken cancellation)
    {
        var addresses = await Dns.GetHostAddressesAsync(endpoint.Host, cancellation);
        var socket = await PolledConnector.ConnectAsync(addresses, endpoint.Port, SocketPoller.Shared, cancellation);
        if (tls is null)
            return new LeaderTransport(socket, tls: null);
        var stream = new TlsSocketStream(socket, Timeout.InfiniteTimeSpan, time);
        // Only the handshakes of clients take turns.
        stream.EndHandshake();
        try
        {
            using var closing = cancellation.Register(socket.Dispose);
            return new LeaderTransport(socket, await tls.ConnectAsync(stream, endpoint.Host, cancellation));
        }
        catch (ObjectDisposedException) when (cancellation.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellation);
        }
    }

    public ValueTask<int> ReceiveAsync(Memory<byte> buffer) =>
        _tlsReceiver is null ? _socket.ReceiveAsync(buffer) : _tlsReceiver.ReceiveAsync(buffer);

    public ValueTask SendAsync(ReadOnlyMemory<byte> bytes) => _tls is null ? _socket.SendAsync(bytes) : EncryptAsync(_tls, bytes);

    public void Dispose()
    {
        _socket.Dispose();
        _tls?.Dispose();
    }

    private static async ValueTask EncryptAsync(SslStream tls, ReadOnlyMemory<byte> bytes)
    {
        await tls.WriteAsync(bytes);
        await tls.FlushAsync();
    }
}

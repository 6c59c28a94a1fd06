using System.Buffers;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Platform.Sql.Server;

/// <summary>
/// Serves HTTP/1.1 and HTTP/2 without TLS on one port, as ksqlDB's clients require. Kestrel selects a protocol only by TLS negotiation, so a
/// connection that starts with HTTP/2's preface is presented to it as one that has negotiated HTTP/2.
/// </summary>
internal sealed class CleartextHttp2 : ITlsConnectionFeature, ITlsApplicationProtocolFeature
{
    private static readonly TimeSpan FirstBytesTimeout = TimeSpan.FromSeconds(130);

    public ReadOnlyMemory<byte> ApplicationProtocol { get; } = "h2"u8.ToArray();

    public X509Certificate2? ClientCertificate { get; set; }

    private static ReadOnlySpan<byte> Preface => "PRI "u8;

    public static ConnectionDelegate Detect(ConnectionDelegate next) => async connection =>
    {
        var closing = connection.Features.Get<Microsoft.AspNetCore.Connections.Features.IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested;
        using (var limit = CancellationTokenSource.CreateLinkedTokenSource(closing ?? default))
        {
            limit.CancelAfter(FirstBytesTimeout);
            try
            {
                await MarkAsync(connection, limit.Token);
            }
            catch (Exception error) when (error is OperationCanceledException or IOException)
            {
                return;
            }
        }
        await next(connection);
    };

    public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) => Task.FromResult<X509Certificate2?>(null);

    private static async Task MarkAsync(ConnectionContext connection, CancellationToken cancellation)
    {
        var input = connection.Transport.Input;
        var read = await input.ReadAtLeastAsync(Preface.Length, cancellation);
        var isHttp2 = read.Buffer.Length >= Preface.Length && read.Buffer.Slice(0, Preface.Length).ToArray().AsSpan().SequenceEqual(Preface);
        input.AdvanceTo(read.Buffer.Start);
        if (!isHttp2)
            return;
        var marker = new CleartextHttp2();
        connection.Features.Set<ITlsConnectionFeature>(marker);
        connection.Features.Set<ITlsApplicationProtocolFeature>(marker);
    }
}

using System.Buffers;
using System.Net.Security;

namespace Platform.Broker.Network.Transport;

/// <summary>An encrypted connection whose handshake is done.</summary>
internal sealed class TlsTransport(SslStream stream) : IConnectionTransport
{
    /// <summary>Most that is read from files before it is encrypted, so that it is still in the processor's own memory then.</summary>
    private const int MaxPieceBytes = 64 * 1024;

    /// <summary>What fits into a record of TLS goes at once; of more, the stream below may hold a part back until it is flushed.</summary>
    private const int RecordBytes = 16 * 1024;

    /// <inheritdoc/>
    public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => stream.ReadAsync(buffer);

    /// <inheritdoc/>
    public ValueTask SendAsync(ProtocolWriter response) =>
        response.Slices.Count > 0 ? SendPiecesAsync(response)
            : response.Written.Length <= RecordBytes ? stream.WriteAsync(response.Written) : SendLongAsync(response.Written);

    /// <inheritdoc/>
    public void Dispose() => stream.Dispose();

    private async ValueTask SendLongAsync(ReadOnlyMemory<byte> response)
    {
        await stream.WriteAsync(response);
        await stream.FlushAsync();
    }

    private async ValueTask SendPiecesAsync(ProtocolWriter response)
    {
        var piece = ArrayPool<byte>.Shared.Rent((int)Math.Min(response.TotalLength, MaxPieceBytes));
        try
        {
            var reader = new ResponseReader(response);
            while (await reader.ReadAsync(piece) is > 0 and var count)
                await stream.WriteAsync(piece.AsMemory(0, count));
            await stream.FlushAsync();
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(piece);
        }
    }
}

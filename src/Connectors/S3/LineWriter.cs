using System.IO.Compression;
using System.Runtime.InteropServices;
using Platform.Protocol.Compression;

namespace Platform.Connectors.S3;

/// <summary>Writes records that each end with a separator, such as JSON Lines.</summary>
internal sealed class LineWriter(Func<SinkRecord, ReadOnlySpan<byte>> serialize, byte[] separator, bool usesGzip) : IObjectWriter, IDisposable
{
    private readonly PooledBuffer _content = new();

    public long Size => _content.Length;

    public void Add(SinkRecord record)
    {
        _content.Write(serialize(record));
        _content.Write(separator);
    }

    public void Check(SinkRecord record) => serialize(record);

    public void Dispose() => _content.Dispose();

    public async Task<ArraySegment<byte>> FinishAsync(CancellationToken cancellation)
    {
        if (!usesGzip && MemoryMarshal.TryGetArray(_content.Written, out var content))
            return content;
        using var output = new MemoryStream();
        await using (var gzip = new GZipStream(output, CompressionLevel.Optimal, leaveOpen: true))
            await gzip.WriteAsync(_content.Written, cancellation);
        return new(output.GetBuffer(), 0, (int)output.Length);
    }
}

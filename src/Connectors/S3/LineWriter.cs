using System.Buffers;
using System.IO.Compression;

namespace Platform.Connectors.S3;

/// <summary>Writes records that each end with a separator, such as JSON Lines.</summary>
internal sealed class LineWriter(Func<SinkRecord, ReadOnlySpan<byte>> serialize, byte[] separator, bool usesGzip) : IObjectWriter
{
    private readonly ArrayBufferWriter<byte> _content = new();

    public long Size => _content.WrittenCount;

    public void Add(SinkRecord record)
    {
        _content.Write(serialize(record));
        _content.Write(separator);
    }

    public async Task<ArraySegment<byte>> FinishAsync(CancellationToken cancellation)
    {
        if (!usesGzip)
            return _content.WrittenSpan.ToArray();
        using var output = new MemoryStream();
        await using (var gzip = new GZipStream(output, CompressionLevel.Optimal, leaveOpen: true))
            await gzip.WriteAsync(_content.WrittenMemory, cancellation);
        return new(output.GetBuffer(), 0, (int)output.Length);
    }
}

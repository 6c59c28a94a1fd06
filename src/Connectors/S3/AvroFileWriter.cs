using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;
using Platform.Connect.Mappings;
using Platform.Connectors.Converters;
using Platform.Serialization.Codecs;
using Platform.Serialization.Schemas;
using Snappier;

namespace Platform.Connectors.S3;

/// <summary>Writes an Avro object container file.</summary>
internal sealed class AvroFileWriter : IObjectWriter
{
    public const int SyncMarkerBytes = 16;

    private const int BlockBytes = 64 * 1024;

    private readonly ArrayBufferWriter<byte> _file = new();
    private readonly ArrayBufferWriter<byte> _block = new();
    private readonly Layout _layout;
    private readonly string _codec;
    private int _blockRecords;

    private AvroFileWriter(Layout layout, string codec)
    {
        _layout = layout;
        _codec = codec;
        byte[][] metadata = ["avro.schema"u8.ToArray(), layout.Text, "avro.codec"u8.ToArray(), Encoding.UTF8.GetBytes(codec)];
        _file.Write(Magic);
        WriteLong(metadata.Length / 2);
        foreach (var bytes in metadata)
            WriteBytes(bytes);
        WriteLong(0);
        _file.Write(layout.SyncMarker);
    }

    public static ReadOnlySpan<byte> Magic => "Obj\u0001"u8;

    public long Size => _file.WrittenCount + _block.WrittenCount;

    public static ObjectFormat Format(string codec, MappingOptions options)
    {
        var layouts = new SchemaCache<Layout>(schema => Describe(schema, options));
        return new(".avro", schema => new AvroFileWriter(layouts[schema ?? throw SchemaRequired("AvroFormat")], codec));
    }

    public static DataException SchemaRequired(string format) => new($"{format} requires values with a schema. Use JsonFormat for schemaless data.");

    public void Add(SinkRecord record)
    {
        _block.Write(Encode(record));
        _blockRecords++;
        if (_block.WrittenCount >= BlockBytes)
            EndBlock();
    }

    public void Check(SinkRecord record) => Encode(record);

    public Task<ArraySegment<byte>> FinishAsync(CancellationToken cancellation)
    {
        if (_blockRecords > 0)
            EndBlock();
        return Task.FromResult<ArraySegment<byte>>(_file.WrittenSpan.ToArray());
    }

    private static Layout Describe(Schema schema, MappingOptions options)
    {
        var text = ConnectToAvro.Convert(schema, options);
        try
        {
            var type = SchemaCodec.Parse(SchemaTypes.Avro, text).Type;
            var bytes = Encoding.UTF8.GetBytes(text);
            // The marker is not random, so that a repeated upload has the same bytes.
            return new(bytes, SHA256.HashData(bytes)[..SyncMarkerBytes], type, new ValueExporter(schema, type, options));
        }
        catch (SchemaParseException error)
        {
            throw new DataException($"Avro cannot express the schema: {error.Message}", error);
        }
    }

    private static byte[] Deflate(ReadOnlySpan<byte> block)
    {
        using var output = new MemoryStream();
        using (var deflate = new DeflateStream(output, CompressionLevel.Optimal))
            deflate.Write(block);
        return output.ToArray();
    }

    private static byte[] SnappyWithChecksum(ReadOnlySpan<byte> block)
    {
        Span<byte> checksum = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(checksum, Crc32.HashToUInt32(block));
        return [.. Snappy.CompressToArray(block), .. checksum];
    }

    private ReadOnlySpan<byte> Encode(SinkRecord record)
    {
        try
        {
            return AvroWriter.Write(_layout.Type, _layout.Exporter.Export(record.Value.Value));
        }
        catch (DataMismatchException error)
        {
            throw new DataException($"The value does not fit its Avro schema: {error.Message}", error);
        }
    }

    private void EndBlock()
    {
        WriteLong(_blockRecords);
        WriteBytes(_codec switch
        {
            "deflate" => Deflate(_block.WrittenSpan),
            "snappy" => SnappyWithChecksum(_block.WrittenSpan),
            _ => _block.WrittenSpan,
        });
        _file.Write(_layout.SyncMarker);
        _block.ResetWrittenCount();
        _blockRecords = 0;
    }

    private void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        WriteLong(bytes.Length);
        _file.Write(bytes);
    }

    private void WriteLong(long number) => _file.Write(AvroWriter.Write(Schema.Int64.DataType, number));

    private sealed record Layout(byte[] Text, byte[] SyncMarker, DataType Type, ValueExporter Exporter);
}

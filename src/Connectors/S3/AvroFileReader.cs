using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Hashing;
using System.Text;
using Platform.Connect.Mappings;
using Platform.Protocol.Compression;
using Platform.Serialization.Avro;
using Platform.Serialization.Codecs;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;
using Snappier;

namespace Platform.Connectors.S3;

/// <summary>Reads an Avro object container file.</summary>
internal static class AvroFileReader
{
    // A block is decoded in parts, because its values take much more memory than its bytes.
    private const int PartBytes = 256 << 10;
    private const int PartRecords = 64 << 10;
    private const int MaxPartValues = 4_000_000;

    /// <exception cref="DataException">The file is corrupt.</exception>
    public static IEnumerable<ObjectRow> Read(Stream file)
    {
        if (!ReadBytes(file, AvroFileWriter.Magic.Length).AsSpan().SequenceEqual(AvroFileWriter.Magic))
            throw new DataException($"The object is not an Avro file. Check {S3SourceConnector.Format.Name}.");
        var metadata = ReadMetadata(file);
        var marker = ReadBytes(file, AvroFileWriter.SyncMarkerBytes);
        var readBlock = CreateBlockReader(metadata.GetValueOrDefault("avro.schema", ""));
        while (file.Position < file.Length)
        {
            var count = ReadLong(file);
            var block = ReadBytes(file, ReadLong(file));
            if (!ReadBytes(file, marker.Length).AsSpan().SequenceEqual(marker) || count is < 0 or > ObjectReader.MaxRecordBytes)
                throw new DataException($"The Avro block before byte {file.Position} is corrupt.");
            foreach (var row in readBlock(Decompress(block, metadata.GetValueOrDefault("avro.codec", "null")), count))
                yield return row;
        }
    }

    private static Func<byte[], long, IEnumerable<ObjectRow>> CreateBlockReader(string schemaText)
    {
        try
        {
            var model = (AvroModel)new AvroLanguage().Read(schemaText, [], new ParseOptions(IsNew: false, Normalize: false)).Model;
            var type = SchemaCodec.For(model).Type;
            var (schema, importer) = AvroToConnect.Convert(model.Root, type, new MappingOptions { IsEnhanced = true });
            return (block, count) => ReadValues(block, count, type).Select(value => Import(schema, importer, value));
        }
        catch (SchemaParseException error)
        {
            throw new DataException($"The Avro file's schema is invalid: {error.Message}", error);
        }
    }

    private static ObjectRow Import(Schema schema, ValueImporter importer, Value value)
    {
        try
        {
            return new(new(schema, importer.Import(value)));
        }
        catch (DataException error)
        {
            return new(default, error);
        }
    }

    private static IEnumerable<Value> ReadValues(ReadOnlyMemory<byte> block, long count, DataType type)
    {
        // Only null and empty records take no bytes.
        if (count > Math.Max(block.Length, ValueLimits.BaseValues))
            throw new DataException("An Avro block declares more records than it can hold.");
        do
        {
            var values = ReadPart(ref block, Math.Min(count, PartRecords), type);
            count -= values.Count;
            if (count == 0 && !block.IsEmpty)
                throw new DataException("An Avro block has data after its last record.");
            foreach (var value in values)
                yield return value;
        }
        while (count > 0);
    }

    private static List<Value> ReadPart(ref ReadOnlyMemory<byte> block, long count, DataType type)
    {
        var reader = new AvroReader(block.Span, MaxPartValues);
        var values = new List<Value>();
        try
        {
            while (values.Count < count && reader.Position < PartBytes)
                values.Add(reader.Read(type, depth: 0));
            block = block[reader.Position..];
            return values;
        }
        catch (DataMismatchException error)
        {
            throw new DataException($"An Avro block does not fit the file's schema: {error.Message}", error);
        }
    }

    private static Dictionary<string, string> ReadMetadata(Stream file)
    {
        var metadata = new Dictionary<string, string>(StringComparer.Ordinal);
        while (ReadLong(file) is var count and not 0)
        {
            // A negative count is followed by the size of its entries.
            if (count < 0)
                ReadLong(file);
            for (; count != 0; count -= Math.Sign(count))
            {
                var name = Encoding.UTF8.GetString(ReadBytes(file, ReadLong(file)));
                var value = ReadBytes(file, ReadLong(file));
                if (name is "avro.schema" or "avro.codec")
                    metadata[name] = Encoding.UTF8.GetString(value);
            }
        }
        return metadata;
    }

    private static byte[] Decompress(byte[] block, string codec) => codec switch
    {
        "null" => block,
        "deflate" => Inflate(block),
        "snappy" when block.Length > sizeof(uint) => ReadSnappy(block),
        _ => throw new DataException($"The Avro codec '{codec}' is not supported. Use null, deflate or snappy."),
    };

    private static byte[] Inflate(byte[] block)
    {
        using var deflate = new DeflateStream(new MemoryStream(block), CompressionMode.Decompress);
        using var output = new MemoryStream();
        Span<byte> buffer = stackalloc byte[4096];
        while (deflate.Read(buffer) is var read and > 0)
        {
            CheckLength(output.Length + read);
            output.Write(buffer[..read]);
        }
        return output.ToArray();
    }

    private static byte[] ReadSnappy(byte[] block)
    {
        var compressed = block.AsSpan(..^sizeof(uint));
        var length = Snappy.GetUncompressedLength(compressed);
        CheckLength(length);
        if (!SnappyBlockCheck.ProducesExactly(compressed, length))
            throw new DataException("The Snappy data of an Avro block is corrupt.");
        var data = Snappy.DecompressToArray(compressed);
        return Crc32.HashToUInt32(data) == BinaryPrimitives.ReadUInt32BigEndian(block.AsSpan(^sizeof(uint)))
            ? data
            : throw new DataException("An Avro block has a wrong checksum.");
    }

    private static void CheckLength(long length)
    {
        if (length is < 0 or > ObjectReader.MaxRecordBytes)
            throw new DataException($"An Avro block is corrupt or larger than {ObjectReader.MaxRecordBytes} bytes.");
    }

    private static byte[] ReadBytes(Stream file, long length)
    {
        CheckLength(length);
        if (length > file.Length - file.Position)
            throw new DataException("The Avro file is truncated.");
        var bytes = new byte[length];
        file.ReadExactly(bytes);
        return bytes;
    }

    private static long ReadLong(Stream file)
    {
        var zigzag = 0UL;
        for (var shift = 0; shift < 64; shift += 7)
        {
            var next = ReadBytes(file, 1)[0];
            zigzag |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
                return (long)(zigzag >> 1) ^ -(long)(zigzag & 1);
        }
        throw new DataException("A length in the Avro file is corrupt.");
    }
}

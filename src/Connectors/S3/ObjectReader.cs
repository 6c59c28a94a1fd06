using System.Buffers;
using System.IO.Compression;
using System.IO.Pipelines;
using System.Text;
using Platform.Connectors.Converters;

namespace Platform.Connectors.S3;

/// <summary>A record of an object, or the reason why it is invalid.</summary>
internal readonly record struct ObjectRow(SchemaAndValue Data, DataException? Error = null);

/// <summary>Reads the records of an object in the configured format.</summary>
internal sealed class ObjectReader(Config config)
{
    /// <summary>The longest line or Avro block.</summary>
    public const int MaxRecordBytes = 64 << 20;

    private const int BufferBytes = 256 << 10;

    private readonly JsonConverter _json = PlainJson.CreateConverter(hasNumericDecimals: true);

    /// <summary>Whether an exception of a reader is caused by the object's content.</summary>
    public static bool IsCorruption(Exception error) => error is DataException or InvalidDataException or EndOfStreamException;

    public IAsyncEnumerable<ObjectRow> ReadAsync(Stream file, string key) => config.Get(S3SourceConnector.Format) switch
    {
        S3Keys.Avro => AvroFileReader.Read(file).ToAsyncEnumerable(),
        S3Keys.Parquet => ParquetFileReader.ReadAsync(file),
        S3Keys.Json => SplitAsync(file, key, [(byte)'\n'], ReadJson),
        S3Keys.Bytes => SplitAsync(file, key, config.Get(S3Keys.BytesSeparator), bytes => new ObjectRow(new(Schema.Bytes, bytes))),
        _ => SplitAsync(file, key, [(byte)'\n'], ReadString),
    };

    private static ObjectRow? ReadString(byte[] line)
    {
        var text = line.AsSpan().TrimEnd((byte)'\r');
        if (text.StartsWith(Encoding.UTF8.Preamble))
            text = text[Encoding.UTF8.Preamble.Length..];
        return System.Text.Unicode.Utf8.IsValid(text)
            ? new ObjectRow(new(Schema.String, Encoding.UTF8.GetString(text)))
            : new ObjectRow(default, new DataException("The line is not UTF-8. Use ByteArrayFormat, or convert the object."));
    }

    private static async IAsyncEnumerable<ObjectRow> SplitAsync(Stream file, string key, byte[] separator, Func<byte[], ObjectRow?> parse)
    {
        await using var content = key.EndsWith(".gz", StringComparison.Ordinal) ? Decompress(file) : file;
        var pipe = PipeReader.Create(content, new StreamPipeReaderOptions(bufferSize: BufferBytes));
        for (var isAtEnd = false; !isAtEnd;)
        {
            var result = await pipe.ReadAsync();
            var rest = result.Buffer;
            isAtEnd = result.IsCompleted;
            while (TakeRecord(ref rest, separator, isAtEnd) is { } bytes)
            {
                if (parse(bytes) is { } row)
                    yield return row;
            }
            if (rest.Length > MaxRecordBytes)
                throw new DataException($"A record is longer than {MaxRecordBytes} bytes.");
            pipe.AdvanceTo(rest.Start, rest.End);
        }
        await pipe.CompleteAsync();
    }

    // GZipStream reads a truncated file without an error. It reaches a further member only if the file is complete.
    private static GZipStream Decompress(Stream file)
    {
        var length = file.Seek(0, SeekOrigin.End);
        var marker = Guid.NewGuid().ToByteArray();
        using (var appended = new GZipStream(file, CompressionLevel.Fastest, leaveOpen: true))
            appended.Write(marker);
        file.Position = 0;
        byte[] tail = [];
        var buffer = new byte[BufferBytes];
        using (var whole = new GZipStream(file, CompressionMode.Decompress, leaveOpen: true))
        {
            while (whole.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) is var read and > 0)
                tail = [.. tail.TakeLast(marker.Length), .. buffer.AsSpan(Math.Max(0, read - marker.Length)..read)];
        }
        if (!tail.AsSpan().EndsWith(marker))
            throw new DataException("The gzip data is truncated.");
        file.SetLength(length);
        file.Position = 0;
        return new GZipStream(file, CompressionMode.Decompress);
    }

    private static byte[]? TakeRecord(ref ReadOnlySequence<byte> rest, byte[] separator, bool isAtEnd)
    {
        var reader = new SequenceReader<byte>(rest);
        if (separator.Length > 0 && reader.TryReadTo(out ReadOnlySequence<byte> record, separator))
        {
            rest = reader.UnreadSequence;
            return record.ToArray();
        }
        if (!isAtEnd || rest.IsEmpty)
            return null;
        var last = rest.ToArray();
        rest = rest.Slice(rest.End);
        return last;
    }

    private ObjectRow? ReadJson(byte[] line)
    {
        if (line.AsSpan().Trim(" \t\r"u8).IsEmpty)
            return null;
        try
        {
            return new ObjectRow(_json.Deserialize(line));
        }
        catch (DataException error)
        {
            return new ObjectRow(default, new DataException($"JsonFormat expects one JSON value on each line. {error.Message}", error));
        }
    }
}

using System.Buffers;
using Platform.Sql.Types;

namespace Platform.Sql.Formats;

/// <summary>JSON without a schema.</summary>
internal sealed class JsonRows(RowShape shape, JsonShape? sampled = null) : LocalRows("JSON")
{
    private const int SchemaIdBytes = 5;

    // A thread does not keep a buffer that one large record has grown.
    private const int MaxKeptBufferBytes = 1024 * 1024;

    [ThreadStatic]
    private static Output? _output;

    private readonly JsonDecoder _decoder = new(shape.Type, sampled);
    private readonly SqlType[] _types = [.. shape.Type.Fields.Select(field => field.Type)];
    private readonly JsonEncodedText[] _names = [.. shape.Type.Fields.Select(field => JsonEncodedText.Encode(field.Name, JsonValues.Compact.Encoder))];

    public override byte[]? Write(Value[] row)
    {
        if (!shape.IsWrapped && row[0].IsNull)
            return null;
        var output = _output ??= new Output();
        var writer = output.Writer;
        output.Buffer.ResetWrittenCount();
        writer.Reset();
        if (shape.IsWrapped)
            WriteColumns(writer, row);
        else
            JsonValues.Write(writer, shape.Type, row[0]);
        writer.Flush();
        if (output.Buffer.Capacity > MaxKeptBufferBytes)
            _output = null;
        return output.Buffer.WrittenSpan.ToArray();
    }

    // JSON never starts with a zero byte, so JSON_SR is readable too.
    public override Value[]? Read(ReadOnlySpan<byte> bytes) =>
        shape.Unpack(_decoder.Read(WithoutSchemaId(bytes)));

    public static ReadOnlySpan<byte> WithoutSchemaId(ReadOnlySpan<byte> bytes) =>
        bytes.Length > SchemaIdBytes && bytes[0] == 0 ? bytes[SchemaIdBytes..] : bytes;

    private void WriteColumns(Utf8JsonWriter writer, Value[] row)
    {
        writer.WriteStartObject();
        for (var index = 0; index < _names.Length; index++)
        {
            writer.WritePropertyName(_names[index]);
            JsonValues.Write(writer, _types[index], row[index]);
        }
        writer.WriteEndObject();
    }

    private sealed class Output
    {
        public Output() => Writer = new Utf8JsonWriter(Buffer, JsonValues.Compact);

        public ArrayBufferWriter<byte> Buffer { get; } = new();

        public Utf8JsonWriter Writer { get; }
    }
}

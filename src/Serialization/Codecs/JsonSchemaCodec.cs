using System.Buffers;
using System.Text.Encodings.Web;
using Platform.Serialization.Json;
using Platform.Serialization.Mapping;
using Platform.Serialization.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>JSON that is validated against its schema when it is written. JSON input and output keep their numbers as written.</summary>
internal sealed class JsonSchemaCodec(JsonSchema schema) : SchemaCodec
{
    private static readonly JsonWriterOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonStyle Stored = new() { IsLiteral = true };

    private readonly JsonRule _rule = new JsonRules(schema.Resources).Root;
    private readonly Lazy<DataType> _type = new(() => JsonSchemaDataTypes.Of(schema.Root));

    public override DataType Type => _type.Value;

    public override JsonStyle NativeStyle => JsonStyle.Plain;

    public override byte[] Write(Value value)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, Compact))
            JsonMapping.Write(DataType.Any, value, writer, Stored);
        using var document = JsonDocument.Parse(buffer.WrittenMemory, JsonMapping.DeepJson);
        JsonSchemaValidator.Validate(_rule, document.RootElement);
        return buffer.WrittenSpan.ToArray();
    }

    public override byte[] FromJson(JsonElement json, JsonStyle style)
    {
        try
        {
            JsonSchemaValidator.Validate(_rule, json);
            var buffer = new ArrayBufferWriter<byte>();
            using (var writer = new Utf8JsonWriter(buffer, Compact))
                json.WriteTo(writer);
            return buffer.WrittenSpan.ToArray();
        }
        catch (InvalidOperationException error) when (JsonMapping.IsInvalidText(error))
        {
            throw StrictUtf8.UnpairedSurrogate();
        }
    }

    public override void ToJson(ReadOnlyMemory<byte> data, Utf8JsonWriter writer, JsonStyle style)
    {
        using var document = Parse(data);
        try
        {
            document.RootElement.WriteTo(writer);
        }
        catch (InvalidOperationException error) when (JsonMapping.IsInvalidText(error))
        {
            throw StrictUtf8.UnpairedSurrogate();
        }
    }

    private protected override Value Read(ReadOnlyMemory<byte> data, out DataType type)
    {
        using var document = Parse(data);
        try
        {
            type = Type;
            return JsonMapping.Read(type, document.RootElement, Stored);
        }
        catch (DataMismatchException)
        {
            // JSON Schema allows more than a type can express, such as an integer of any size. Valid data must stay readable.
            type = DataType.Any;
            var value = JsonMapping.Read(type, document.RootElement, Stored);
            JsonSchemaValidator.Validate(_rule, document.RootElement);
            return value;
        }
    }

    private static JsonDocument Parse(ReadOnlyMemory<byte> data)
    {
        if (!System.Text.Unicode.Utf8.IsValid(data.Span))
            throw new DataMismatchException("the data is not valid UTF-8");
        try
        {
            return JsonDocument.Parse(data.Span.StartsWith("\ufeff"u8) ? data["\ufeff"u8.Length..] : data, JsonMapping.DeepJson);
        }
        catch (JsonException error)
        {
            throw new DataMismatchException($"the data is not JSON: {error.Message}");
        }
    }
}

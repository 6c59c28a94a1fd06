using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Platform.Serialization.Mapping;

namespace Platform.Connect.Mappings;

/// <summary>JSON that no Connect schema describes, such as a free-form object. It is passed on as a string of JSON text.</summary>
internal static class UntypedJson
{
    private const string SchemaName = "platform.connect.Json";

    private static readonly JsonWriterOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonStyle Literal = new() { IsLiteral = true };

    public static Schema Schema { get; } = Schema.String with { Name = SchemaName, IsOptional = true };

    public static bool Describes(Schema schema) => schema.Name == SchemaName;

    public static string Of(Value value) => Encoding.UTF8.GetString(Write(value));

    public static byte[] Write(Value value)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, Compact))
            JsonMapping.Write(DataType.Any, value, writer, Literal);
        return buffer.WrittenSpan.ToArray();
    }

    /// <summary>Reads JSON with all digits of its numbers.</summary>
    public static Value Read(JsonElement json) => JsonMapping.Read(DataType.Any, json, Literal);

    public static Value Read(ReadOnlyMemory<byte> json)
    {
        try
        {
            using var document = JsonDocument.Parse(json, JsonMapping.DeepJson);
            return Read(document.RootElement);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw JsonInput.Invalid(error);
        }
    }
}

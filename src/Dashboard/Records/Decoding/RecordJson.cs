using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Platform.Dashboard.Records.Decoding;

/// <summary>Reads the JSON of records, which others wrote.</summary>
internal static class RecordJson
{
    public const int MaxDepth = 1_000;

    private static readonly JsonDocumentOptions Options = new() { MaxDepth = MaxDepth };

    /// <summary>The JSON, or null when it is none. To be disposed of.</summary>
    public static JsonDocument? TryParse(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            return bytes.IsEmpty ? null : JsonDocument.Parse(bytes, Options);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The JSON of a value, without spaces and unnecessary escapes.</summary>
    public static string Compact(JsonElement value)
    {
        var compact = new ArrayBufferWriter<byte>();
        JsonLayout.Compact(JsonMarshal.GetRawUtf8Value(value), compact);
        return Encoding.UTF8.GetString(compact.WrittenSpan);
    }

    /// <summary>The text of a value; as it is written where it holds half of an emoji, which no string can be made of.</summary>
    public static string TextOf(JsonElement value)
    {
        try
        {
            return value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();
        }
        catch (InvalidOperationException)
        {
            return value.GetRawText().Trim('"');
        }
    }
}

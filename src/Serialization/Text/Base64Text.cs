using System.Buffers;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization;

namespace Platform.Serialization.Text;

/// <summary>
/// Base64 in every form in which tools write it: with the letters of plain base64 or those for addresses, with padding or without,
/// and with line breaks.
/// </summary>
internal static class Base64Text
{
    /// <summary>Reads a JSON string.</summary>
    public static bool TryDecode(JsonElement data, [NotNullWhen(true)] out byte[]? bytes)
    {
        bytes = null;
        if (data.ValueKind != JsonValueKind.String)
            return false;
        var raw = JsonMarshal.GetRawUtf8Value(data)[1..^1];
        // Escaped line breaks, and slashes that some write as \/.
        return TryDecode(raw.Contains((byte)'\\') ? System.Text.Encoding.UTF8.GetBytes(data.GetString()!) : raw, out bytes);
    }

    public static bool TryDecode(string text, [NotNullWhen(true)] out byte[]? bytes) => TryDecode(System.Text.Encoding.UTF8.GetBytes(text), out bytes);

    private static bool TryDecode(ReadOnlySpan<byte> text, [NotNullWhen(true)] out byte[]? bytes)
    {
        bytes = new byte[Base64.GetMaxDecodedFromUtf8Length(text.Length + 3)];
        if (Base64.DecodeFromUtf8(text, bytes, out _, out var written) != OperationStatus.Done)
        {
            // This one needs no padding, and takes it.
            var letters = text.ToArray();
            letters.AsSpan().Replace((byte)'+', (byte)'-');
            letters.AsSpan().Replace((byte)'/', (byte)'_');
            if (Base64Url.DecodeFromUtf8(letters, bytes, out _, out written) != OperationStatus.Done)
            {
                bytes = null;
                return false;
            }
        }
        Array.Resize(ref bytes, written);
        return true;
    }

    /// <summary>Reads members that are bytes, such as the values of headers.</summary>
    internal sealed class Converter : JsonConverter<byte[]>
    {
        public override byte[] Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            TryDecode(JsonElement.ParseValue(ref reader), out var bytes) ? bytes
                : throw new JsonException("base64 text is expected.");

        public override void Write(Utf8JsonWriter writer, byte[] value, JsonSerializerOptions options) => writer.WriteBase64StringValue(value);
    }
}

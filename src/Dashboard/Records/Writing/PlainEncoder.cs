using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using Platform.Dashboard.Records.Decoding;

namespace Platform.Dashboard.Records.Writing;

/// <summary>Turns typed text into bytes, as Kafka's own serializers do.</summary>
internal static class PlainEncoder
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <exception cref="DraftException">The text is nothing of the kind.</exception>
    public static byte[] Encode(string what, string text, WriteAs type) => type switch
    {
        WriteAs.Json => Json(what, text),
        WriteAs.Int32 when int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) =>
            Bytes(sizeof(int), to => BinaryPrimitives.WriteInt32BigEndian(to, number)),
        WriteAs.Int64 when long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) =>
            Bytes(sizeof(long), to => BinaryPrimitives.WriteInt64BigEndian(to, number)),
        WriteAs.Double when double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) =>
            Bytes(sizeof(double), to => BinaryPrimitives.WriteDoubleBigEndian(to, number)),
        WriteAs.Uuid when Guid.TryParseExact(text, "D", out var id) => id.ToByteArray(bigEndian: true),
        WriteAs.Hex => Hex(what, text),
        WriteAs.Text => Utf8(what, text),
        _ => throw new DraftException($"{what}: '{text}' is not a valid {NameOf(type)}"),
    };

    /// <exception cref="DraftException">The text holds half of a character.</exception>
    public static byte[] Utf8(string what, string text)
    {
        try
        {
            return StrictUtf8.GetBytes(text);
        }
        catch (EncoderFallbackException error)
        {
            throw new DraftException($"{what}: character {error.Index + 1} is an unpaired surrogate; remove or retype it", error);
        }
    }

    private static byte[] Json(string what, string text)
    {
        var bytes = Utf8(what, text);
        try
        {
            using var _ = JsonDocument.Parse(bytes, new JsonDocumentOptions { MaxDepth = RecordJson.MaxDepth });
            return bytes;
        }
        catch (JsonException error)
        {
            throw new DraftException($"{what}: invalid JSON: {error.Message}", error);
        }
    }

    private static byte[] Hex(string what, string text)
    {
        try
        {
            return Convert.FromHexString(string.Concat(text.Where(static letter => !char.IsWhiteSpace(letter))));
        }
        catch (FormatException error)
        {
            throw new DraftException($"{what}: expected pairs of hexadecimal digits, such as 00 ff", error);
        }
    }

    private static byte[] Bytes(int length, Action<Span<byte>> write)
    {
        var bytes = new byte[length];
        write(bytes);
        return bytes;
    }

    private static string NameOf(WriteAs type) => type switch
    {
        WriteAs.Int32 => "32-bit integer",
        WriteAs.Int64 => "64-bit integer",
        WriteAs.Double => "number",
        _ => "UUID, such as 123e4567-e89b-12d3-a456-426614174000",
    };
}

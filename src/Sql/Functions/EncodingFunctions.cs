using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Platform.Serialization.Text;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Functions;

/// <summary>Conversions between text, bytes and numbers.</summary>
internal static class EncodingFunctions
{
    private const int UuidLength = 16;

    private static readonly Encoding Ascii = Encoding.GetEncoding("us-ascii", new EncoderReplacementFallback("?"), new DecoderReplacementFallback("\uFFFD"));

    public static SqlFunction[] All =>
    [
        new SqlFunction("ENCODE", "Converts a string between the encodings 'hex', 'utf8', 'ascii' and 'base64'.")
            .Strict("text STRING, from STRING, to STRING -> STRING", Encode),
        new SqlFunction("TO_BYTES", "Converts a string in the encoding 'hex', 'utf8', 'ascii' or 'base64' to bytes.")
            .Strict("text STRING, encoding STRING -> BYTES", x => ToBytes(x[0].AsString(), NameOf(x[1]))),
        new SqlFunction("FROM_BYTES", "Converts bytes to a string in the encoding 'hex', 'utf8', 'ascii' or 'base64'.")
            .Strict("data BYTES, encoding STRING -> STRING", x => ToText(x[0].AsBytes().Span, NameOf(x[1]))),
        Number("INT", sizeof(int), bytes => BinaryPrimitives.ReadInt32BigEndian(bytes)),
        Number("BIGINT", sizeof(long), bytes => BinaryPrimitives.ReadInt64BigEndian(bytes)),
        Number("DOUBLE", sizeof(double), bytes => BinaryPrimitives.ReadDoubleBigEndian(bytes)),
        new SqlFunction("MD5", "Returns the MD5 hash of a string in hexadecimal.")
            .Strict("text STRING -> STRING", x => Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes(x[0].AsString())))),
        new SqlFunction("UUID", "Returns a random UUID, or prints 16 bytes as a UUID.")
            .Strict("-> STRING", _ => Guid.NewGuid().ToString())
            .Strict("data BYTES -> STRING", x => x[0].AsBytes() is { Length: UuidLength } data ? new Guid(data.Span, bigEndian: true).ToString() : Value.Null),
    ];

    private static string NameOf(Value encoding) => encoding.AsString().ToLowerInvariant();

    private static SqlFunction Number(string type, int size, Func<byte[], Value> readBigEndian) =>
        new SqlFunction($"{type}_FROM_BYTES", $"Converts {size} bytes to {type}. The byte order is 'BIG_ENDIAN' (the default) or 'LITTLE_ENDIAN'.")
            .Strict($"data BYTES, order STRING? -> {type}", arguments =>
            {
                if (arguments[0].AsBytes().Length != size)
                    throw new EvaluationException($"The value must have {size} bytes, but has {arguments[0].AsBytes().Length}.");
                var bytes = arguments[0].AsBytes().ToArray();
                var order = arguments.Length > 1 ? NameOf(arguments[1]) : "big_endian";
                if (order == "little_endian")
                    Array.Reverse(bytes);
                else if (order != "big_endian")
                    throw new EvaluationException("The byte order must be 'BIG_ENDIAN' or 'LITTLE_ENDIAN'.");
                return readBigEndian(bytes);
            });

    private static Value Encode(ReadOnlySpan<Value> arguments)
    {
        var text = arguments[0].AsString();
        var from = NameOf(arguments[1]);
        var to = NameOf(arguments[2]);
        if (from == "hex" && text is ['0', 'x', .. var digits])
            text = digits.Length % 2 == 0 ? digits : "0" + digits;
        else if (from == "hex" && text is ['x' or 'X', '\'', .. var quoted, '\''])
            text = quoted;
        var encoded = ToText(ToBytes(text, from), to);
        return to == "hex" ? encoded.ToLowerInvariant() : encoded;
    }

    private static byte[] ToBytes(string text, string encoding) => encoding switch
    {
        "hex" => Convert.FromHexString(text),
        "utf8" => Encoding.UTF8.GetBytes(text),
        "ascii" => Ascii.GetBytes(text),
        "base64" => Base64Text.TryDecode(text, out var bytes) ? bytes : throw new EvaluationException($"{EvaluationLimits.Quote(text)} is not valid base64."),
        _ => throw UnknownEncoding(encoding),
    };

    private static string ToText(ReadOnlySpan<byte> bytes, string encoding)
    {
        EvaluationLimits.CheckLength(encoding == "hex" ? 2L * bytes.Length : bytes.Length);
        return encoding switch
        {
            "hex" => Convert.ToHexString(bytes),
            "utf8" => Encoding.UTF8.GetString(bytes),
            "ascii" => Ascii.GetString(bytes),
            "base64" => Convert.ToBase64String(bytes),
            _ => throw UnknownEncoding(encoding),
        };
    }

    private static EvaluationException UnknownEncoding(string encoding) =>
        new($"{EvaluationLimits.Quote(encoding)} is not an encoding. Use 'hex', 'utf8', 'ascii' or 'base64'.");
}

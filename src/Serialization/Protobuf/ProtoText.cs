using System.Buffers;
using System.Text;

namespace Platform.Serialization.Protobuf;

/// <summary>
/// Strings of .proto files are bytes: an escape may write any. Bytes that are no UTF-8 are kept as the lone surrogates
/// U+DC80 to U+DCFF, which no text has.
/// </summary>
internal static class ProtoText
{
    private const int FirstRaw = 0xDC00;

    public static char Raw(int value) => (char)(value < 0x80 ? value : FirstRaw + value);

    public static string Of(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        while (!bytes.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(bytes, out var letter, out var length) == OperationStatus.Done)
                text.Append(letter.ToString());
            else
                foreach (var value in bytes[..length])
                    text.Append(Raw(value));
            bytes = bytes[length..];
        }
        return text.ToString();
    }

    public static byte[] Bytes(string text)
    {
        var bytes = new ArrayBufferWriter<byte>(text.Length + 1);
        for (var rest = text.AsSpan(); !rest.IsEmpty;)
        {
            var status = Rune.DecodeFromUtf16(rest, out var letter, out var length);
            if (status != OperationStatus.Done && IsRaw(rest[0]))
                bytes.Write([(byte)(rest[0] - FirstRaw)]);
            else
                bytes.Advance(letter.EncodeToUtf8(bytes.GetSpan(4)));
            rest = rest[length..];
        }
        return bytes.WrittenSpan.ToArray();
    }

    /// <summary>Makes letters of raw bytes that together are some.</summary>
    public static string Joined(string text) => text.Any(IsRaw) ? Of(Bytes(text)) : text;

    /// <summary>In quotes, as a .proto file writes it.</summary>
    public static string Quote(string text)
    {
        var quoted = new StringBuilder("\"");
        for (var i = 0; i < text.Length; i++)
        {
            _ = text[i] switch
            {
                '"' => quoted.Append("\\\""),
                '\\' => quoted.Append("\\\\"),
                '\n' => quoted.Append("\\n"),
                '\r' => quoted.Append("\\r"),
                '\t' => quoted.Append("\\t"),
                < ' ' => quoted.Append("\\x").Append(((int)text[i]).ToString("x2", CultureInfo.InvariantCulture)),
                var raw when IsRaw(raw) && (i == 0 || !char.IsHighSurrogate(text[i - 1])) =>
                    quoted.Append('\\').Append(Convert.ToString(raw - FirstRaw, 8)),
                _ => quoted.Append(text[i]),
            };
        }
        return quoted.Append('"').ToString();
    }

    /// <summary>Bytes as a descriptor writes the default of a field: only ASCII, the rest in octal numbers.</summary>
    public static string Escape(string text)
    {
        var escaped = new StringBuilder();
        foreach (var value in Bytes(text))
        {
            _ = (char)value switch
            {
                '\n' => escaped.Append("\\n"),
                '\r' => escaped.Append("\\r"),
                '\t' => escaped.Append("\\t"),
                '"' => escaped.Append("\\\""),
                '\'' => escaped.Append("\\'"),
                '\\' => escaped.Append("\\\\"),
                >= ' ' and < (char)0x7f => escaped.Append((char)value),
                _ => escaped.Append('\\').Append(Convert.ToString(value, 8).PadLeft(3, '0')),
            };
        }
        return escaped.ToString();
    }

    private static bool IsRaw(char letter) => letter is >= (char)(FirstRaw + 0x80) and <= (char)(FirstRaw + 0xff);
}

using System.Text;

namespace Platform.Dashboard.Records;

/// <summary>Text in double or single quotes, with the escapes of JSON.</summary>
internal static class QuotedText
{
    private const int HexDigits = 4;

    /// <summary>Reads the text whose quote stands at a position, and moves the position behind it.</summary>
    /// <exception cref="InputException">It has no end, or an unknown escape.</exception>
    public static string Read(string text, ref int position)
    {
        var (start, quote) = (position, text[position++]);
        var read = new StringBuilder();
        while (position < text.Length && text[position] != quote)
            read.Append(text[position] == '\\' ? ReadEscape(text, ref position) : text[position++]);
        if (position == text.Length)
            throw new InputException($"this string has no closing {quote}", start);
        position++;
        return read.ToString();
    }

    private static char ReadEscape(string text, ref int position)
    {
        var start = position;
        position += 2;
        return (start + 1 < text.Length ? text[start + 1] : '\0') switch
        {
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'b' => '\b',
            'f' => '\f',
            'u' => ReadHex(text, ref position),
            var letter and ('"' or '\'' or '\\' or '/') => letter,
            _ => throw new InputException(@"expected \"" \' \\ \/ \b \f \n \r \t or \u and four digits; write \\ for a backslash", start),
        };
    }

    private static char ReadHex(string text, ref int position)
    {
        if (position + HexDigits > text.Length || !ushort.TryParse(
            text.AsSpan(position, HexDigits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var unit))
            throw new InputException(@"expected four hexadecimal digits after \u", position);
        position += HexDigits;
        return (char)unit;
    }
}

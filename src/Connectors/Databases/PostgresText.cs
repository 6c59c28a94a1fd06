using System.Text;

namespace Platform.Connectors.Databases;

/// <summary>Parses PostgreSQL's text format. Npgsql's own types cannot hold all values of <c>numeric</c>, <c>date</c> or <c>interval</c>.</summary>
internal static class PostgresText
{
    /// <summary>The session settings under which PostgreSQL prints values as the parsers expect them.</summary>
    public static readonly IReadOnlyList<string> Settings =
        ["DateStyle=ISO", "TimeZone=UTC", "IntervalStyle=iso_8601", "bytea_output=hex", "extra_float_digits=3", "standard_conforming_strings=on"];

    // A type modifier includes the size of a variable-length value's header.
    private const int ModifierOffset = 4;

    public static long Integer(string text) => long.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);

    public static byte[] Bytes(string text) => Convert.FromHexString(text.AsSpan(2));

    public static Value Decimal(string text)
    {
        // Most numbers fit 64 bits, and BigInteger would cost more than the rest of the row.
        if (text.Length <= 18 && text.Length > 0 && char.IsAsciiDigit(text[^1]) && !text.AsSpan().ContainsAny('e', 'E'))
        {
            long unscaled = 0;
            foreach (var character in text)
                unscaled = char.IsAsciiDigit(character) ? (unscaled * 10) + (character - '0') : unscaled;
            var point = text.IndexOf('.', StringComparison.Ordinal);
            return Value.FromDecimal(text[0] == '-' ? -unscaled : unscaled, point < 0 ? 0 : text.Length - point - 1);
        }
        return BigDecimal.TryParse(text, out var number) ? number : throw new FormatException($"A decimal cannot hold {text}");
    }

    /// <summary>Decodes the type modifier of <c>numeric</c>. Both parts are null for a column that accepts any scale.</summary>
    public static (int? Precision, int? Scale) NumericModifier(int modifier) =>
        modifier < ModifierOffset ? (null, null) : ((modifier - ModifierOffset) >> 16, (((modifier - ModifierOffset) & 0x7ff) ^ 1024) - 1024);

    /// <summary>Decodes the type modifier of <c>char</c> and <c>varchar</c>.</summary>
    public static int? TextLength(int modifier) => modifier < ModifierOffset ? null : modifier - ModifierOffset;

    /// <summary>Parses an array of one dimension.</summary>
    public static Value Array(string text, Func<Value, Value> convert)
    {
        if (!text.StartsWith('{') || text.StartsWith("{{", StringComparison.Ordinal))
            throw new FormatException("A record cannot hold an array that has several dimensions or does not start at index 1");
        var items = new List<Value>();
        for (var position = 1; position < text.Length - 1; position++)
            items.Add(Item(text, ref position) is { } item ? convert(item) : Value.Null);
        return Value.FromArray([.. items]);
    }

    /// <summary>Parses an <c>hstore</c>, such as <c>"a"=&gt;"1", "b"=&gt;NULL</c>.</summary>
    public static KeyValuePair<Value, Value>[] Hstore(string text)
    {
        var entries = new List<KeyValuePair<Value, Value>>();
        for (var position = 0; position < text.Length; position += ", ".Length)
        {
            var key = Item(text, ref position);
            position += "=>".Length;
            entries.Add(new(key, Item(text, ref position)));
        }
        return [.. entries];
    }

    /// <summary>Quotes an item of an array or an <c>hstore</c>.</summary>
    public static string QuoteItem(string? item) =>
        item is null ? "NULL" : $"\"{item.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private static string? Item(string text, ref int position)
    {
        if (text[position] != '"')
        {
            var length = text.AsSpan(position).IndexOfAny(',', '}');
            var word = length < 0 ? text[position..] : text.Substring(position, length);
            position += word.Length;
            return word == "NULL" ? null : word;
        }
        var item = new StringBuilder();
        for (position++; text[position] != '"'; position++)
            item.Append(text[position] == '\\' ? text[++position] : text[position]);
        position++;
        return item.ToString();
    }
}

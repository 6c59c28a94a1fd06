using System.Text;

namespace Platform.Serialization.Languages;

/// <summary>
/// Prints JSON as Java's Jackson does: compact, escaping only what must be. System.Text.Json escapes more, and a
/// different text would be a different schema.
/// </summary>
internal static class JsonText
{
    /// <param name="text">Where to.</param>
    /// <param name="value">What.</param>
    /// <param name="number">Prints a number; as Java's doubles when it is absent.</param>
    public static void AppendValue(StringBuilder text, JsonElement value, Func<string, string>? number = null)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.String:
                AppendString(text, value.GetString()!);
                break;
            case JsonValueKind.Number:
                text.Append((number ?? JavaNumber.Print)(value.GetRawText()));
                break;
            case JsonValueKind.Array:
                AppendList(text, '[', value.EnumerateArray(), ']', (text, item) => AppendValue(text, item, number));
                break;
            case JsonValueKind.Object:
                AppendObject(text, value.EnumerateObject(), (text, item) => AppendValue(text, item, number));
                break;
            default:
                text.Append(value.GetRawText());
                break;
        }
    }

    /// <summary>As <see cref="AppendValue"/>, with the members of every object in the order of their names.</summary>
    public static void AppendSorted(StringBuilder text, JsonElement value, Func<string, string>? number = null)
    {
        if (value.ValueKind == JsonValueKind.Array)
            AppendList(text, '[', value.EnumerateArray(), ']', (text, item) => AppendSorted(text, item, number));
        else if (value.ValueKind == JsonValueKind.Object)
            AppendObject(text, value.EnumerateObject().OrderBy(member => member.Name, StringComparer.Ordinal),
                (text, item) => AppendSorted(text, item, number));
        else
            AppendValue(text, value, number);
    }

    private static void AppendList<T>(
        StringBuilder text, char open, IEnumerable<T> items, char close, Action<StringBuilder, T> append)
    {
        text.Append(open);
        var first = true;
        foreach (var item in items)
        {
            if (!first)
                text.Append(',');
            first = false;
            append(text, item);
        }
        text.Append(close);
    }

    /// <summary>Appends a quoted string. Jackson escapes surrogates only when it writes bytes.</summary>
    public static StringBuilder AppendString(StringBuilder text, string value, bool escapesSurrogates = false)
    {
        text.Append('"');
        foreach (var character in value)
        {
            if (character is >= ' ' and not ('"' or '\\') && !(escapesSurrogates && char.IsSurrogate(character)))
                text.Append(character);
            else if ("\"\\\b\f\n\r\t".IndexOf(character, StringComparison.Ordinal) is >= 0 and var escape)
                text.Append('\\').Append("\"\\bfnrt"[escape]);
            else
                text.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:X4}");
        }
        return text.Append('"');
    }

    private static void AppendObject(
        StringBuilder text, IEnumerable<JsonProperty> members, Action<StringBuilder, JsonElement> append) =>
        AppendList(text, '{', members, '}', (text, member) =>
        {
            AppendString(text, member.Name);
            text.Append(':');
            append(text, member.Value);
        });
}

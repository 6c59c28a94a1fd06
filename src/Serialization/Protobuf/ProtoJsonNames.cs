using System.Text;

namespace Platform.Serialization.Protobuf;

/// <summary>Names of fields in JSON: user_id becomes userId.</summary>
internal static class ProtoJsonNames
{
    /// <summary>The json_name option of a field, or its name in lowerCamelCase.</summary>
    public static string Of(ProtoField field) =>
        field.Options.Find(option => option.Name == "json_name")?.Value is ProtoValue.Text text ? text.Value : Of(field.Name);

    public static string Of(string field)
    {
        if (!field.Contains('_', StringComparison.Ordinal))
            return field;
        var name = new StringBuilder(field.Length);
        var upper = false;
        foreach (var letter in field)
        {
            if (letter != '_')
                name.Append(upper ? char.ToUpperInvariant(letter) : letter);
            upper = letter == '_';
        }
        return name.ToString();
    }
}

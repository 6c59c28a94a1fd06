using System.Text;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Functions;

/// <summary>Writes compact JSON as Jackson does: only quotes, backslashes and control characters are escaped.</summary>
internal static class JsonText
{
    public static string Of(JsonElement element) => Append(new StringBuilder(), element).ToString();

    public static string Of(SqlType type, Value value) => Append(new StringBuilder(), type, value).ToString();

    public static string OfArray(IEnumerable<JsonElement> items) => AppendArray(new StringBuilder(), items).ToString();

    public static string OfObject(IEnumerable<JsonProperty> properties) => AppendObject(new StringBuilder(), properties).ToString();

    /// <summary>The properties by name. Of several with the same name, the last one counts.</summary>
    public static OrderedDictionary<string, JsonElement> Distinct(IEnumerable<JsonProperty> properties)
    {
        var byName = new OrderedDictionary<string, JsonElement>();
        foreach (var property in properties)
            byName[property.Name] = property.Value;
        return byName;
    }

    private static StringBuilder Append(StringBuilder json, JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => AppendObject(json, element.EnumerateObject()),
        JsonValueKind.Array => AppendArray(json, element.EnumerateArray()),
        JsonValueKind.String => AppendString(json, element.GetString()!),
        _ => json.Append(element.GetRawText()),
    };

    private static StringBuilder AppendArray(StringBuilder json, IEnumerable<JsonElement> items)
    {
        json.Append('[');
        foreach (var item in items)
            Append(json, item).Append(',');
        return Close(json, ']');
    }

    private static StringBuilder AppendObject(StringBuilder json, IEnumerable<JsonProperty> properties)
    {
        json.Append('{');
        foreach (var (name, value) in Distinct(properties))
            Append(AppendString(json, name).Append(':'), value).Append(',');
        return Close(json, '}');
    }

    private static StringBuilder Append(StringBuilder json, SqlType type, Value value)
    {
        if (value.IsNull)
            return json.Append("null");
        switch (type.Kind)
        {
            case SqlKind.Array:
                json.Append('[');
                foreach (var item in value.AsArray().Span)
                    Append(json, type.Item!, item).Append(',');
                return Close(json, ']');
            case SqlKind.Map:
                json.Append('{');
                foreach (var (key, item) in MapOrder.Entries(value))
                    Append(AppendString(json, SqlValueText.Of(type.Key!, key)).Append(':'), type.Item!, item).Append(',');
                return Close(json, '}');
            case SqlKind.Struct:
                json.Append('{');
                for (var index = 0; index < type.Fields.Count; index++)
                    Append(AppendString(json, type.Fields[index].Name).Append(':'), type.Fields[index].Type, value.AsArray().Span[index]).Append(',');
                return Close(json, '}');
            case SqlKind.Boolean or SqlKind.Integer or SqlKind.BigInt or SqlKind.Decimal:
            case SqlKind.Double when double.IsFinite(value.AsDouble()):
                return json.Append(SqlValueText.OfPrimitive(value));
            default:
                return AppendString(json, SqlValueText.OfPrimitive(value));
        }
    }

    private static StringBuilder Close(StringBuilder json, char bracket)
    {
        EvaluationLimits.CheckLength(json.Length);
        if (json[^1] == ',')
            json.Length--;
        return json.Append(bracket);
    }

    private static StringBuilder AppendString(StringBuilder json, string text)
    {
        EvaluationLimits.CheckLength((long)json.Length + text.Length);
        return Serialization.Languages.JsonText.AppendString(json, text);
    }
}

using System.Text;
using Platform.Serialization.Languages;

namespace Platform.Connect.Herding;

/// <summary>JSON with the bytes that Apache Kafka's workers write. They find an offset by the bytes of its key.</summary>
internal static class JavaJson
{
    private const int InitialBuckets = 16;

    public static string Quote(string? text) =>
        text is null ? "null" : JsonText.AppendString(new StringBuilder(), text, escapesSurrogates: true).ToString();

    public static string Write(Properties properties) => Write(properties.Select(property => (property.Key, Quote(property.Value))));

    public static string Write(OffsetMap map)
    {
        var buckets = InitialBuckets;
        while (map.Entries.Count > buckets / 4 * 3)
            buckets *= 2;
        return Write(map.Entries.OrderBy(entry => HashMapHash(entry.Name) & (buckets - 1)).Select(entry => (entry.Name, Write(entry.Value))));
    }

    /// <exception cref="FormatException">The JSON is not an object of strings, numbers, booleans and nulls.</exception>
    public static OffsetMap ReadOffsetMap(JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.Object)
            throw new FormatException("A source partition or offset must be a JSON object.");
        return new OffsetMap([.. json.EnumerateObject().Select(property => (property.Name, ReadPrimitive(property)))]);
    }

    private static string Write(IEnumerable<(string Name, string Json)> members) =>
        $"{{{string.Join(',', members.Select(member => $"{Quote(member.Name)}:{member.Json}"))}}}";

    private static string Write(Value value) => value.Kind switch
    {
        ValueKind.String => Quote(value.AsString()),
        ValueKind.Float or ValueKind.Double when double.IsFinite(value.AsDouble()) => JavaNumber.Print(value.AsDouble()),
        ValueKind.Absent or ValueKind.Null or ValueKind.Boolean or ValueKind.Integer => value.ToString(),
        _ => throw new ConnectException($"A source partition or offset may contain only strings, finite numbers and booleans, not the {value.Kind} {value}."),
    };

    private static Value ReadPrimitive(JsonProperty property) => property.Value.ValueKind switch
    {
        JsonValueKind.String => property.Value.GetString(),
        JsonValueKind.Number when property.Value.TryGetInt64(out var integer) => integer,
        JsonValueKind.Number => property.Value.GetDouble(),
        JsonValueKind.True or JsonValueKind.False => property.Value.GetBoolean(),
        JsonValueKind.Null => Value.Null,
        _ => throw new FormatException($"'{property.Name}' must be a string, a number or a boolean."),
    };

    // Java's HashMap lists its keys in the order of this number's low bits.
    private static int HashMapHash(string key)
    {
        var hash = 0;
        foreach (var character in key)
            hash = unchecked((31 * hash) + character);
        return hash ^ (hash >>> 16);
    }
}

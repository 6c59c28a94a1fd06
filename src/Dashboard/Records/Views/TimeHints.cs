using System.Text.Json;
using System.Text.RegularExpressions;
using Platform.Dashboard.Records.Decoding;
using Platform.Serialization.Mapping;
using Platform.Serialization.Values;

namespace Platform.Dashboard.Records.Views;

/// <summary>
/// Finds the numbers in JSON that are dates or times. They remain numbers, because filters and exports depend on that, and the page shows the
/// time next to them. A hint is derived from the visible number only, so it cannot reveal a masked field.
/// </summary>
internal sealed partial class TimeHints
{
    // 2001-09-09 and 2100-01-01. Without a schema, other numbers are unlikely to be milliseconds since 1970.
    private const long MinLikelyMs = 1_000_000_000_000;
    private const long MaxLikelyMs = 4_102_444_800_000;

    private readonly Dictionary<int, string> _hints = [];
    private int _numbers;

    /// <summary>Returns times in ISO 8601, keyed by the position of their number among all numbers of the JSON.</summary>
    /// <param name="type">The type from the schema, or <see cref="DataType.Any"/>.</param>
    /// <param name="json">The decoded key or value.</param>
    public static IReadOnlyDictionary<int, string> Of(DataType type, JsonElement json)
    {
        var hints = new TimeHints();
        hints.Visit(type, json, "");
        return hints._hints;
    }

    private void Visit(DataType type, JsonElement json, string name)
    {
        if (type.Kind == DataKind.Union && !IsWrapper(type, json))
            type = BranchOf(type, json);
        switch (json.ValueKind)
        {
            case JsonValueKind.Object:
                foreach (var member in json.EnumerateObject())
                    Visit(TypeOfMember(type, member.Name), member.Value, member.Name);
                break;
            case JsonValueKind.Array:
                foreach (var item in json.EnumerateArray())
                    Visit(type.Items, item, name);
                break;
            case JsonValueKind.Number:
                if (HintFor(type, json, name) is { } hint)
                    _hints[_numbers] = hint;
                _numbers++;
                break;
        }
    }

    private static string? HintFor(DataType type, JsonElement number, string name)
    {
        if (type.IsCounted)
            return JsonScalarReader.TryRead(type, number, JsonStyle.Plain, out var time) is null ? time.ToString() : null;
        if (!number.TryGetInt64(out var ms) || ms is < MinLikelyMs or > MaxLikelyMs || !TimeName().IsMatch(name))
            return null;
        return ((Timestamp)DateTimeOffset.FromUnixTimeMilliseconds(ms)).ToString();
    }

    private static DataType TypeOfMember(DataType type, string name) => (type.Kind, type.IndexOf(name)) switch
    {
        (DataKind.Struct, >= 0 and var index) => type.Fields[index].Type,
        (DataKind.Union, >= 0 and var index) => type.Branches[index],
        _ => type.Items,
    };

    private static bool IsWrapper(DataType union, JsonElement json) =>
        json.ValueKind == JsonValueKind.Object && json.GetPropertyCount() == 1 && union.IndexOf(json.EnumerateObject().First().Name) >= 0;

    private static DataType BranchOf(DataType union, JsonElement json)
    {
        if (union.WithoutNull != union)
            return union.WithoutNull;
        try
        {
            return union.Branches[JsonMapping.Read(union, json, RecordStyles.Avro).Branch];
        }
        catch (DataMismatchException)
        {
            // Masked content no longer matches its schema.
            return DataType.Any;
        }
    }

    [GeneratedRegex("(?i:time|date|(^|_)(at|ts)$)|[a-z](At|Ts)$")]
    private static partial Regex TimeName();
}

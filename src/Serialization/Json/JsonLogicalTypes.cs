using Platform.Serialization.Languages;

namespace Platform.Serialization.Json;

/// <summary>
/// Reads a JSON schema as the type of a table's rows, as Flink does it: with the annotations of Kafka Connect, and with fields in
/// the order of connect.index or else of their names.
/// </summary>
internal sealed class JsonLogicalTypes
{
    private readonly Dictionary<JsonSchemaNode, LogicalType> _known = [];
    private readonly Dictionary<CombinedNode, JsonSchemaNode> _simple = [];
    private int _level;

    /// <exception cref="LogicalTypeException">A part of the schema cannot be a column.</exception>
    public static LogicalType Read(JsonSchemaNode schema) => new JsonLogicalTypes().ReadNode(schema).Type;

    private NullableType ReadNode(JsonSchemaNode node)
    {
        if (++_level > LogicalLimits.MaxDepth)
            throw LogicalTypeException.TooDeep();
        var type = JsonAllOf.Follow(node) switch
        {
            CombinedNode { Criterion: CombinedCriterion.AllOf } all => ReadNode(
                _simple.TryGetValue(all, out var simple) ? simple : _simple[all] = JsonAllOf.Simplify(all)),
            CombinedNode alternatives => ReadAlternatives(alternatives),
            EnumNode values => JsonLogicalScalars.Permitted(values.Values),
            ConstNode value => JsonLogicalScalars.Permitted([value.Value]),
            var other => new NullableType(ReadType(other), IsNullable: false),
        };
        _level--;
        return type;
    }

    // What holds itself is known before it is read; a type that many columns share is read once.
    private LogicalType ReadType(JsonSchemaNode node) => _known.TryGetValue(node, out var known) ? known
        : _known[node] = node switch
        {
            ObjectNode json when JsonLogicalScalars.Text(json, "connect.type") == "map" => ReadMap(json),
            ObjectNode json => ReadObject(json),
            ArrayNode array => ReadArray(array),
            EmptyNode => new LogicalType(LogicalKind.VARIANT),
            _ => JsonLogicalScalars.Read(node),
        };

    private LogicalType ReadObject(ObjectNode json)
    {
        var type = _known[json] = new LogicalType(LogicalKind.STRUCT);
        type.Fields = [.. json.Properties
            .OrderBy(property => JsonLogicalScalars.Number(property.Value, "connect.index") ?? int.MaxValue)
            .ThenBy(property => property.Key, StringComparer.Ordinal)
            .Select(property => ReadProperty(property.Key, property.Value, json.Required.Contains(property.Key)))];
        return type;
    }

    private LogicalField ReadProperty(string name, JsonSchemaNode node, bool isRequired)
    {
        var (type, isNullable) = ReadNode(node);
        var preset = node.Default ?? JsonAllOf.Follow(node).Default;
        return new LogicalField(name, type, isNullable || !isRequired)
        {
            Default = preset is { } value && JsonLogicalScalars.Fits(value, type) ? FieldDefault.Value : FieldDefault.None,
        };
    }

    private LogicalType ReadMap(ObjectNode json)
    {
        var values = json.Additional
            ?? throw new LogicalTypeException("a map (connect.type) must define its values with additionalProperties");
        return LogicalType.Map(new NullableType(new LogicalType(LogicalKind.VARCHAR), IsNullable: false), ReadNode(values),
            IsMultiset(json));
    }

    private LogicalType ReadArray(ArrayNode array)
    {
        var items = array.All ?? throw new LogicalTypeException(array.Tuple.Count > 0
            ? "an array with a schema for each item is not a column type" : "an array must define its items");
        if (JsonLogicalScalars.Text(array, "connect.type") == "map" && items is ObjectNode entry)
            return ReadEntries(array, entry);
        var type = _known[array] = new LogicalType(LogicalKind.ARRAY);
        type.Values = ReadNode(items);
        return type;
    }

    private LogicalType ReadEntries(ArrayNode array, ObjectNode entry) =>
        entry.Properties.TryGetValue("key", out var key) && entry.Properties.TryGetValue("value", out var value)
            ? LogicalType.Map(ReadNode(key), ReadNode(value), IsMultiset(array))
            : throw new LogicalTypeException("the items of a map (connect.type) must have the properties key and value");

    // null among alternatives says that there may be none; Flink names the others by their place.
    private NullableType ReadAlternatives(CombinedNode alternatives)
    {
        var branches = alternatives.Branches.Where(branch => JsonAllOf.Follow(branch) is not NullNode).ToList();
        var isNullable = branches.Count < alternatives.Branches.Count;
        if (branches.Count == 1 && isNullable)
            return new NullableType(ReadNode(branches[0]).Type, IsNullable: true);
        if (_known.TryGetValue(alternatives, out var known))
            return new NullableType(known, isNullable);
        var type = _known[alternatives] = new LogicalType(LogicalKind.UNION);
        type.Fields = [.. branches.Select((branch, i) => new LogicalField(
            JsonLogicalScalars.BranchName(alternatives, i), ReadNode(branch).Type, IsNullable: true))];
        return new NullableType(type, isNullable);
    }

    private static bool IsMultiset(JsonSchemaNode node) => JsonLogicalScalars.Text(node, "flink.type") == "multiset";
}

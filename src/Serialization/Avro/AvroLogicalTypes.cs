using Platform.Serialization.Languages;

namespace Platform.Serialization.Avro;

/// <summary>
/// Reads an Avro schema as the type of a table's rows, with the annotations by which Kafka Connect and Flink say more than Avro
/// has types for.
/// </summary>
internal sealed class AvroLogicalTypes
{
    private const string VariantName = "confluent.type.Variant";
    private const string MapEntryName = "MapEntry";
    private const string MapEntryNamespace = "io.confluent.connect.avro";

    private readonly Dictionary<AvroSchema, LogicalType> _known = [];
    private int _level;

    /// <exception cref="LogicalTypeException">A part of the schema cannot be a column.</exception>
    public static LogicalType Read(AvroSchema schema) => new AvroLogicalTypes().Read(schema, names: null).Type;

    /// <param name="schema">A schema or a part of it.</param>
    /// <param name="names">The property of the field around it that names the branches of its union.</param>
    private NullableType Read(AvroSchema schema, JsonElement? names)
    {
        if (schema is UnionSchema union)
            return ReadUnion(union, names);
        if (_known.TryGetValue(schema, out var known))
            return new NullableType(known, IsNullable: false);
        if (++_level > LogicalLimits.MaxDepth)
            throw LogicalTypeException.TooDeep();
        var type = schema switch
        {
            RecordSchema record => IsVariant(record) ? new LogicalType(LogicalKind.VARIANT) : ReadRecord(record),
            ArraySchema array => ReadArray(array, names),
            MapSchema map => ReadMap(map, names),
            EnumSchema symbols => new LogicalType(LogicalKind.ENUM) { Symbols = symbols.Symbols },
            _ => AvroLogicalScalars.Read(schema),
        };
        _level--;
        _known[schema] = type;
        return new NullableType(type, IsNullable: false);
    }

    private LogicalType ReadRecord(RecordSchema record)
    {
        var type = _known[record] = new LogicalType(LogicalKind.STRUCT);
        type.Fields = [.. record.Fields.Select(ReadField)];
        return type;
    }

    private LogicalField ReadField(AvroField field)
    {
        var (type, isNullable) = Read(field.Schema, AvroLogicalScalars.Find(field.Properties, "confluent:union"));
        return new LogicalField(field.Name, type, isNullable)
        {
            Default = field.Default is not { } preset ? FieldDefault.None
                : preset.ValueKind == JsonValueKind.Null ? FieldDefault.Null : FieldDefault.Value,
            Aliases = field.Aliases,
        };
    }

    private NullableType ReadUnion(UnionSchema union, JsonElement? names)
    {
        var branches = union.Branches.Where(branch => branch.Type != AvroType.Null).ToList();
        var isNullable = branches.Count < union.Branches.Count;
        if (branches.Count == 1)
            return new NullableType(Read(branches[0], names).Type, isNullable);
        var isShared = branches.CountBy(SimpleName).Where(name => name.Value > 1).Select(name => name.Key).ToHashSet();
        return new NullableType(new LogicalType(LogicalKind.UNION)
        {
            Fields = [.. branches.Select((branch, i) => new LogicalField(
                Named(names, i) ?? (isShared.Contains(SimpleName(branch)) ? FullName(branch) : SimpleName(branch)),
                Read(branch, names).Type, IsNullable: true))],
        }, isNullable);
    }

    private LogicalType ReadArray(ArraySchema array, JsonElement? names)
    {
        if (!IsMap(array))
            return new LogicalType(LogicalKind.ARRAY) { Values = Read(array.Items, names) };
        if (array.Items is not RecordSchema { Fields.Count: 2 } entry || entry.PlaceOf("key") < 0 || entry.PlaceOf("value") < 0)
            throw new LogicalTypeException("the items of a map that is written as an array must have the fields key and value");
        return Map(array, Read(entry.Fields[entry.PlaceOf("key")].Schema, names),
            Read(entry.Fields[entry.PlaceOf("value")].Schema, names));
    }

    private LogicalType ReadMap(MapSchema map, JsonElement? names)
    {
        var key = AvroLogicalScalars.Number(map, "logical.key.length") is not { } length ? new LogicalType(LogicalKind.VARCHAR)
            : new LogicalType(AvroLogicalScalars.Text(map, "logical.key.type") == "CHAR" ? LogicalKind.CHAR : LogicalKind.VARCHAR)
            {
                Length = length,
            };
        return Map(map, new NullableType(key, IsNullable: false), Read(map.Values, names));
    }

    private static LogicalType Map(AvroSchema schema, NullableType keys, NullableType values) =>
        LogicalType.Map(keys, values, isMultiset: AvroLogicalScalars.Text(schema, "flink.type") == "multiset");

    private static bool IsMap(ArraySchema array) => AvroLogicalScalars.Text(array, "logicalType") == "map"
        || (array.Items is RecordSchema items && (items.Name is { Name: MapEntryName, Namespace: MapEntryNamespace }
            || AvroLogicalScalars.Text(items, "connect.internal.type") == MapEntryName));

    private static bool IsVariant(RecordSchema record) => AvroLogicalScalars.Text(record, "logicalType") == "variant"
        || (record.Name.FullName == VariantName && record.Fields.Count == 2 && record.PlaceOf("metadata") >= 0
            && record.PlaceOf("value") >= 0 && record.Fields.All(field => field.Schema.Type == AvroType.Bytes));

    private static string? Named(JsonElement? names, int i) => names is { ValueKind: JsonValueKind.Array } list
        && i < list.GetArrayLength() && list[i].ValueKind == JsonValueKind.Object
        && list[i].TryGetProperty("name", out var name) && name.ValueKind == JsonValueKind.String ? name.GetString() : null;

    private static string SimpleName(AvroSchema branch) =>
        branch is NamedSchema named ? named.Name.Name : AvroTypes.NameOf(branch.Type);

    private static string FullName(AvroSchema branch) =>
        branch is NamedSchema named ? named.Name.FullName.Replace('.', '_') : AvroTypes.NameOf(branch.Type);
}

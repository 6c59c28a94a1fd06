using System.Text;
using System.Text.Json.Nodes;
using Platform.Connect.Java;

namespace Platform.Connect.Mappings;

/// <summary>Derives an Avro schema from a Connect schema, as Confluent's AvroData does. <see cref="ValueExporter"/> converts the values.</summary>
internal sealed class ConnectToAvro
{
    public const int DefaultPrecision = 64;

    private readonly MappingOptions _options;

    /// <summary>Avro defines each named type once, and refers to it by name afterwards.</summary>
    private readonly Dictionary<string, Schema> _defined = [];
    private readonly Dictionary<Schema, string> _generatedNames = [];

    private ConnectToAvro(MappingOptions options) => _options = options;

    /// <summary>Returns the text of the Avro schema.</summary>
    /// <exception cref="DataException">Avro cannot express the schema.</exception>
    public static string Convert(Schema schema, MappingOptions options) => SchemaJson.Print(new ConnectToAvro(options).TypeOf(schema));

    /// <summary>The full name of the record that stands for a struct at the top of a schema.</summary>
    public static string RecordNameOf(Schema schema, MappingOptions options) => new ConnectToAvro(options).FullNameOf(schema);

    private JsonNode TypeOf(Schema? schema)
    {
        if (schema is null)
            throw new DataException("An array or map has no schema for its members, which Avro requires.");
        if (schema.Name == ConfluentNames.AvroUnion)
        {
            JsonNode[] nulls = schema.IsOptional ? ["null"] : [];
            return new JsonArray([.. nulls, .. schema.Fields.Select(field => RequiredTypeOf(field.Schema))]);
        }
        var type = RequiredTypeOf(schema);
        if (!schema.IsOptional)
            return type;
        // The default of a union has the type of its first branch.
        return schema.Default.IsNull ? new JsonArray("null", type) : new JsonArray(type, "null");
    }

    private JsonNode RequiredTypeOf(Schema schema)
    {
        var isEnum = _options.IsEnhanced && schema.Type == SchemaType.String && schema.Parameter(ConfluentNames.AvroEnum) is not null;
        var isFixed = schema is { Type: SchemaType.Bytes, Name: not null, Logical: LogicalKind.None } && schema.Parameter(ConfluentNames.FixedSize) is not null;
        var json = schema.Type switch
        {
            SchemaType.Struct => Named("record", FullNameOf(schema), schema, record => AddFields(record, schema)),
            _ when isEnum => Named("enum", schema.Parameter(ConfluentNames.AvroEnum)!, schema, type => type["symbols"] = SymbolsOf(schema)),
            _ when isFixed => Named("fixed", schema.Name!, schema, type => type["size"] = JsonNode.Parse(schema.Parameter(ConfluentNames.FixedSize)!)),
            SchemaType.Array => new JsonObject { ["type"] = "array", ["items"] = TypeOf(schema.ValueSchema) },
            SchemaType.Map when IsAvroMap(schema) => new JsonObject { ["type"] = "map", ["values"] = TypeOf(schema.ValueSchema) },
            SchemaType.Map => new JsonObject { ["type"] = "array", ["items"] = EntryOf(schema) },
            _ => new JsonObject { ["type"] = PrimitiveOf(schema.Type) },
        };
        if (json is not JsonObject properties)
            return json;
        AddProperties(properties, schema);
        return properties.Count == 1 ? properties["type"]!.DeepClone() : properties;
    }

    private static bool IsAvroMap(Schema map) => map.KeySchema is { Type: SchemaType.String, IsOptional: false };

    private static string PrimitiveOf(SchemaType type) => type switch
    {
        SchemaType.Int8 or SchemaType.Int16 or SchemaType.Int32 => "int",
        SchemaType.Int64 => "long",
        SchemaType.Float32 => "float",
        SchemaType.Float64 => "double",
        _ => type.ToString().ToLowerInvariant(),
    };

    private static JsonArray SymbolsOf(Schema schema) => new([.. schema.Parameters
        .Where(parameter => parameter.Key.StartsWith(ConfluentNames.AvroEnum + ".", StringComparison.Ordinal)).Select(symbol => (JsonNode)symbol.Value)]);

    private string FullNameOf(Schema schema)
    {
        if (schema.Name is not null)
            return _options.Split(schema.Name) is var (space, name) && space.Length > 0 ? $"{space}.{name}" : name;
        var number = _generatedNames.Count + 1;
        _generatedNames.TryAdd(schema.Optional(), $"{ConfluentNames.AvroNamespace}.{ConfluentNames.DefaultName}{(number == 1 ? "" : number)}");
        return _generatedNames[schema.Optional()];
    }

    private JsonNode Named(string type, string fullName, Schema schema, Action<JsonObject> addBody)
    {
        var content = schema with { IsOptional = false, Default = default };
        if (!_defined.TryAdd(fullName, content))
            return _defined[fullName] == content ? fullName : throw new DataException($"Two different schemas have the name {fullName}. Rename one of them.");
        var (space, name) = _options.Split(fullName);
        var json = new JsonObject { ["type"] = type, ["name"] = name };
        if (space.Length > 0)
            json["namespace"] = space;
        if (schema.Parameter(ConfluentNames.AvroRecordDoc) is { } doc)
            json["doc"] = doc;
        addBody(json);
        return json;
    }

    private JsonNode EntryOf(Schema map)
    {
        var entry = Schema.Struct(map.Name, new SchemaField("key", map.KeySchema!), new SchemaField("value", map.ValueSchema!));
        var standardName = $"{ConfluentNames.AvroNamespace}.{ConfluentNames.MapEntry}";
        var isStandard = map.Name is null && _defined.GetValueOrDefault(standardName, entry) == entry;
        return Named("record", isStandard ? standardName : FullNameOf(entry), entry, record =>
        {
            AddFields(record, entry);
            if (!isStandard)
                record[ConfluentNames.InternalType] = ConfluentNames.MapEntry;
        });
    }

    private void AddFields(JsonObject record, Schema schema) => record["fields"] = new JsonArray([.. schema.Fields.Select(field =>
    {
        var json = new JsonObject { ["name"] = _options.ValidNameOf(field.Name), ["type"] = TypeOf(field.Schema) };
        if (schema.Parameter(ConfluentNames.AvroFieldDocPrefix + field.Name) is { } doc)
            json["doc"] = doc;
        if (field.Schema.IsOptional || !field.Schema.Default.IsNull)
            json["default"] = DefaultOf(field.Schema, field.Schema.Default);
        return json;
    })]);

    private void AddProperties(JsonObject json, Schema schema)
    {
        if (schema.Logical == LogicalKind.Decimal)
        {
            json["scale"] = SchemaRules.ScaleOf(schema);
            json["precision"] = schema.Precision ?? DefaultPrecision;
        }
        if (_options.HasConnectMetadata)
        {
            if (schema.Doc is not null)
                json[ConfluentNames.Doc] = schema.Doc;
            SchemaJson.AddVersionAndParameters(json, schema);
            if (!schema.Default.IsNull)
                json[ConfluentNames.Default] = DefaultOf(schema, schema.Default);
            if (schema.Name is not null)
                json[ConfluentNames.Name] = schema.Name;
            if (schema.Type is SchemaType.Int8 or SchemaType.Int16)
                json[ConfluentNames.Type] = ConfluentNames.TypeName(schema);
        }
        if (schema.Logical != LogicalKind.None)
            json["logicalType"] = schema.Logical.ToString().ToLowerInvariant() + (schema.Logical is LogicalKind.Time or LogicalKind.Timestamp ? "-millis" : "");
    }

    // Avro writes the bytes of a default as the characters U+0000 to U+00FF.
    private JsonNode? DefaultOf(Schema schema, Value value) => value.Kind switch
    {
        ValueKind.Absent or ValueKind.Null => null,
        ValueKind.Bytes => Encoding.Latin1.GetString(value.AsBytes().Span),
        ValueKind.Decimal => Encoding.Latin1.GetString(DecimalBytes.Write(schema.DataType, ScalarConversion.Convert(schema.DataType, value).AsDecimal())),
        ValueKind.Date or ValueKind.Time or ValueKind.Timestamp => JavaDate.ToNumber(value),
        ValueKind.String => value.AsString(),
        ValueKind.Float or ValueKind.Double when !double.IsFinite(value.AsDouble()) => JavaText.Of(value),
        ValueKind.Array => new JsonArray([.. value.AsArray().ToArray().Select(item => DefaultOf(schema.ValueSchema!, item))]),
        ValueKind.Map when IsAvroMap(schema) =>
            new JsonObject(value.AsMap().ToArray().Select(entry => KeyValuePair.Create(entry.Key.AsString(), DefaultOf(schema.ValueSchema!, entry.Value)))),
        ValueKind.Map => new JsonArray([.. value.AsMap().ToArray().Select(entry =>
            new JsonObject { ["key"] = DefaultOf(schema.KeySchema!, entry.Key), ["value"] = DefaultOf(schema.ValueSchema!, entry.Value) })]),
        ValueKind.Struct when ConfluentNames.IsUnion(schema) => DefaultOf(schema.Fields[0].Schema, value.AsStruct()[0]),
        ValueKind.Struct =>
            new JsonObject(schema.Fields.Select((field, index) =>
                KeyValuePair.Create(_options.NameOf(field.Name), DefaultOf(field.Schema, value.AsStruct()[index])))),
        _ => JsonNode.Parse(JavaText.Of(value)),
    };
}

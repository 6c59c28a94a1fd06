using System.Text.Json.Nodes;

namespace Platform.Connect.Mappings;

/// <summary>Derives a JSON schema from a Connect schema, as Confluent's JsonSchemaData does.</summary>
internal sealed class ConnectToJsonSchema(MappingOptions options, bool allowsAdditionalProperties, bool listsRequired)
{
    public JsonObject Convert(Schema? schema, int? index = null)
    {
        if (schema is null)
            return [];
        var json = TypeOf(schema);
        if (schema.Name is not null && !ConfluentNames.IsUnion(schema))
            json["title"] = schema.Name;
        if (schema.Doc is not null)
            json["description"] = schema.Doc;
        if (!schema.Default.IsNull)
            json["default"] = JsonNode.Parse(UntypedJson.Write(new ValueExporter(schema, DataType.Any, options).Export(schema.Default)));
        SchemaJson.AddVersionAndParameters(json, schema);
        if (schema.IsOptional && json["oneOf"] is JsonArray branches)
            branches.Insert(0, Typed("null"));
        else if (schema.IsOptional)
            json = new JsonObject { ["oneOf"] = new JsonArray(Typed("null"), json) };
        if (index is not null)
            json[ConfluentNames.Index] = index;
        return json;
    }

    private static JsonObject Typed(string type, Schema? connectType = null) =>
        connectType is null ? new() { ["type"] = type } : new() { ["type"] = type, [ConfluentNames.Type] = ConfluentNames.TypeName(connectType) };

    private static JsonObject With(JsonObject json, string name, JsonNode value)
    {
        json[name] = value;
        return json;
    }

    private JsonObject TypeOf(Schema schema) => schema.Type switch
    {
        <= SchemaType.Int64 => Typed("integer", schema),
        <= SchemaType.Float64 => Typed("number", schema),
        SchemaType.Boolean => Typed("boolean"),
        SchemaType.String => Typed("string"),
        SchemaType.Bytes => Typed(schema.Logical == LogicalKind.Decimal ? "number" : "string", schema),
        SchemaType.Array => With(Typed("array"), "items", Convert(schema.ValueSchema)),
        SchemaType.Map when schema.KeySchema is null or { Type: SchemaType.String, IsOptional: false } =>
            With(Typed("object", schema), "additionalProperties", Convert(schema.ValueSchema)),
        SchemaType.Map => With(Typed("array", schema), "items", ObjectOf([new("key", schema.KeySchema), new("value", schema.ValueSchema!)])),
        _ when ConfluentNames.IsUnion(schema) =>
            With([], "oneOf", new JsonArray([.. schema.Fields.Select((field, index) => Convert(field.Schema with { IsOptional = false }, index))])),
        _ => ObjectOf(schema.Fields),
    };

    private JsonObject ObjectOf(IReadOnlyList<SchemaField> fields)
    {
        var json = Typed("object");
        json["properties"] = new JsonObject(fields.Select((field, index) => KeyValuePair.Create(field.Name, (JsonNode?)Convert(field.Schema, index))));
        if (listsRequired && fields.Any(field => !field.Schema.IsOptional))
            json["required"] = new JsonArray([.. fields.Where(field => !field.Schema.IsOptional).Select(field => (JsonNode)field.Name)]);
        if (!allowsAdditionalProperties)
            json["additionalProperties"] = false;
        return json;
    }
}

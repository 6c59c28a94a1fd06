using System.Runtime.InteropServices;
using System.Text.Json;
using Platform.Connect.Mappings;

namespace Platform.Connectors.Converters;

/// <summary>A Connect schema as the <c>schema</c> member of JsonConverter's envelope.</summary>
internal static class JsonSchemaText
{
    // In the order of SchemaType.
    private static readonly string[] TypeNames = ["int8", "int16", "int32", "int64", "float", "double", "boolean", "string", "bytes", "array", "map", "struct"];

    public static void Write(JsonOutput output, Schema? schema, bool writesDecimalsAsNumbers, string? field = null)
    {
        if (schema is null)
        {
            output.Raw("null"u8);
            return;
        }
        output.Raw($"{{\"type\":\"{TypeNames[(int)schema.Type]}\",");
        WriteMembers(output, schema, writesDecimalsAsNumbers);
        output.Raw(schema.IsOptional ? "\"optional\":true,"u8 : "\"optional\":false,"u8);
        WriteText(output, "name", schema.Name);
        if (schema.Version is { } version)
            output.Raw(string.Create(CultureInfo.InvariantCulture, $"\"version\":{version},"));
        WriteText(output, "doc", schema.Doc);
        if (schema.Parameters.Count > 0)
        {
            output.Raw("\"parameters\":{"u8);
            foreach (var (name, value) in schema.Parameters)
                WriteText(output, name, value);
            output.Close('}');
            output.Raw(',');
        }
        if (!schema.Default.IsNull)
        {
            output.Raw("\"default\":"u8);
            new JsonDataWriter(output, NullDefaults.Never, writesDecimalsAsNumbers).Write(new JsonLayout(schema, field), schema.Default);
            output.Raw(',');
        }
        WriteText(output, "field", field);
        output.Close('}');
    }

    /// <summary>Reads a schema. JSON's null stands for no schema.</summary>
    /// <exception cref="DataException">The schema is invalid.</exception>
    public static Schema? Read(ReadOnlySpan<byte> json)
    {
        try
        {
            return Read(JsonElement.Parse(json, new JsonDocumentOptions { MaxDepth = ValueLimits.MaxDepth }));
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new DataException($"The schema is not valid JSON, or is nested deeper than {ValueLimits.MaxDepth} levels.");
        }
    }

    private static void WriteMembers(JsonOutput output, Schema schema, bool writesDecimalsAsNumbers)
    {
        void WriteSchema(ReadOnlySpan<byte> label, Schema? member, string? field = null)
        {
            output.Raw(label);
            Write(output, member, writesDecimalsAsNumbers, field);
            output.Raw(',');
        }

        switch (schema.Type)
        {
            case SchemaType.Array:
                WriteSchema("\"items\":"u8, schema.ValueSchema);
                break;
            case SchemaType.Map:
                WriteSchema("\"keys\":"u8, schema.KeySchema);
                WriteSchema("\"values\":"u8, schema.ValueSchema);
                break;
            case SchemaType.Struct:
                output.Raw("\"fields\":["u8);
                foreach (var field in schema.Fields)
                    WriteSchema([], field.Schema, field.Name);
                output.Close(']');
                output.Raw(',');
                break;
        }
    }

    private static void WriteText(JsonOutput output, string name, string? text)
    {
        if (text is null)
            return;
        output.String(name);
        output.Raw(':');
        output.String(text);
        output.Raw(',');
    }

    private static Schema? Read(JsonElement json)
    {
        if (json.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined)
            return null;
        var schema = ReadType(json) with
        {
            IsOptional = Member(json, "optional").ValueKind == JsonValueKind.True,
            Name = Text(json, "name"),
            Version = Member(json, "version") is { ValueKind: JsonValueKind.Number } number && number.TryGetInt32(out var version) ? version : null,
            Doc = Text(json, "doc"),
            Parameters = Member(json, "parameters") is { ValueKind: JsonValueKind.Object } parameters
                ? [.. parameters.EnumerateObject().Select(Parameter)]
                : [],
        };
        if (Member(json, "default") is not { ValueKind: not (JsonValueKind.Undefined or JsonValueKind.Null) } value)
            return schema;
        return schema with { Default = new JsonDataReader(NullDefaults.Never).Read(new JsonLayout(schema), JsonMarshal.GetRawUtf8Value(value)) };
    }

    private static Schema ReadType(JsonElement json)
    {
        var name = Text(json, "type") ?? throw new DataException("Schema must contain 'type' field");
        var type = (SchemaType)Array.IndexOf(TypeNames, name);
        return type switch
        {
            < 0 => throw new DataException($"Unknown schema type: {DataMismatchException.Excerpt(name)}. Use one of: {string.Join(", ", TypeNames)}."),
            SchemaType.Array => Schema.Array(Required(json, "items")),
            SchemaType.Map => Schema.Map(Required(json, "keys"), Required(json, "values")),
            SchemaType.Struct when Member(json, "fields") is { ValueKind: JsonValueKind.Array } fields => Schema.Struct(null, fields.EnumerateArray()
                .Select(field => new SchemaField(Text(field, "field") ?? throw new DataException("Struct schema's field name not specified"), Read(field)!))),
            SchemaType.Struct => throw new DataException("Struct schema's \"fields\" argument is not an array."),
            _ => new Schema(type),
        };
    }

    private static KeyValuePair<string, string> Parameter(JsonProperty parameter) => parameter.Value.ValueKind == JsonValueKind.String
        ? new(parameter.Name, parameter.Value.GetString()!)
        : throw new DataException("Schema parameters must have string values.");

    private static Schema Required(JsonElement json, string name) =>
        Read(Member(json, name)) ?? throw new DataException($"The schema of an array or map does not specify \"{name}\".");

    private static string? Text(JsonElement json, string name) => Member(json, name) is { ValueKind: JsonValueKind.String } text ? text.GetString() : null;

    private static JsonElement Member(JsonElement json, string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var member) ? member : default;
}

using System.Globalization;
using System.Text.Json.Nodes;
using Platform.Connect.Java;
using Platform.Connect.Mappings;

namespace Platform.Connectors.Tests.Converters;

/// <summary>Reads the JSON notation in which the recordings describe schemas and values. It does not use the converter under test.</summary>
internal static class Notation
{
    public static ReadOnlyMemory<byte>? Bytes(JsonNode? given)
    {
        if (given is null)
            return null;
        return given is JsonObject ? Convert.FromBase64String((string)given["base64"]!) : Encoding.UTF8.GetBytes((string)given!);
    }

    public static SchemaAndValue Data(string json) => Data(JsonNode.Parse(json));

    public static SchemaAndValue Data(JsonNode? given)
    {
        var schema = given?["schema"] is { } declared ? SchemaOf(declared) : null;
        return new(schema, ValueOf(schema, given?["value"]));
    }

    /// <summary>Prints everything about data, so that equal texts mean equal data. Map entries are sorted, because Java's order is arbitrary.</summary>
    public static string Print(SchemaAndValue data) => $"{Print(data.Schema)} {Print(data.Value)}";

    private static string Print(Schema? schema) => schema is null ? "-" :
        $"{schema}{(schema.IsOptional ? "?" : "")}{schema.Version}{schema.Doc}{string.Concat(schema.Parameters)}"
        + (schema.Default.IsNull ? "" : $"={Print(schema.Default)}")
        + (schema.Type is SchemaType.Array or SchemaType.Map ? $"<{Print(schema.KeySchema)},{Print(schema.ValueSchema)}>" : "")
        + string.Concat(schema.Fields.Select(field => $"({field.Name}:{Print(field.Schema)})"));

    private static string Print(Value value) => value.Kind switch
    {
        ValueKind.Absent or ValueKind.Null => "null",
        ValueKind.Array => $"[{string.Join(',', value.AsArray().ToArray().Select(Print))}]",
        ValueKind.Map => $"{{{string.Join(',', value.AsMap().ToArray().Select(entry => $"{Print(entry.Key)}={Print(entry.Value)}").Order())}}}",
        ValueKind.Struct => $"Struct({string.Join(',', value.AsStruct().Type.Fields.Select(field => $"{field.Name}={Print(value[field.Name])}"))})",
        _ => JavaDate.IsTemporal(value) ? $"@{JavaDate.ToMilliseconds(value)}" : $"{value.Kind}:{value}",
    };

    private static Schema SchemaOf(JsonNode given)
    {
        if (given is not JsonObject)
            given = new JsonObject { ["type"] = (string?)given };
        var type = (string)given["type"]!;
        var schema = new Schema(type switch { "float" => SchemaType.Float32, "double" => SchemaType.Float64, _ => Enum.Parse<SchemaType>(type, true) })
        {
            IsOptional = (bool?)given["optional"] ?? false,
            Name = (string?)given["name"],
            Version = (int?)given["version"],
            Doc = (string?)given["doc"],
            Parameters = [.. given["parameters"]?.AsObject().Select(entry => KeyValuePair.Create(entry.Key, entry.Value!.ToString())) ?? []],
            Fields = [.. given["fields"]?.AsArray().Select(field => new SchemaField((string)field!["field"]!, SchemaOf(field))) ?? []],
            KeySchema = given["keys"] is { } keys ? SchemaOf(keys) : null,
            ValueSchema = (given["items"] ?? given["values"]) is { } values ? SchemaOf(values) : null,
        };
        return given["default"] is { } value ? schema with { Default = ValueOf(schema, value) } : schema;
    }

    private static Value ValueOf(Schema? schema, JsonNode? given) => given switch
    {
        null => Value.Null,
        JsonObject { Count: 1 } tagged when tagged.First() is { Key: ['$', .. var tag], Value: var inner } => Tagged(tag, inner!),
        JsonObject fields when schema?.Type == SchemaType.Struct => schema.NewStruct([.. schema.Fields.Select(one => ValueOf(one.Schema, fields[one.Name]))]),
        JsonObject map => Value.FromMap([.. map.Select(entry => new KeyValuePair<Value, Value>(entry.Key, ValueOf(schema?.ValueSchema, entry.Value)))]),
        JsonArray pairs when schema?.Type == SchemaType.Map =>
            Value.FromMap([.. pairs.Select(pair => KeyValuePair.Create(ValueOf(schema.KeySchema, pair![0]), ValueOf(schema.ValueSchema, pair[1])))]),
        JsonArray items => Value.FromArray([.. items.Select(item => ValueOf(schema?.ValueSchema, item))]),
        _ => Scalar(schema is null ? KindOf(given) : SchemaRules.KindOf(schema), given.ToString()),
    };

    private static ValueKind KindOf(JsonNode given) => given.GetValueKind() switch
    {
        JsonValueKind.String => ValueKind.String,
        JsonValueKind.Number => given.ToString().AsSpan().ContainsAny(".eE") ? ValueKind.Double : ValueKind.Integer,
        _ => ValueKind.Boolean,
    };

    private static Value Tagged(string tag, JsonNode given) => tag switch
    {
        "struct" => Data(given).Value,
        "map" => ValueOf(new Schema(SchemaType.Map), given),
        "decimal" or "timestamp" => Scalar(Enum.Parse<ValueKind>(tag, true), given.ToString()),
        _ => ValueOf(SchemaOf(tag), given),
    };

    private static Value Scalar(ValueKind kind, string text) => kind switch
    {
        ValueKind.String => text,
        ValueKind.Boolean => bool.Parse(text),
        ValueKind.Bytes => Convert.FromBase64String(text),
        ValueKind.Decimal => BigDecimal.Parse(text),
        ValueKind.Float => (Value)float.Parse(text, CultureInfo.InvariantCulture),
        ValueKind.Double => (Value)double.Parse(text, CultureInfo.InvariantCulture),
        ValueKind.Integer => (Value)long.Parse(text, CultureInfo.InvariantCulture),
        ValueKind.Date => Value.FromDays(int.Parse(text, CultureInfo.InvariantCulture)),
        _ => Value.FromUnits(kind, long.Parse(text, CultureInfo.InvariantCulture), TimeUnit.Milliseconds),
    };
}

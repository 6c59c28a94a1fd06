using System.Text.Json.Nodes;
using Platform.Sql.Types;

namespace Platform.Sql.Engine;

/// <summary>Builds the JSON objects with which ksqlDB's API answers statements.</summary>
internal static class Entities
{
    public static JsonObject Of(string type, string field, JsonNode? content) => new() { ["@type"] = type, [field] = content };

    public static JsonObject Warning(string message) => Of("warning_entity", "message", message);

    public static JsonArray ArrayOf(IEnumerable<JsonNode?> items) => new([.. items]);

    public static JsonArray ArrayOf(IEnumerable<string> items) => new([.. items.Select(static item => (JsonNode)item)]);

    public static JsonArray FieldsOf(IEnumerable<Column> columns) => ArrayOf(columns.Select(static column =>
    {
        var field = new JsonObject { ["name"] = column.Name, ["schema"] = SchemaOf(column.Type) };
        if (column.Role != ColumnRole.Value)
            field["type"] = column.Role == ColumnRole.Key ? "KEY" : "HEADER";
        if (column.HeaderKey is not null)
            field["headerKey"] = column.HeaderKey;
        return field;
    }));

    public static JsonObject SchemaOf(SqlType type)
    {
        var schema = new JsonObject
        {
            ["type"] = type.Kind.ToString().ToUpperInvariant(),
            ["fields"] = type.Kind == SqlKind.Struct ? FieldsOf(type.Fields.Select(static field => new Column(field.Name, field.Type))) : null,
            ["memberSchema"] = type.Item is null ? null : SchemaOf(type.Item),
        };
        if (type.Kind == SqlKind.Decimal)
            schema["parameters"] = new JsonObject { ["precision"] = type.Precision, ["scale"] = type.Scale };
        return schema;
    }
}

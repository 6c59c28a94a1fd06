using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Platform.Sql.Remote;

/// <summary>Turns the parts of a SQL server's responses into text.</summary>
internal static class EntityText
{
    public static JsonSerializerOptions Json { get; } =
        new(JsonSerializerDefaults.Web) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = 1_000 };

    /// <summary>For each type of entity that is a list: the field with the list, and the fields of its items that are shown.</summary>
    public static IReadOnlyDictionary<string, string[]> Lists { get; } = new Dictionary<string, string[]>
    {
        ["streams"] = ["streams", "name", "topic", "keyFormat", "valueFormat", "isWindowed"],
        ["tables"] = ["tables", "name", "topic", "keyFormat", "valueFormat", "isWindowed"],
        ["queries"] = ["queries", "id", "queryType", "state", "sinks", "queryString"],
        ["kafka_topics"] = ["topics", "name", "replicaInfo"],
        ["properties"] = ["properties", "name", "value"],
        ["variables"] = ["variables", "name", "value"],
        ["function_names"] = ["functions", "name", "type", "category"],
        ["connector_list"] = ["connectors", "name", "type", "className", "state"],
        ["connector_plugins_list"] = ["connectorsPlugins", "className", "type", "version"],
    };

    public static string Of(JsonNode? value) => value?.GetValueKind() == JsonValueKind.String ? (string)value! : value?.ToJsonString(Json) ?? "null";

    public static string HeadingOf(string field) => JsonNamingPolicy.KebabCaseUpper.ConvertName(field).Replace('-', ' ');

    public static string ArgumentsOf(JsonNode? variant) =>
        string.Join(", ", variant!["arguments"]!.AsArray().Select(static argument => $"{argument!["name"]} {argument["type"]}"));

    public static string TypeOf(JsonNode schema) => (string)schema["type"]! switch
    {
        "DECIMAL" => $"DECIMAL({schema["parameters"]!["precision"]}, {schema["parameters"]!["scale"]})",
        "ARRAY" => $"ARRAY<{TypeOf(schema["memberSchema"]!)}>",
        "MAP" => $"MAP<STRING, {TypeOf(schema["memberSchema"]!)}>",
        "STRUCT" => $"STRUCT<{string.Join(", ", schema["fields"]!.AsArray().Select(static field => $"{field!["name"]} {TypeOf(field["schema"]!)}"))}>",
        var name => name,
    };
}

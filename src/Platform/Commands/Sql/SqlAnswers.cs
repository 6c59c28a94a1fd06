using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Platform.Commands.Sql;

/// <summary>Prints the answers to statements other than queries.</summary>
internal static class SqlAnswers
{
    private const int MaxJsonDepth = 1_000;

    private static readonly JsonSerializerOptions Compact = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = MaxJsonDepth };

    /// <summary>For each type of answer that is a list: the field with the list, and the fields of its items that are shown.</summary>
    private static readonly Dictionary<string, string[]> Lists = new()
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

    public static JsonDocumentOptions JsonOptions => new() { MaxDepth = MaxJsonDepth };

    public static string TextOf(JsonNode? value) => value?.GetValueKind() == JsonValueKind.String ? (string)value! : value?.ToJsonString(Compact) ?? "null";

    public static void Print(JsonObject entity, Output output)
    {
        var type = (string)entity["@type"]!;
        if (output.IsJson)
            Output.Json(entity);
        else if (Lists.TryGetValue(type, out var fields))
            output.Rows([.. entity[fields[0]]!.AsArray()], [.. fields.Skip(1).Select(ColumnOf)]);
        else if (type == "currentStatus")
            Output.Line(TextOf(entity["commandStatus"]!["message"]));
        else if (type == "warning_entity")
            Output.Warning(TextOf(entity["message"]));
        else if (type == "type_list")
            output.Rows([.. entity["types"]!.AsObject()], ("NAME", static named => named.Key), ("TYPE", static named => TypeOf(named.Value!)));
        else
            PrintDetails(entity, output);
    }

    private static (string, Func<JsonNode?, object?>) ColumnOf(string field) =>
        (JsonNamingPolicy.KebabCaseUpper.ConvertName(field).Replace('-', ' '), item => TextOf(item![field]).ReplaceLineEndings(" "));

    private static void PrintDetails(JsonObject details, Output output)
    {
        foreach (var (name, value) in details.Where(static field => field.Key is not ("@type" or "statementText" or "warnings" or "extended")))
        {
            if (value is null or JsonArray { Count: 0 } || TextOf(value).Length == 0)
                continue;
            if (name == "fields")
                output.Rows(
                    [.. value.AsArray()], ("COLUMN", static field => field!["name"]), ("TYPE", static field => $"{TypeOf(field!["schema"]!)} {field["type"]}"));
            else if (name is "readQueries" or "writeQueries")
                Output.Line($"{name}: {string.Join(", ", value.AsArray().Select(static query => query!["id"]))}");
            else if (name is "sourceDescription" or "queryDescription" or "metrics")
                PrintDetails(value.AsObject(), output);
            else if (name is "sourceDescriptions" or "queryDescriptions")
                value.AsArray().ToList().ForEach(item => PrintDetails(item!.AsObject(), output));
            else if (name == "functions")
                output.Rows([.. value.AsArray()], ("ARGUMENTS", ArgumentsOf), ("RESULT", static variant => variant!["returnType"]));
            else
                Output.Line($"{name}:{(TextOf(value).Contains('\n') ? "\n" : " ")}{TextOf(value).TrimEnd()}");
        }
    }

    private static string ArgumentsOf(JsonNode? variant) =>
        string.Join(", ", variant!["arguments"]!.AsArray().Select(static argument => $"{argument!["name"]} {argument["type"]}"));

    private static string TypeOf(JsonNode schema) => (string)schema["type"]! switch
    {
        "DECIMAL" => $"DECIMAL({schema["parameters"]!["precision"]}, {schema["parameters"]!["scale"]})",
        "ARRAY" => $"ARRAY<{TypeOf(schema["memberSchema"]!)}>",
        "MAP" => $"MAP<STRING, {TypeOf(schema["memberSchema"]!)}>",
        "STRUCT" => $"STRUCT<{string.Join(", ", schema["fields"]!.AsArray().Select(static field => $"{field!["name"]} {TypeOf(field["schema"]!)}"))}>",
        var name => name,
    };
}

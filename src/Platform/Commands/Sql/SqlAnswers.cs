using System.Text.Json;
using System.Text.Json.Nodes;
using static Platform.Sql.Remote.EntityText;

namespace Platform.Commands.Sql;

/// <summary>Prints the answers to statements other than queries.</summary>
internal static class SqlAnswers
{
    public static JsonDocumentOptions JsonOptions => new() { MaxDepth = Json.MaxDepth };

    public static string TextOf(JsonNode? value) => Of(value);

    public static void Print(JsonObject entity, Output output)
    {
        var type = (string)entity["@type"]!;
        foreach (var warning in entity["warnings"]?.AsArray() ?? [])
            Output.Warning(TextOf(warning!["message"]));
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
        (HeadingOf(field), item => TextOf(item![field]).ReplaceLineEndings(" "));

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
}

using System.Text.Json.Nodes;
using Platform.Sql.Remote;

namespace Platform.Dashboard.Features.Sql;

/// <summary>The output of one statement in the editor: a message, rows, named texts, or several of these.</summary>
public sealed class StatementResult
{
    private const int MaxTitleLength = 200;

    /// <summary>The fields that can quote a record.</summary>
    private static readonly string[] ErrorFields = ["lastRecordError", "queryErrors", "failure", "trace"];

    private static readonly string[] OmittedFields = ["@type", "statementText", "warnings", "extended", "serverStatuses"];

    internal StatementResult(string statement)
    {
        var line = string.Join(' ', statement.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        Title = line.Length > MaxTitleLength ? string.Concat(line.EnumerateRunes().Take(MaxTitleLength)) + "…" : line;
    }

    internal string Title { get; }

    internal string? Message { get; set; }

    internal ResultRows? Rows { get; set; }

    /// <summary>Whether rows can still arrive.</summary>
    internal bool IsLive { get; set; }

    /// <summary>Null unless the query reads a topic up to an end.</summary>
    internal QueryProgress? Progress { get; set; }

    internal bool IsFromBeginning { get; set; }

    /// <summary>Why rows may be missing, such as records that could not be decoded.</summary>
    internal string? Warning { get; set; }

    /// <summary>The persistent query that the statement has created or explained.</summary>
    internal string? QueryId { get; private set; }

    internal List<(string Name, string Text)> Details { get; } = [];

    /// <summary>Takes an entity of the response. If <paramref name="whyErrorsHidden"/> is set, it replaces each error that can quote a record.</summary>
    internal void Show(JsonObject entity, string? whyErrorsHidden)
    {
        if (whyErrorsHidden is not null)
            HideErrors(entity, whyErrorsHidden);
        if (EntityText.Lists.TryGetValue(EntityText.Of(entity["@type"]), out var fields))
            Rows = TableOf(entity[fields[0]], fields[1..]);
        else if (entity["commandStatus"] is JsonObject status)
        {
            Message = EntityText.Of(status["message"]);
            QueryId = (string?)status["queryId"];
        }
        else if (entity["sourceDescriptions"] is { } sources)
            Rows = TableOf(sources, ["name", "topic", "keyFormat", "valueFormat", "partitions", "statement"]);
        else if (entity["queryDescriptions"] is { } queries)
            Rows = TableOf(queries, ["id", "state", "sources", "sinks", "metrics", "statementText"]);
        else if (entity["types"] is JsonObject types)
            Rows = ResultRows.Of(["NAME", "TYPE"], types.Select(static type => new JsonNode?[] { type.Key, EntityText.TypeOf(type.Value!) }));
        else
            ShowDetails((entity["sourceDescription"] ?? entity["queryDescription"] ?? entity).AsObject());
    }

    private static void HideErrors(JsonNode? node, string reason)
    {
        if (node is JsonArray items)
            items.ToList().ForEach(item => HideErrors(item, reason));
        if (node is not JsonObject fields)
            return;
        foreach (var (name, value) in fields.ToList())
        {
            if (ErrorFields.Contains(name) && !IsEmpty(value))
                fields[name] = reason;
            else
                HideErrors(value, reason);
        }
    }

    private static bool IsEmpty(JsonNode? value) => value is null or JsonArray { Count: 0 } or JsonObject { Count: 0 } || EntityText.Of(value).Length == 0;

    private static ResultRows TableOf(JsonNode? items, string[] fields) =>
        ResultRows.Of(fields.Select(EntityText.HeadingOf), (items as JsonArray ?? []).Select(item => Array.ConvertAll(fields, field => item?[field])));

    private void ShowDetails(JsonObject details)
    {
        if (details["consumerGroupId"] is not null)
            QueryId = (string?)details["id"];
        foreach (var (name, value) in details.Where(static field => !OmittedFields.Contains(field.Key) && !IsEmpty(field.Value)))
        {
            if (name == "fields")
                Rows = ResultRows.Of(["COLUMN", "TYPE"], value!.AsArray().Select(static field =>
                    new JsonNode?[] { field!["name"], $"{EntityText.TypeOf(field["schema"]!)} {field["type"]}" }));
            else if (name == "functions")
                Rows = ResultRows.Of(["ARGUMENTS", "RESULT"], value!.AsArray().Select(static variant =>
                    new JsonNode?[] { EntityText.ArgumentsOf(variant), variant!["returnType"] }));
            else if (name is "readQueries" or "writeQueries")
                Details.Add((EntityText.HeadingOf(name), string.Join(", ", value!.AsArray().Select(static query => query!["id"]))));
            else
                Details.Add((EntityText.HeadingOf(name), EntityText.Of(value).TrimEnd()));
        }
    }
}

using System.Text.Json.Nodes;

namespace Platform.Connect.Rest;

/// <summary>A signal for a change capture connector, in the form of Debezium's signal topic.</summary>
internal sealed record SignalRequest(string Type, JsonObject? Data = null)
{
    private const string AllTables = ".*";

    /// <summary>Starts an incremental snapshot. Without tables, it reads all captured ones.</summary>
    public static SignalRequest Snapshot(string[] tables, string? filter = null, string? surrogateKey = null)
    {
        var data = DataOf(tables);
        data["surrogate-key"] = surrogateKey;
        var condition = new JsonObject { ["data-collection"] = AllTables, ["filter"] = filter };
        data["additional-conditions"] = new JsonArray(condition);
        return new SignalRequest("execute-snapshot", data);
    }

    public static SignalRequest StopSnapshot(string[] tables) => new("stop-snapshot", DataOf(tables));

    private static JsonObject DataOf(string[] tables) => new()
    {
        ["data-collections"] = new JsonArray([.. tables.DefaultIfEmpty(AllTables).Select(table => (JsonNode)table)]),
    };
}

using System.Text.Json.Nodes;
using Platform.Client.Producing;

namespace Platform.Sql.Tests.Server;

/// <summary>Tests of queries that read the results of other queries. Each source has the columns k, v and n.</summary>
public abstract class QueryChainTest(DevFixture dev) : ClientQueryTest(dev)
{
    /// <summary>A midnight, so that windows begin with the first record.</summary>
    private readonly long _startMs =
        new DateTimeOffset(DateTime.UtcNow.Date.AddDays(-1)).ToUnixTimeMilliseconds();

    protected async Task CreateAsync(string kind, string name, int partitions, string properties = "") =>
        await Api.RunAsync($"""
            CREATE {kind} {name} (k STRING {(kind == "TABLE" ? "PRIMARY" : "")} KEY, v STRING, n INT)
              WITH (KAFKA_TOPIC='{name}', VALUE_FORMAT='JSON', PARTITIONS={partitions}{properties});
            """);

    /// <summary>Returns the id of the query.</summary>
    protected async Task<string> StartAsync(string statement) =>
        (string)(await Api.RunAsync(statement)).AsArray()[^1]!["commandStatus"]!["queryId"]!;

    protected ProducerRecord Row(string topic, string key, long timeMs, string v = "", int n = 0) =>
        RecordOf(topic, $"{{'v':'{v}','n':{n}}}", key) with { Timestamp = _startMs + timeMs };

    protected Task AwaitRowsAsync(string expected, string query) =>
        Eventually.EqualAsync(expected, async () => (await AskAsync(query)).Text);

    /// <summary>Waits until a query has processed a number of records since its start.</summary>
    protected Task AwaitProcessedAsync(string query, long records) =>
        Eventually.EqualAsync(records, async () => (long?)(await ExplainAsync(query))["metrics"]?["processedRecords"]);

    /// <summary>Waits until a query has fetched records that it does not process.</summary>
    protected Task AwaitLagAsync(string query, long records) =>
        Eventually.EqualAsync(records, async () => (long?)(await ExplainAsync(query))["metrics"]?["lag"]);

    protected async Task<JsonNode> ExplainAsync(string query) =>
        (await Api.RunAsync($"EXPLAIN {query};"))[0]!["queryDescription"]!;
}

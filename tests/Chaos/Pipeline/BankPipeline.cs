using System.Net.Http.Json;
using System.Text.Json.Nodes;

namespace Platform.Chaos.Pipeline;

/// <summary>The connector or query that reports a failure, and its message.</summary>
internal sealed record Failure(string Component, string Message);

/// <summary>
/// Change capture, two exactly-once aggregates and a JDBC sink, as an operator controls them over HTTP. The ledger is
/// a stream, so its totals expose each lost or repeated record. The accounts are a table.
/// </summary>
internal sealed class BankPipeline(PipelineServers servers, Bank bank) : IDisposable
{
    public const string Source = "capture";
    public const string Sink = "totals";
    public const string AllTables = "public.accounts,public.entries";

    private readonly HttpClient _http = new();

    public async Task CreateAsync()
    {
        await SqlAsync("""
            SET 'auto.offset.reset' = 'earliest';
            SET 'processing.guarantee' = 'exactly_once_v2';
            SET 'commit.interval.ms' = '200';
            CREATE STREAM entries (account INT, amount BIGINT)
              WITH (KAFKA_TOPIC='bank.public.entries', FORMAT='JSON', PARTITIONS=3);
            CREATE TABLE accounts (id INT PRIMARY KEY, branch INT, balance BIGINT)
              WITH (KAFKA_TOPIC='bank.public.accounts', FORMAT='JSON', PARTITIONS=3);
            CREATE TABLE account_totals WITH (KAFKA_TOPIC='account_totals')
              AS SELECT account, SUM(amount) AS total, COUNT(*) AS n FROM entries GROUP BY account;
            CREATE TABLE branch_totals WITH (KAFKA_TOPIC='branch_totals')
              AS SELECT branch, SUM(balance) AS total, COUNT(*) AS n FROM accounts GROUP BY branch;
            """);
        await ConfigureSourceAsync(AllTables);
        await ConfigureSinkAsync();
    }

    public Task ConfigureSnapshotModeAsync(string mode) =>
        ConnectAsync(HttpMethod.Patch, $"{Source}/config", new JsonObject { ["snapshot.mode"] = mode });

    public Task ConfigureSourceAsync(string tables) => ConnectAsync(HttpMethod.Put, $"{Source}/config", new JsonObject
    {
        ["connector.class"] = "io.debezium.connector.postgresql.PostgresConnector",
        ["database.hostname"] = "127.0.0.1",
        ["database.port"] = $"{bank.Server.Port}",
        ["database.dbname"] = Bank.Database,
        ["database.user"] = Bank.User,
        ["database.password"] = bank.Password,
        ["topic.prefix"] = "bank",
        ["table.include.list"] = tables,
        ["exactly.once.support"] = "required",
        ["errors.tolerance"] = "all",
        ["transforms"] = "row,key",
        ["transforms.row.type"] = "io.debezium.transforms.ExtractNewRecordState",
        ["transforms.key.type"] = "org.apache.kafka.connect.transforms.ExtractField$Key",
        ["transforms.key.field"] = "id",
    });

    public Task ConfigureSinkAsync() => ConnectAsync(HttpMethod.Put, $"{Sink}/config", new JsonObject
    {
        ["connector.class"] = "io.confluent.connect.jdbc.JdbcSinkConnector",
        ["connection.url"] = bank.Server.JdbcUrl(Bank.Database),
        ["connection.user"] = Bank.User,
        ["connection.password"] = bank.Password,
        ["topics"] = "account_totals,branch_totals",
        ["insert.mode"] = "upsert",
        ["pk.mode"] = "record_key",
        ["pk.fields"] = "id",
        ["delete.enabled"] = "true",
        ["errors.tolerance"] = "all",
    });

    public Task<JsonNode> SqlAsync(string statements) =>
        SendAsync(HttpMethod.Post, Role.Sql, "ksql", new JsonObject { ["ksql"] = statements });

    public Task<JsonNode> ConnectAsync(HttpMethod method, string path, JsonNode? body = null) =>
        SendAsync(method, Role.Connect, $"connectors/{path}", body);

    public async Task<string[]> QueryGroupsAsync() =>
        [.. (await QueriesAsync()).Select(query => (string)query!["consumerGroupId"]!)];

    public async Task<List<Failure>> QueryFailuresAsync()
    {
        var failures = new List<Failure>();
        foreach (var query in (await QueriesAsync()).Where(query => (string?)query!["state"] == "ERROR"))
            failures.Add(new((string)query!["id"]!, (string)query["queryErrors"]![0]!["errorMessage"]!));
        return failures;
    }

    public async Task<List<Failure>> FailuresAsync()
    {
        var failures = await QueryFailuresAsync();
        foreach (var name in (string[])[Source, Sink])
        {
            var status = await ConnectAsync(HttpMethod.Get, $"{name}/status");
            var parts = status["tasks"]!.AsArray().Append(status["connector"]);
            if (parts.FirstOrDefault(part => (string?)part!["state"] == "FAILED") is { } failed)
                failures.Add(new(name, ((string)failed["trace"]!).Split('\n')[0]));
        }
        return failures;
    }

    public void Dispose() => _http.Dispose();

    private async Task<JsonArray> QueriesAsync() =>
        (await SqlAsync("SHOW QUERIES EXTENDED;"))[0]!["queryDescriptions"]!.AsArray();

    private async Task<JsonNode> SendAsync(HttpMethod method, Role role, string path, JsonNode? body)
    {
        var text = "";
        await Eventually.SucceedAsync(async () =>
        {
            using var request = new HttpRequestMessage(method, $"http://{servers.AddressOf(role)}/{path}");
            request.Content = body is null ? null : JsonContent.Create(body);
            using var response = await _http.SendAsync(request);
            text = await response.Content.ReadAsStringAsync();
            // A server is unavailable while it or its broker starts.
            if ((int)response.StatusCode >= 500)
                throw new HttpRequestException(text);
            Assert.True(response.IsSuccessStatusCode, $"{method} {path}: {text}");
        }, error => error is HttpRequestException);
        return text.Length == 0 ? new JsonObject() : JsonNode.Parse(text)!;
    }
}

using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;

namespace Platform.Sql.Tests.Server;

/// <summary>A client of the HTTP API. Its queries start at the earliest offset, and send every update at once.</summary>
internal sealed class SqlApi(string url, string? login = null) : IDisposable
{
    public HttpClient Http { get; } = new()
    {
        BaseAddress = new Uri(url),
        DefaultRequestHeaders = { Authorization = login is null ? null : new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(login))) },
    };

    public Dictionary<string, string> Properties { get; } = new()
    {
        ["auto.offset.reset"] = "earliest",
        ["commit.interval.ms"] = "50",
        ["statestore.cache.max.bytes"] = "0",
    };

    /// <summary>The statement that creates a stream with a topic of the same name.</summary>
    public static string Stream(string name) => $"CREATE STREAM {name} (k STRING KEY, n INT) WITH (KAFKA_TOPIC='{name}', VALUE_FORMAT='JSON', PARTITIONS=2);";

    public async Task<(int Status, JsonNode Body)> PostAsync(string path, string sql)
    {
        object request = path == "/query-stream" ? new { Sql = sql, Properties } : new { Ksql = sql, StreamsProperties = Properties };
        using var response = await Http.PostAsJsonAsync(path, request);
        return ((int)response.StatusCode, JsonNode.Parse(await response.Content.ReadAsStringAsync())!);
    }

    public async Task<JsonNode> RunAsync(string statements, string path = "/ksql")
    {
        var (status, body) = await PostAsync(path, statements);
        Assert.True(status == 200, $"{statements}: {body}");
        return body;
    }

    public async Task<(int Code, string Message)> ErrorOfAsync(string statements, string path = "/ksql")
    {
        var (status, body) = await PostAsync(path, statements);
        Assert.True(status >= 400, $"{statements}: {body}");
        return ((int)body["error_code"]!, (string)body["message"]!);
    }

    /// <summary>The rows of a query as JSON arrays, sorted and joined.</summary>
    public async Task<string> RowsAsync(string query) => string.Concat((await RunAsync(query, "/query")).AsArray()
        .Select(static line => line!["row"]?["columns"]?.ToJsonString() ?? line["errorMessage"]?.ToJsonString()).Order(StringComparer.Ordinal));

    /// <summary>Returns when the header of a push query has arrived.</summary>
    public async Task<(string Id, StreamReader Rows)> SubscribeAsync(string query)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/query-stream") { Content = JsonContent.Create(new { Sql = query, Properties }) };
        var rows = new StreamReader(await (await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead)).Content.ReadAsStreamAsync());
        return ((string)JsonNode.Parse((await rows.ReadLineAsync())!)!["queryId"]!, rows);
    }

    public async Task<string> InsertAsync(string target, IEnumerable<string> rows)
    {
        using var response = await Http.PostAsync("/inserts-stream", new StringContent($$"""{"target":"{{target}}"}{{"\n"}}{{string.Join('\n', rows)}}"""));
        return await response.Content.ReadAsStringAsync();
    }

    public void Dispose() => Http.Dispose();
}

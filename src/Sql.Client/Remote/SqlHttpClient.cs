using System.Net.Http.Json;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Platform.Client.Network;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Remote;

/// <summary>A SQL server has rejected a request, or cannot be reached. The position is that of a mistake in the statement, if it is known.</summary>
internal sealed class SqlRequestException(string message, TextPosition position = default, Exception? inner = null) : IOException(message, inner)
{
    public TextPosition Position => position;
}

/// <summary>The properties and variables that a client sends with each statement, because the server keeps no session.</summary>
internal sealed class ClientSession
{
    public Dictionary<string, string> Properties { get; init; } = [];

    public Dictionary<string, string> Variables { get; init; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Applies a SET, UNSET, DEFINE or UNDEFINE, and ignores other statements.</summary>
    public void Apply(Statement statement)
    {
        if (statement is SetProperty set)
            Put(Properties, set.Name, set.Value);
        else if (statement is DefineVariable define)
            Put(Variables, define.Name, define.Value);
    }

    private static void Put(Dictionary<string, string> values, string name, string? value)
    {
        values.Remove(name);
        if (value is not null)
            values[name] = value;
    }
}

/// <summary>A client of ksqlDB's HTTP API, for the CLI and the dashboard. Requests have no timeout, because a push query has no end.</summary>
internal sealed class SqlHttpClient(ServiceConnection server)
{
    /// <summary>The prefix of the client properties, such as <c>sql.url</c>.</summary>
    public const string Prefix = "sql.";
    public const string DefaultUrl = "http://localhost:8088";
    public const string IfStartedParameter = "if_started";

    public static readonly HttpService Service = new(
        "the SQL server", Prefix, DefaultUrl, (message, cause) => new SqlRequestException(message, inner: cause))
    {
        Timeout = Timeout.InfiniteTimeSpan,
        MaxResponseBytes = null,
    };

    public string Url => server.Url;

    /// <summary>Runs statements other than SELECT and PRINT, and returns their entities.</summary>
    public Task<JsonArray> ExecuteAsync(string text, ClientSession session, CancellationToken cancellation) =>
        ExecuteAsync("ksql", text, session, cancellation);

    /// <summary>For monitoring: a server whose engine has not been used returns no entities, and stays idle.</summary>
    public Task<JsonArray> ExecuteIfStartedAsync(string text, CancellationToken cancellation) =>
        ExecuteAsync($"ksql?{IfStartedParameter}=true", text, new ClientSession(), cancellation);

    /// <summary>Runs a SELECT or PRINT. A SELECT has a line with the columns and a line for each row or warning, without tombstones.</summary>
    public async Task ReadLinesAsync(string text, ClientSession session, Action<string> take, CancellationToken cancellation)
    {
        using var response = await SendAsync(
            "query-stream?warnings=true&progress=true",
            new { Sql = text, session.Properties, SessionVariables = session.Variables },
            cancellation);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancellation));
        while (await lines.ReadLineAsync(cancellation) is { } line)
            take(line);
    }

    /// <summary>Runs a SELECT. Each item has a header, a row, which may be a tombstone, or a finalMessage.</summary>
    public async IAsyncEnumerable<JsonObject> QueryAsync(string text, ClientSession session, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var response = await SendAsync("query?warnings=true&progress=true", text, session, cancellation);
        var body = await response.Content.ReadAsStreamAsync(cancellation);
        await foreach (var item in JsonSerializer.DeserializeAsyncEnumerable<JsonObject>(body, EntityText.Json, cancellation))
            yield return item?["errorMessage"] is JsonObject error ? throw ErrorOf(error) : item ?? [];
    }

    private static SqlRequestException ErrorOf(JsonObject error) =>
        new(EntityText.Of(error["message"]), new TextPosition((int?)error["line"] ?? 0, (int?)error["column"] ?? 0));

    private static async Task<JsonNode?> ReadJsonAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        try
        {
            return await JsonSerializer.DeserializeAsync<JsonNode>(await response.Content.ReadAsStreamAsync(cancellation), EntityText.Json, cancellation);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private async Task<JsonArray> ExecuteAsync(
        string path, string text, ClientSession session, CancellationToken cancellation)
    {
        using var response = await SendAsync(path, text, session, cancellation);
        return await ReadJsonAsync(response, cancellation) as JsonArray ?? throw NotASqlServer(response);
    }

    private SqlRequestException NotASqlServer(HttpResponseMessage response) =>
        new($"{Url} responded with HTTP {(int)response.StatusCode}; is it a SQL server?");

    private Task<HttpResponseMessage> SendAsync(string path, string text, ClientSession session, CancellationToken cancellation) =>
        SendAsync(path, new { Ksql = text, StreamsProperties = session.Properties, SessionVariables = session.Variables }, cancellation);

    private async Task<HttpResponseMessage> SendAsync(string path, object body, CancellationToken cancellation)
    {
        var response = await server.SendAsync(HttpMethod.Post, path, JsonContent.Create(body), cancellation);
        if (response.IsSuccessStatusCode)
            return response;
        using (response)
        {
            var error = await ReadJsonAsync(response, cancellation) as JsonObject;
            throw error?["message"] is null ? NotASqlServer(response) : ErrorOf(error);
        }
    }
}

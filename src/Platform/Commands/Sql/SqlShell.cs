using System.Net.Http.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Platform.Connect.Rest;
using Platform.Sql.Parsing;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Commands.Sql;

/// <summary>Sends statements to a SQL server one at a time, and keeps the properties and variables of the session.</summary>
internal sealed partial class SqlShell
{
    private readonly ServiceConnection _server;
    private readonly Output _output;
    private readonly Dictionary<string, string> _properties = [];
    private readonly Dictionary<string, string> _variables = new(StringComparer.OrdinalIgnoreCase);

    public SqlShell(ServiceConnection server, Output output, IEnumerable<KeyValuePair<string, string>> variables)
    {
        _server = server;
        _output = output;
        // A push query has no end.
        server.Http.Timeout = Timeout.InfiniteTimeSpan;
        foreach (var (name, value) in variables)
            _variables[name] = value;
    }

    /// <exception cref="IOException">A statement has failed. The statements after it have not run.</exception>
    public async Task RunAsync(string script, CancellationToken cancellation)
    {
        try
        {
            foreach (var part in Script.Split(script))
                await RunAsync(part, cancellation);
        }
        catch (SqlException error)
        {
            throw new IOException(error.Message, error);
        }
        catch (Exception error) when (error is HttpIOException or HttpRequestException)
        {
            throw new IOException($"the connection to the SQL server at {_server.Url} was lost during the statement: {error.Message}", error);
        }
    }

    /// <summary>The names of the streams and tables, and of their columns.</summary>
    public async Task<IEnumerable<string>> ListNamesAsync(CancellationToken cancellation) =>
        from entity in await ExecuteAsync("DESCRIBE STREAMS; DESCRIBE TABLES;", cancellation)
        from source in entity!["sourceDescriptions"]!.AsArray()
        from item in source!["fields"]!.AsArray().Prepend(source)
        select (string)item!["name"]!;

    [GeneratedRegex(@"\A(?:\s+|--[^\n]*|/\*.*?\*/)*(?<word>\w*)", RegexOptions.Singleline | RegexOptions.NonBacktracking)]
    private static partial Regex FirstWord();

    private async Task RunAsync(ScriptPart part, CancellationToken cancellation)
    {
        // The padding makes the server's line and column numbers refer to the whole script.
        var text = new string('\n', part.Position.Line - 1) + new string(' ', part.Position.Column - 1) + part.Text;
        switch (FirstWord().Match(part.Text).Groups["word"].Value.ToUpperInvariant())
        {
            case "SELECT":
                await SelectAsync(text, cancellation);
                return;
            case "PRINT":
                await PrintAsync(text, cancellation);
                return;
            case "SET" or "UNSET" or "DEFINE" or "UNDEFINE":
                // The server checks the statement, but keeps no session.
                await ExecuteAsync(text, cancellation);
                Remember(StatementParser.Parse(part, new Dictionary<string, SqlType>(), _variables));
                return;
        }
        foreach (var entity in await ExecuteAsync(text, cancellation))
            SqlAnswers.Print(entity!.AsObject(), _output);
    }

    private void Remember(Statement statement)
    {
        var (values, name, value) = statement switch
        {
            SetProperty set => (_properties, set.Name, set.Value),
            _ => (_variables, ((DefineVariable)statement).Name, ((DefineVariable)statement).Value),
        };
        values.Remove(name);
        if (value is not null)
            values[name] = value;
    }

    private async Task<JsonArray> ExecuteAsync(string text, CancellationToken cancellation)
    {
        using var response = await SendAsync("ksql", new { Ksql = text, StreamsProperties = _properties, SessionVariables = _variables }, cancellation);
        return JsonNode.Parse(await response.Content.ReadAsStringAsync(cancellation), documentOptions: SqlAnswers.JsonOptions)!.AsArray();
    }

    private async Task SelectAsync(string text, CancellationToken cancellation)
    {
        SqlRowPrinter? printer = null;
        await ReadLinesAsync(text, line =>
        {
            var item = JsonNode.Parse(line, documentOptions: SqlAnswers.JsonOptions)!;
            if (printer is null)
                printer = new SqlRowPrinter([.. item["columnNames"]!.AsArray().Select(static name => (string)name!)], _output);
            else if (item is JsonArray row)
                printer.Print(row);
            else
                throw new IOException((string?)item["message"]);
        }, cancellation);
    }

    private Task PrintAsync(string text, CancellationToken cancellation) => ReadLinesAsync(text, Output.Line, cancellation);

    private async Task ReadLinesAsync(string text, Action<string> take, CancellationToken cancellation)
    {
        using var response = await SendAsync("query-stream", new { Sql = text, Properties = _properties, SessionVariables = _variables }, cancellation);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancellation));
        while (await lines.ReadLineAsync(cancellation) is { } line)
            take(line);
    }

    private async Task<HttpResponseMessage> SendAsync(string path, object body, CancellationToken cancellation)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"{_server.Url}/{path}") { Content = JsonContent.Create(body) };
            var response = await _server.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
            // Another web server on this port may answer any request with a page.
            if (response.IsSuccessStatusCode && response.Content.Headers.ContentType?.MediaType != "text/html")
                return response;
            using (response)
            {
                var isExplained = response.Content.Headers.ContentType?.MediaType?.EndsWith("json", StringComparison.Ordinal) == true;
                var error = isExplained ? await response.Content.ReadFromJsonAsync<JsonObject>(cancellation) : null;
                throw new IOException((string?)error?["message"] ?? $"{_server.Url} responded with HTTP {(int)response.StatusCode}; is it a SQL server?");
            }
        }
        catch (HttpRequestException error)
        {
            throw new IOException($"the SQL server at {_server.Url} cannot be reached: {_server.CauseOf(error)}", error);
        }
    }
}

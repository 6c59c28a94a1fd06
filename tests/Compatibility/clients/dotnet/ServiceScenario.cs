using Microsoft.Kiota.Abstractions.Authentication;
using Microsoft.Kiota.Bundle;

namespace GeneratedClients;

/// <summary>Each generated client manages a connector, and runs SQL statements, inserts and queries.</summary>
internal static class ServiceScenario
{
    private const string SinkClass = "FileStreamSinkConnector";

    public static async Task RunAsync(string connectUrl, string sqlUrl)
    {
        await UseKiotaAsync(new(Adapter(connectUrl)), new(Adapter(sqlUrl)));
        await UseNSwagAsync(new(new HttpClient()) { BaseUrl = connectUrl }, new(new HttpClient()) { BaseUrl = sqlUrl });
        Console.WriteLine("Connect and SQL: kiota, nswag");
    }

    private static async Task UseKiotaAsync(KiotaConnect.ApiClient connect, KiotaSql.ApiClient sql)
    {
        var config = new Dictionary<string, object> { ["connector.class"] = SinkClass, ["topics"] = "none", ["file"] = "kiota.txt" };
        await connect.Connectors.PostAsync(new() { Name = "kiota", Config = new() { AdditionalData = config } });
        Require("kiota list", (await connect.Connectors.GetAsync())!.Contains("kiota"));
        Require("kiota expand", (await connect.ConnectorsExpand.GetAsync())!.AdditionalData.ContainsKey("kiota"));

        var created = await sql.Ksql.PostAsync(new() { Ksql = CreateStream("kiota") });
        Require("kiota statement", created!.Single().AdditionalData.ContainsKey("commandStatus"));
        var inserted = await sql.Inserts.PostAsync(new() { Target = "kiota", Rows = [new() { AdditionalData = { ["n"] = 4711 } }] });
        Require("kiota insert", inserted!.Single().Status == "ok");
        var lines = await sql.Query.PostAsync(new() { Ksql = "SELECT * FROM kiota;" });
        Require("kiota query", lines!.Any(line => line.AdditionalData.ContainsKey("row")));
        await RequireRowAsync("kiota stream", (await sql.QueryStream.PostAsync(new() { Sql = "SELECT * FROM kiota;" }))!);
    }

    private static async Task UseNSwagAsync(NSwagConnect.Client connect, NSwagSql.Client sql)
    {
        var config = new Dictionary<string, string> { ["connector.class"] = SinkClass, ["topics"] = "none", ["file"] = "nswag.txt" };
        await connect.CreateConnectorAsync(new() { Name = "nswag", Config = config });
        Require("nswag list", (await connect.ListConnectorsAsync()).Contains("nswag"));
        Require("nswag expand", (await connect.ListExpandedConnectorsAsync(["info", "status"]))["nswag"].Info.Config["file"] == "nswag.txt");

        var created = await sql.RunStatementsAsync(new() { Ksql = CreateStream("nswag") });
        Require("nswag statement", created.Single().AdditionalProperties.ContainsKey("commandStatus"));
        var inserted = await sql.InsertRowsAsync(new() { Target = "nswag", Rows = [new() { AdditionalProperties = { ["n"] = 4711 } }] });
        Require("nswag insert", inserted.Single().Status == "ok");
        var lines = await sql.QueryAsync(new() { Ksql = "SELECT * FROM nswag;" });
        Require("nswag query", lines.Any(line => line.AdditionalProperties.ContainsKey("row")));
        using var streamed = await sql.StreamQueryAsync(new() { Sql = "SELECT * FROM nswag;" });
        await RequireRowAsync("nswag stream", streamed.Stream);
    }

    private static DefaultRequestAdapter Adapter(string url) => new(new AnonymousAuthenticationProvider()) { BaseUrl = url };

    private static string CreateStream(string name) =>
        $"CREATE STREAM {name} (n INT) WITH (KAFKA_TOPIC='{name}-sql', VALUE_FORMAT='JSON', PARTITIONS=1);";

    private static async Task RequireRowAsync(string step, Stream result)
    {
        using var text = new StreamReader(result);
        Require(step, (await text.ReadToEndAsync()).Contains("[4711]"));
    }

    private static void Require(string step, bool holds)
    {
        if (!holds)
            throw new InvalidOperationException($"{step} returned something else");
    }
}

using System.Net.Http.Json;
using static Platform.Sql.Tests.Server.SqlApi;

namespace Platform.Sql.Tests.Server;

public sealed class HttpApiTests(DevFixture dev) : IClassFixture<DevFixture>, IDisposable
{
    private readonly SqlApi _api = new(dev.SqlUrl);

    public void Dispose() => _api.Dispose();

    [Fact, Requires(Need.Curl)]
    public async Task The_examples_of_the_guide_run()
    {
        await File.WriteAllTextAsync(dev.PathOf("first.sql"), Assert.Single(Manual.Blocks("sql.md", "sql")));

        var (exitCode, output) = await ClientScript.PlatformAsync("sql", dev.SqlUrl, "--file", dev.PathOf("first.sql"));

        Assert.True(exitCode == 0, output);
        Assert.Contains("USER_ID        TOTAL_SPEND\nann            10.5\n", output);
        var curl = Assert.Single(Manual.Blocks("sql.md", "bash")).Replace("http://127.0.0.1:8088", dev.SqlUrl);
        await Eventually.AssertAsync(async () => Assert.EndsWith("[\"ann\",10.5]\n", (await new TestCommand("bash", "-c", curl).RunAsync()).Output));
    }

    [Theory]
    [InlineData("/query", "proto1")]
    [InlineData("/query-stream", "proto2")]
    public async Task Rows_come_in_Protobuf_with_their_schema(string path, string stream)
    {
        await _api.RunAsync($"{Stream(stream)} INSERT INTO {stream} VALUES ('a', 300);");
        _api.Http.DefaultRequestHeaders.Accept.ParseAdd("application/vnd.ksql.v1+protobuf");

        var lines = await _api.RunAsync($"SELECT k, n, ARRAY['x'] AS tags FROM {stream} EMIT CHANGES LIMIT 1;", path);
        var nested = await _api.ErrorOfAsync($"SELECT ARRAY[ARRAY[n]] AS grid FROM {stream} EMIT CHANGES;", path);

        Assert.Matches(@"^syntax = ""proto3"";\s+message ConnectDefault1 {\s+string K = 1;\s+int32 N = 2;\s+repeated string TAGS = 3;\s+}",
            (string?)lines[0]!["header"]!["protoSchema"]);
        Assert.Equal("0A016110AC021A0178", Convert.ToHexString(Convert.FromBase64String((string)lines[1]!["row"]!["protobufBytes"]!)));
        Assert.Equal("Limit Reached", (string?)lines[2]!["finalMessage"]);
        Assert.Contains("cannot hold these columns", nested.Message);
    }

    [Fact]
    public async Task An_error_in_a_file_has_its_line_and_column()
    {
        await File.WriteAllTextAsync(dev.PathOf("bad.sql"), "\ufeffSHOW TYPES;\r\n-- next\r\n  DESCRIBE missing;\r\n");

        var (exitCode, output) = await ClientScript.PlatformAsync("sql", dev.SqlUrl, "--file", dev.PathOf("bad.sql"));

        Assert.Equal(1, exitCode);
        Assert.Contains("error: line 3:3: No stream or table is named `MISSING`.", output);
    }

    [Fact]
    public async Task A_script_with_a_mistake_in_its_last_statement_changes_nothing()
    {
        var (code, message) = await _api.ErrorOfAsync($"{Stream("halfway")}\nCREATE STREAM never AS SELECT wrong FROM halfway;");

        Assert.Equal(40001, code);
        Assert.StartsWith("line 2:31:", message);
        Assert.DoesNotContain("halfway", (await _api.RunAsync("SHOW STREAMS; SHOW TOPICS;")).ToJsonString());
    }

    [Fact]
    public async Task A_query_from_the_latest_offset_gets_exactly_the_records_after_its_statement()
    {
        await _api.RunAsync($"{Stream("latest")} INSERT INTO latest VALUES ('before', 1);");
        _api.Properties["auto.offset.reset"] = "latest";

        await _api.RunAsync("CREATE STREAM copied WITH (FORMAT='AVRO') AS SELECT * FROM latest; INSERT INTO latest VALUES ('after', 2);");

        await Eventually.EqualAsync("""["after",2]""", () => _api.RowsAsync("SELECT * FROM copied;"));
    }

    [Fact]
    public async Task A_push_query_gets_new_rows_until_it_is_closed()
    {
        await _api.RunAsync(Stream("live"));
        var (id, rows) = await _api.SubscribeAsync("SELECT k, SUM(n) FROM live GROUP BY k EMIT CHANGES;");

        await _api.InsertAsync("live", ["""{"k":"a","n":1}""", """{"k":"a","n":2}"""]);

        Assert.Equal("""["a",1]""", await rows.ReadLineAsync());
        Assert.Equal("""["a",3]""", await rows.ReadLineAsync());
        (await _api.Http.PostAsJsonAsync("/close-query", new { QueryId = id })).EnsureSuccessStatusCode();
        Assert.Null(await rows.ReadLineAsync());
    }

    [Fact]
    public async Task Rows_before_an_invalid_one_are_acknowledged_and_the_error_has_its_number()
    {
        await _api.RunAsync(Stream("partly"));

        var lines = (await _api.InsertAsync("partly", ["""{"k":"a","n":1}""", """{"k":"b","n":"x"}""", """{"k":"c","n":3}"""])).TrimEnd().Split('\n');

        Assert.Equal(2, lines.Length);
        Assert.Equal("""{"status":"ok","seq":0}""", lines[0]);
        Assert.EndsWith("\"status\":\"error\",\"seq\":1}", lines[1]);
        Assert.Equal("""["a",1]""", await _api.RowsAsync("SELECT * FROM partly;"));
    }

    [Fact]
    public async Task An_undecodable_record_is_skipped_counted_and_logged()
    {
        var created = await _api.RunAsync($"""
            {Stream("mixed")} CREATE STREAM raw (k STRING KEY, v STRING) WITH (KAFKA_TOPIC='mixed', VALUE_FORMAT='KAFKA');
            INSERT INTO raw VALUES ('a', 'not JSON'); INSERT INTO mixed VALUES ('a', 1); CREATE STREAM clean AS SELECT * FROM mixed;
            """);

        await Eventually.EqualAsync("""["a",1]""", () => _api.RowsAsync("SELECT * FROM clean;"));
        var query = (await _api.RunAsync($"EXPLAIN {created[2]!["commandStatus"]!["queryId"]};"))[0]!["queryDescription"]!;
        Assert.Equal(1, (int)query["metrics"]!["skippedRecords"]!);
        Assert.StartsWith("Skipped offset 0 of mixed-", (string)query["lastRecordError"]!);
        await _api.RunAsync("""
            ASSERT TOPIC default_ksql_processing_log TIMEOUT 2 MINUTES;
            CREATE STREAM log (message STRUCT<deserializationError STRUCT<topic STRING>>) WITH (KAFKA_TOPIC='default_ksql_processing_log', VALUE_FORMAT='JSON');
            """);
        Assert.Equal("""["mixed"]""", await _api.RowsAsync("SELECT message->deserializationError->topic FROM log EMIT CHANGES LIMIT 1;"));
    }

    [Fact]
    public async Task Dropping_a_table_deletes_the_internal_topics_of_its_query()
    {
        await _api.RunAsync($"{Stream("grouped")} CREATE TABLE dropped AS SELECT n, COUNT(*) FROM grouped GROUP BY n; INSERT INTO grouped VALUES ('a', 7);");
        await Eventually.EqualAsync("[7,1]", () => _api.RowsAsync("SELECT * FROM dropped WHERE n = 7;"));

        await _api.RunAsync("DROP TABLE dropped DELETE TOPIC;");

        await Eventually.AssertAsync(async () => Assert.DoesNotContain("DROPPED", (await _api.RunAsync("SHOW ALL TOPICS;")).ToJsonString()));
    }

    [Fact]
    public async Task A_push_query_ends_with_an_error_when_its_topic_is_deleted()
    {
        await _api.RunAsync($"{Stream("doomed")} INSERT INTO doomed VALUES ('a', 1);");
        var (_, rows) = await _api.SubscribeAsync("SELECT * FROM doomed EMIT CHANGES;");
        Assert.Equal("""["a",1]""", await rows.ReadLineAsync());

        await _api.RunAsync("DROP STREAM doomed DELETE TOPIC;");

        Assert.Contains("The topic 'doomed' was deleted", await rows.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task A_connector_is_created_without_repeating_its_configs()
    {
        var created = await _api.RunAsync("""
            CREATE SOURCE CONNECTOR files WITH ('connector.class'='FileStreamSource', 'file'='secret.txt', 'topic'='lines'); SHOW CONNECTORS;
            DROP CONNECTOR files;
            """);

        Assert.DoesNotContain("secret.txt", created.ToJsonString());
        Assert.Equal("FILES", (string)created[1]!["connectors"]![0]!["name"]!);
    }

    [Fact]
    public async Task A_form_on_another_web_page_cannot_run_a_statement()
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/ksql") { Content = new StringContent("""{"ksql":"SHOW TYPES;"}""") };
        request.Headers.Add("Origin", "http://other.example");

        Assert.Equal(415, (int)(await _api.Http.SendAsync(request)).StatusCode);
    }

    [Fact, Requires(Need.Node)]
    public async Task The_npm_client_works_unchanged_over_cleartext_http2()
    {
        var script = Path.Combine(Repository.Root, "tests", "Compatibility", "clients", "ksqldb", "run.js");

        var (exitCode, output) = await new TestCommand("node", script, $"{new Uri(dev.SqlUrl).Port}").RunAsync();

        Assert.True(exitCode == 0, output);
    }
}

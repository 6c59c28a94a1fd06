using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using Platform.Sql.Tests.Server;

namespace Platform.Sql.Tests.Standard;

/// <summary>The border between ksqlDB's rules and PostgreSQL's, and the warnings at it.</summary>
[Trait("Suite", "Slow"), Collection(nameof(ClientQueryServer))]
public sealed class DialectTests(DevFixture dev) : ClientQueryTest(dev)
{
    private const string Logarithm = "SELECT MAX(LOG(n)) FROM two_rules;";

    [Theory]
    [InlineData("SELECT n FROM two_rules WHERE k NOT IN ('b');", "[1][30]")]
    [InlineData("SELECT n FROM two_rules WHERE k NOT IN ('b') EMIT CHANGES LIMIT 2;", "[1][30]")]
    [InlineData("SELECT n FROM two_rules WHERE k NOT IN ('b') ORDER BY n;", "[1]")]
    [InlineData("SELECT n FROM two_rules WHERE LOWER(k) NOT IN ('b');", "[1]")]
    [InlineData("SELECT n FROM 'two_rules' WHERE k NOT IN ('b');", "[1]")]
    [InlineData("SELECT n * 86400000 FROM two_rules WHERE n = 30;", "[-1702967296]")]
    [InlineData("SELECT n::int * 86400000 FROM two_rules WHERE n = 30;", "[2592000000]")]
    [InlineData("SELECT s.a, two_rules.s.a, \"n\" FROM two_rules LIMIT 1;", "[5,5,1]")]
    [InlineData(
        "SELECT TRY_CAST(k AS INT), CAST(2E0 AS STRING), 2E0::text FROM two_rules LIMIT 1;", "[null,'2.0','2']")]
    [InlineData("SELECT COUNT(*) FROM two_rules WHERE ROWTIME > now() - INTERVAL '30 days';", "[2]")]
    [InlineData(
        "SELECT COUNT(*) FROM two_rules WHERE ROWTIME::date <= current_date AND ROWTIME > '2020-01-01 10:00';", "[2]")]
    [InlineData("SELECT COUNT(*) FROM two_rules WHERE EXTRACT(year FROM ROWTIME + INTERVAL '1 day') < 2020;", "[0]")]
    [InlineData(
        "SELECT REDUCE(ARRAY[n, 2], 0, (a, b) => a + b), ARRAY[7][FLOOR(n)] FROM two_rules OFFSET 1;", "[32,null]")]
    [InlineData(
        "SELECT FROM_DAYS(ROUND(AVG(n * 1E0))), MAP(2 := 'x')[MIN(n) + 1] FROM two_rules;", "['1970-01-17','x']")]
    [InlineData("SELECT ANY_VALUE(n ORDER BY n DESC), ANY_VALUE(k ORDER BY n DESC) FROM two_rules;", "[30,'a']")]
    [InlineData("SELECT n offset, k filter, 1 for FROM two_rules rows LIMIT 1;", "[1,'a',1]")]
    public async Task Only_a_query_that_ksqlDB_rejects_has_the_standard_rules(string query, string expected)
    {
        await CreateStreamAsync();

        await AssertRowsAsync(expected, query);
    }

    [Theory]
    [InlineData("SELECT n::text FROM two_rules EMIT CHANGES;", ":: is supported only in a SELECT without EMIT")]
    [InlineData("CREATE STREAM never AS SELECT * FROM two_rules WHERE k ILIKE 'a';", "ILIKE is supported only in")]
    [InlineData("INSERT INTO two_rules (n) VALUES (TRY_CAST('1' AS INT));", "TRY_CAST is supported only in")]
    [InlineData(
        "CREATE STREAM never AS SELECT LOWER(k) FROM two_rules;", "Only a SELECT without EMIT has the function")]
    [InlineData("SELECT * FROM (SELECT * FROM two_rules a JOIN b ON a.k = b.k);", "Joins are not supported")]
    [InlineData("SELECT * FROM two_rules JOIN b USING (k);", "Joins are supported only in")]
    [InlineData("SELECT (SELECT MAX(n) FROM two_rules t WHERE t.k = two_rules.k) FROM two_rules;", "Correlated")]
    [InlineData("SELECT * FROM two_rules, b;", "Joins are supported only in")]
    [InlineData("SELECT n FROM two_rules ORDER BY ROW_NUMBER() OVER w;", "Window functions (OVER) are not supported")]
    public async Task Syntax_of_the_other_dialect_is_explained(string statement, string reason)
    {
        await CreateStreamAsync();

        var path = statement.StartsWith("SELECT", StringComparison.Ordinal) ? "/query" : "/ksql";
        Assert.Contains(reason, (await Api.ErrorOfAsync(statement, path)).Message);
    }

    [Theory]
    [InlineData("LOG(1)", "[0.0]", "Use LN or LOG10")]
    [InlineData("SUBSTRING('abc', -1)", "['c']", "counts from the end")]
    [InlineData("REGEXP_REPLACE('aa', 'a', 'b')", "['bb']", "replaces all matches")]
    [InlineData("TRIM(CHR(9) || 'a')", "['a']", "Use BTRIM")]
    [InlineData("ARRAY[1, 2][-1]", "[2]", "negative subscript")]
    [InlineData("GENERATE_SERIES(1, 2)", "[[1,2]]", "returns an array")]
    [InlineData("ROUND(2.5E0)", "[2.0]", "even neighbor")]
    [InlineData(
        "SUBSTRING('abc', 2), REGEXP_REPLACE('ab', 'a', 'b'), TRIM(' a'), ROUND(2.6E0)", "['bc','bb','a',3.0]", "")]
    public async Task A_spelling_with_two_meanings_warns_if_they_differ(string items, string expected, string warning)
    {
        await CreateStreamAsync();

        var answer = await AskAsync($"SELECT {items} FROM two_rules ORDER BY n LIMIT 1;");

        Assert.Equal(expected, answer.Text);
        Assert.Contains(warning, answer.Warnings);
        Assert.Equal(warning.Length == 0, answer.Warnings.Length == 0);
    }

    [Theory]
    [InlineData("/query", "application/vnd.ksql.v1+json")]
    [InlineData("/query", "application/vnd.ksql.v1+protobuf")]
    [InlineData("/query-stream", "application/vnd.ksqlapi.delimited.v1")]
    [InlineData("/query-stream", "application/json")]
    [InlineData("/query-stream", "application/vnd.ksql.v1+json")]
    [InlineData("/query-stream", "application/vnd.ksql.v1+protobuf")]
    public async Task Each_response_format_has_the_warnings_by_default(string path, string mediaType)
    {
        await CreateStreamAsync();
        var query = Logarithm.Replace("FROM", ", AVG(n), MAX(n) * INTERVAL '1 day' FROM", StringComparison.Ordinal);
        using var request = new HttpRequestMessage(HttpMethod.Post, path)
        {
            Content = path == "/query"
                ? JsonContent.Create(new { Ksql = query })
                : JsonContent.Create(new { Sql = query }),
        };
        request.Headers.Add("Accept", mediaType);

        using var response = await Api.Http.SendAsync(request);

        Assert.Contains("LOG(x) is the natural logarithm", await response.Content.ReadAsStringAsync());
    }

    // Many clients ignore unknown fields of the header, and fail at any later object.
    [Theory]
    [InlineData("noted_spelling", "2", false)]
    [InlineData("noted_omission", "'two'", true)]
    public async Task Only_a_result_that_omits_records_has_an_object_after_its_rows(string name, string n, bool omits)
    {
        await CreateTopicAsync(name, partitions: 1, "{'n':1}", $"{{'n':{n}}}");
        await Api.RunAsync($"CREATE STREAM {name} (n INT) WITH (KAFKA_TOPIC='{name}', FORMAT='JSON');");

        var query = new { Sql = $"SELECT MIN(LOG(n)) FROM {name};" };
        using var response = await Api.Http.PostAsJsonAsync("/query-stream", query);

        var lines = (await response.Content.ReadAsStringAsync()).TrimEnd().Split('\n');
        Assert.Contains("\"warnings\":[\"LOG(x) is the natural logarithm", lines[0]);
        Assert.StartsWith("[0", lines[1]);
        if (omits)
            Assert.Contains("\"message\":\"Query Completed. Skipped records: 1.", Assert.Single(lines[2..]));
        else
            Assert.Empty(lines[2..]);
    }

    [Theory]
    [InlineData("java_lines", "application/vnd.ksqlapi.delimited.v1")]
    [InlineData("java_items", "application/vnd.ksql.v1+json")]
    public async Task The_Java_client_gets_each_warning_in_an_item_that_it_logs(string name, string mediaType)
    {
        await CreateTopicAsync(name, partitions: 1, "{'n':1}", "{'n':'two'}");
        await Api.RunAsync($"CREATE STREAM {name} (n INT) WITH (KAFKA_TOPIC='{name}', FORMAT='JSON');");
        using var request = new HttpRequestMessage(HttpMethod.Post, "/query-stream");
        request.Content = JsonContent.Create(new { Sql = $"SELECT MIN(LOG(n)) FROM {name};" });
        request.Headers.Add("Accept", mediaType);
        request.Headers.Add("User-Agent", "ksqlDB Java Client v7.9.0");

        using var response = await Api.Http.SendAsync(request);

        var lines = (await response.Content.ReadAsStringAsync()).Split('\n');
        var warnings = lines.Where(static line => line.Contains("\"warning\"")).ToList();
        Assert.Contains("queryId", lines[0]);
        Assert.Contains(warnings, static line => line.Contains("LOG(x) is the natural logarithm"));
        Assert.Contains(warnings, static line => line.Contains("Skipped records: 1."));
        Assert.All(warnings, static line => Assert.Contains("\"consistencyToken\":\"\"", line));
    }

    [Fact]
    public async Task A_WebSocket_and_the_CLI_get_the_warnings()
    {
        await CreateStreamAsync();
        using var socket = new ClientWebSocket();
        var request = Uri.EscapeDataString(JsonSerializer.Serialize(new { ksql = Logarithm }));
        await socket.ConnectAsync(new Uri($"ws{Dev.SqlUrl[4..].TrimEnd('/')}/ws/query?request={request}"), default);

        var messages = "";
        var buffer = new byte[4_096];
        while (await socket.ReceiveAsync(buffer, default) is { MessageType: WebSocketMessageType.Text } received)
            messages += Encoding.UTF8.GetString(buffer, 0, received.Count);
        var (exitCode, output) = await ClientScript.PlatformAsync("sql", Dev.SqlUrl, "--json", "-e", Logarithm);

        Assert.Contains("""{"warning":"Query Completed. LOG(x)""", messages);
        Assert.Equal(0, exitCode);
        Assert.Contains("warning: LOG(x)", output);
    }

    private async Task CreateStreamAsync()
    {
        if ((await Api.PostAsync("/ksql", "DESCRIBE two_rules;")).Status == 200)
            return;
        await CreateTopicAsync("two_rules", 1, "{'k':'a','n':1,'s':{'a':5}}", "{'n':30}");
        await Api.RunAsync("CREATE STREAM two_rules (k STRING, n INT, s STRUCT<a INT>) "
            + "WITH (KAFKA_TOPIC='two_rules', FORMAT='JSON');");
    }
}

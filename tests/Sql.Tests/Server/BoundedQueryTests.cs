using Platform.Client.Producing;
using Platform.Protocol;

namespace Platform.Sql.Tests.Server;

[Trait("Suite", "Slow"), Collection(nameof(ClientQueryServer))]
public sealed class BoundedQueryTests(DevFixture dev) : ClientQueryTest(dev)
{
    [Fact]
    public async Task One_statement_finds_the_countries_with_the_most_orders_yesterday()
    {
        const string Topic = "shop.orders-in.2";
        // It is about noon in this zone, so the day does not change during the test.
        var now = DateTimeOffset.UtcNow;
        var zone = $"'{12 - now.Hour:+00;-00}:00'";
        (string Country, int DaysAgo)[] orders = [("fi", 3), ("fi", 2), ("no", 1), ("fi", 0), ("se", 1), ("se", 1)];
        await CreateTopicAsync(Topic, 1);
        await ProduceAsync(orders.Select(order => RecordOf(Topic, $"{{'country':'{order.Country}'}}") with
        {
            Timestamp = now.AddDays(-order.DaysAgo).ToUnixTimeMilliseconds(),
        }));

        var answer = await AskAsync($"""
            SELECT country, COUNT(*) AS n FROM {Topic} WHERE ROWTIME >= YESTERDAY({zone}) AND ROWTIME < TODAY({zone})
            GROUP BY country ORDER BY n DESC LIMIT 10;
            """);

        Assert.Equal("['se',2]['no',1]", answer.Text);
        Assert.Equal("""{"read":4,"total":4}""", answer.All("progress").Last().ToJsonString());
        Assert.DoesNotContain("progress", (await Api.RunAsync($"SELECT * FROM '{Topic}';", "/query")).ToJsonString());
    }

    [Fact]
    public async Task Aborted_and_open_transactions_are_not_counted()
    {
        await CreateTopicAsync("ledger", 1, "{'n':1}");
        await using var producer = new KafkaProducer(
            new ProducerOptions { BootstrapServers = Dev.BootstrapServers, TransactionalId = "ledger" });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(RecordOf("ledger", "{'n':10}"));
        await producer.AbortTransactionAsync();
        producer.BeginTransaction();
        await producer.SendAsync(RecordOf("ledger", "{'n':100}"));

        var answer = await AskAsync("SELECT SUM(n) FROM ledger;");
        Assert.Equal("[1]", answer.Text);
        Assert.Contains("a transaction was open", answer.Warnings);

        await producer.CommitTransactionAsync();
        await Eventually.EqualAsync("[101]", () => Api.RowsAsync("SELECT SUM(n) FROM ledger;"));
        await Api.RunAsync("CREATE STREAM ledger (n INT) WITH (KAFKA_TOPIC='ledger', VALUE_FORMAT='JSON');");
        await AssertRowsAsync("[1][100]", "SELECT n FROM ledger;");
    }

    [Fact]
    public async Task Undecodable_records_are_counted_and_a_failed_expression_fails_the_query()
    {
        await CreateTopicAsync("dirty", 1, "{'n':2}", "{'n':", "[1]", "{'n':0}", "{'n':1}");

        await AssertFailsWithoutRowsAsync("offset 3 of dirty-0: Division by zero", "SELECT SUM(10 / n) FROM dirty;");
        var answer = await AskAsync("SELECT SUM(10 / NULLIF(n, 0)), MAX(PARSE_DATE('x', 'y')) FROM dirty WHERE n < 3;");

        Assert.Equal("[15,null]", answer.Text);
        Assert.Contains("Skipped records: 2. Failed expressions: 3.", answer.Warnings);
        Assert.Contains("Skipped records: 2.", (string?)answer.All("finalMessage").Single());
        var (_, lines) = await Api.SubscribeAsync("SELECT SUM(n) FROM dirty;");
        Assert.StartsWith("[3]\n{\"warning\":\"Query Completed. Skipped records: 2.", await lines.ReadToEndAsync());

        Api.Properties["ksql.fail.on.deserialization.error"] = "true";
        await AssertFailsWithoutRowsAsync("offset 1 of dirty-0", "SELECT SUM(n) FROM dirty;");
    }

    [Theory]
    [InlineData("fraction", "1", "0.5", "SUM(v)", "[100.5]")]
    [InlineData("huge", "1", "10000000000000000000", "SUM(v)", "[10000000000000000100]")]
    [InlineData("only_null", "null", "7", "MAX(v)", "[7]")]
    [InlineData("exact", "9007199254740993", "0.5", "MAX(v), MIN(v)", "[9007199254740993,0.5]")]
    [InlineData("halved", "1", "0.5", "SUM(v / 2)", "[50.25]")]
    [InlineData("converted", "1", "9.5", "MAX(CAST(v AS DOUBLE))", "[9.5]")]
    [InlineData("cells", "'1'", "'0.5'", "SUM(v / 2) = 50.25", "[true]")]
    [InlineData("sparse", "''", "'7'", "COUNT(v), MAX(v)", "[1,'7']")]
    [InlineData("further", "{'a':1}", "{'b':2}", "MAX(v->>'b')", "['2']")]
    [InlineData("item", "[1]", "[1.5]", "MAX(v[1])", "[1.5]")]
    [InlineData("nested", "{'a':1}", "{'a':1,'b':2}", "COUNT(DISTINCT v)", "[2]")]
    public async Task A_value_that_the_sample_missed_widens_the_type(
        string topic, string usual, string rare, string total, string expected)
    {
        await CreateTopicAsync(topic, 1, Enumerable.Range(0, 101).Select(i => $"{{'v':{(i == 50 ? rare : usual)}}}"));

        Api.Properties["sql.query.sample.records"] = "20";
        await AssertRowsAsync(expected, $"SELECT {total} FROM {topic};");
        await AssertRowsAsync("[101]", $"SELECT COUNT(*) FROM {topic};");

        Api.Properties["sql.query.sample.records"] = "101";
        await AssertRowsAsync(expected, $"SELECT {total} FROM {topic};");
    }

    [Fact]
    public async Task Missed_fields_and_mixed_types_are_reported()
    {
        var usual = Enumerable.Repeat("{'v':1,'e':1,'E':2}", 30).ToList();
        await CreateTopicAsync("uneven", 1, [.. usual, "{'rare':1}", .. usual, "{'v':'2'}"]);
        Api.Properties["sql.query.sample.records"] = "20";

        Assert.Contains("sample", (await Api.ErrorOfAsync("SELECT SUM(rare) FROM uneven;", "/query")).Message);
        Assert.DoesNotContain("sample", (await Api.ErrorOfAsync("SELECT v FROM uneven ORDER BY 2;", "/query")).Message);
        Assert.Contains("`rare`", (await AskAsync("SELECT * FROM uneven;")).Warnings);
        Assert.Contains("compared as text", (await AskAsync("SELECT MAX(v) FROM uneven;")).Warnings);
        await AssertRowsAsync("[62,60,120]", "SELECT SUM(CAST(v AS INT)), SUM(`e`), SUM(`E`) FROM uneven;");
    }

    [Theory]
    [InlineData("AVRO")]
    [InlineData("PROTOBUF")]
    [InlineData("JSON_SR")]
    public async Task The_columns_of_a_topic_come_from_the_registry(string format)
    {
        await Api.RunAsync($"""
            CREATE STREAM {format} (k STRING KEY, price DECIMAL(3, 1), n INT)
              WITH (KAFKA_TOPIC='in-{format}', VALUE_FORMAT='{format}', PARTITIONS=2);
            INSERT INTO {format} VALUES ('a', 99.9, 2000000000); INSERT INTO {format} VALUES ('a', 0.2, 2000000000);
            """);

        await AssertRowsAsync(
            "['a',100.1,4000000000]", $"SELECT ROWKEY, SUM(price), SUM(n) FROM in-{format} GROUP BY ROWKEY;");
        await AssertRowsAsync("[2]", $"SELECT COUNT(*) FROM in-{format};");
    }

    [Fact]
    public async Task A_Protobuf_wrapper_is_a_plain_column_unless_it_is_declared_as_a_struct()
    {
        const string With = "WITH (KAFKA_TOPIC='nicks', VALUE_FORMAT='PROTOBUF', PARTITIONS=1";
        await Api.RunAsync($"""
            CREATE STREAM wrapped (nick STRING) {With}, VALUE_PROTOBUF_NULLABLE_REPRESENTATION='WRAPPER');
            CREATE STREAM declared (nick STRING) {With});
            CREATE STREAM inferred {With});
            CREATE STREAM structs (nick STRUCT<value STRING>) {With});
            INSERT INTO wrapped VALUES ('a'); INSERT INTO declared VALUES (NULL); INSERT INTO inferred VALUES ('');
            INSERT INTO structs VALUES (STRUCT(value := 'd'));
            """);

        string[] reads = ["nick FROM declared", "nick FROM inferred", "nick FROM nicks", "nick->value FROM structs"];
        foreach (var read in reads)
            await AssertRowsAsync("['a'][null]['']['d']", $"SELECT {read};");
    }

    [Fact]
    public async Task The_columns_of_a_topic_come_from_the_schemas_that_Connect_embeds()
    {
        static string Envelope(int scale, string payload) => $$$"""
            {'schema':{'type':'struct','fields':[
              {'field':'price','type':'bytes','name':'org.apache.kafka.connect.data.Decimal',
               'parameters':{'scale':'{{{scale}}}'}},
              {'field':'day','type':'int32','name':'org.apache.kafka.connect.data.Date'},
              {'field':'tags','type':'map','keys':{'type':'int32'},
               'values':{'type':'array','items':{'type':'string'}} }]},
             'payload':{{{payload}}} }
            """;
        await CreateTopicAsync("enveloped", 1,
            Envelope(scale: 1, "{'price':'DA==','day':1,'tags':[[7,['a']]]}"), "{'price':5}",
            Envelope(scale: 2, "{'price':'?'}"), Envelope(scale: 2, "{'price':0.5}"),
            Envelope(scale: 2, "{'price':'DA=='}"));

        var answer = await AskAsync("SELECT SUM(price), MAX(day), MAX(tags['7'][1]) FROM enveloped;");

        Assert.Equal("[1.82,'1970-01-02','a']", answer.Text);
        Assert.Contains("Skipped records: 2.", answer.Warnings);
    }

    [Fact]
    public async Task A_date_in_a_field_can_be_compared()
    {
        await CreateTopicAsync("dated", 1, "{'ordered':'2020-05-17T08:30:00Z'}", "{'ordered':'2999-05-17T08:30:00Z'}");

        await AssertRowsAsync("[1]", "SELECT COUNT(*) FROM dated WHERE CAST(ordered AS TIMESTAMP) < TODAY();");
    }

    [Fact]
    public async Task A_topic_of_text_has_one_column_and_hides_stored_credentials()
    {
        await CreateTopicAsync("lines", 1, "b", "{'properties':{'connector.class':'C','password':'s3cret'}}", "a");

        var answer = await AskAsync("SELECT ROWVAL, ROWOFFSET FROM lines ORDER BY 1;");

        Assert.Equal("['a',2]['b',0]", answer.Text);
        Assert.DoesNotContain("s3cret", answer.Items.ToJsonString());
    }

    [Fact]
    public async Task A_query_fails_at_its_memory_limit_but_a_top_ten_needs_little()
    {
        await CreateTopicAsync("many", 2, Enumerable.Range(0, 5_000).Select(n => $"{{'n':{n},'s':'{n}'}}"));
        await AssertRowsAsync("[5000]", "SELECT COUNT_DISTINCT(n) FROM many;");
        await AssertFailsWithoutRowsAsync("1000 distinct", "SELECT HISTOGRAM(s) FROM many;");
        await AssertRowsAsync("[45000000000000012497500]", "SELECT SUM(n + 9000000000000000000) FROM many;");
        Api.Properties["sql.query.memory.bytes"] = "50000";

        await AssertFailsWithoutRowsAsync("memory limit", "SELECT n, COUNT(*) FROM many GROUP BY n LIMIT 1;");
        await AssertFailsWithoutRowsAsync("memory limit", "SELECT n FROM many ORDER BY n;");
        await AssertFailsWithoutRowsAsync("memory limit", "SELECT COUNT(DISTINCT n) FROM many;");
        await AssertFailsWithoutRowsAsync("memory limit", "SELECT COLLECT_LIST(n) FROM many;");
        await AssertFailsWithoutRowsAsync("memory limit", "SELECT MEDIAN(n) FROM many;");
        await AssertFailsWithoutRowsAsync("memory limit", "SELECT COUNT(*) FROM (SELECT DISTINCT n FROM many);");
        await AssertFailsWithoutRowsAsync("memory limit", "SELECT TOPK(s, 5000) FROM many;");
        await AssertRowsAsync("[4999][4998]", "SELECT n FROM many ORDER BY n DESC LIMIT 2;");
    }

    [Fact]
    public async Task The_latest_value_is_found_across_partitions()
    {
        await CreateTopicAsync("turns", 2);
        await ProduceAsync(Enumerable.Range(1, 4).Select(n =>
            RecordOf("turns", $"{{'n':{n}}}") with { Partition = n % 2, Timestamp = n }));

        await AssertRowsAsync("[1,4]", "SELECT EARLIEST_BY_OFFSET(n), LATEST_BY_OFFSET(n) FROM turns;");
    }

    [Theory]
    [InlineData("purged", "were deleted before the query read them")]
    [InlineData("dropped", "was deleted while the query was reading it")]
    [InlineData("stopped", "was terminated before its result was complete")]
    [InlineData("extended", "[49,")]
    public async Task A_change_during_the_read_never_gives_a_partial_result(string topic, string lastLine)
    {
        var padding = new string('x', 200_000);
        await CreateTopicAsync(topic, 1, Enumerable.Range(0, 50).Select(n => $"{{'n':{n},'pad':'{padding}'}}"));
        // The rows exceed the buffers of the connection, so the query waits for the client.
        var (id, rows) = await Api.SubscribeAsync($"SELECT n, LPAD('', 1000000, 'x') FROM {topic};");

        await (topic switch
        {
            "purged" => Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(topic, 0)] = 49 }),
            "dropped" => Admin.DeleteTopicsAsync([topic]),
            "stopped" => Api.RunAsync($"TERMINATE {id};"),
            _ => ProduceAsync(RecordOf(topic, "{'n':50}")),
        });

        var last = "";
        while (await rows.ReadLineAsync() is { } line)
            last = line;
        Assert.Contains(lastLine, last);
        // The advised second run reads the records that the topic has now.
        if (topic == "purged")
            await AssertRowsAsync("[49]", "SELECT n FROM purged;");
    }

    [Theory]
    [InlineData("SELECT k, COUNT(*) FROM rules;", "no single value in a group")]
    [InlineData("SELECT k FROM rules ORDER BY 2;", "from 1 to 1")]
    [InlineData("SELECT k FROM rules ORDER BY ARRAY[n];", "have no order")]
    [InlineData("SELECT k FROM rules ORDER BY k EMIT CHANGES;", "cannot have ORDER BY")]
    [InlineData("SELECT COUNT(DISTINCT k) FROM rules EMIT CHANGES;", "use COUNT_DISTINCT")]
    [InlineData("SELECT * FROM 'rules' EMIT CHANGES;", "CREATE STREAM")]
    [InlineData("SELECT * FROM 'Rules';", "case-sensitive")]
    [InlineData("SELECT * FROM rulez;", "Did you mean `RULES`?")]
    public async Task A_mistake_is_explained(string query, string reason)
    {
        await Api.RunAsync(SqlApi.Stream("rules").Replace("STREAM", "STREAM IF NOT EXISTS", StringComparison.Ordinal));

        Assert.Contains(reason, (await Api.ErrorOfAsync(query, "/query")).Message);
    }

    [Fact]
    public async Task The_CLI_runs_a_script_in_its_session_but_not_recursively()
    {
        await CreateTopicAsync("scripted", 1, "{'first':1}", "{'first':2}");
        var run = $"RUN SCRIPT '{Dev.PathOf("sum.sql")}';";
        await File.WriteAllTextAsync(Dev.PathOf("sum.sql"), "SELECT SUM(first) AS desc FROM ${t}; " + run);

        var (exitCode, output) =
            await ClientScript.PlatformAsync("sql", Dev.SqlUrl, "--json", "-e", $"DEFINE t = 'scripted'; {run}");

        Assert.NotEqual(0, exitCode);
        Assert.Contains("""{"DESC":3}""", output);
        Assert.Contains("runs itself", output);
    }
}

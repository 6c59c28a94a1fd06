namespace Platform.Compatibility.Containers;

/// <summary>docker-compose.yml as shipped, used through its published ports.</summary>
[Requires(Need.Compose)]
public sealed class ComposeTests
{
    private const string File = "docker-compose.yml";
    private const string PublishedBrokers = "localhost:9092,localhost:9094,localhost:9096";

    [Fact]
    public async Task Docker_compose_finds_nothing_wrong() =>
        Assert.Equal(["api", "connect", "dashboard", "kafka-1", "kafka-2", "kafka-3", "sql"], await ComposeCluster.ServiceNamesAsync(File));

    [Fact, Requires(Need.Root)]
    [Trait("Suite", "Slow")]
    public async Task The_services_form_one_cluster_whose_dashboard_decodes_Avro_through_the_registry()
    {
        await using var cluster = await ComposeCluster.CreateAsync(File);
        await cluster.UpAsync();

        var brokers = await cluster.Host.ShellAsync("curl -fsS http://localhost:8082/v3/clusters/5L6g3nShT-eMCtK--X86sw/brokers");
        await cluster.Host.ShellAsync("platform topics create orders");
        await cluster.Host.ShellAsync(
            "curl -fsS http://localhost:8082/topics/orders -H 'Content-Type: application/vnd.kafka.avro.v2+json' -d @-", """
            {"value_schema": "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"quantity\",\"type\":\"int\"}]}",
             "records": [{"value": {"quantity": 4711}}]}
            """);
        var export = await cluster.Host.ShellAsync("curl -fsSL http://localhost:8080/topics/orders/export/ndjson");

        Assert.Equal([1, 2, 3], JsonDocument.Parse(brokers).RootElement.GetProperty("data").EnumerateArray()
            .Select(broker => broker.GetProperty("broker_id").GetInt32()).Order());
        Assert.Contains("\"quantity\":4711", export);
        Assert.Equal("[]", await cluster.Host.ShellAsync("curl -fsS http://localhost:8083/connectors"));
        var rows = await cluster.Host.ShellAsync("platform sql --json", """
            SET 'auto.offset.reset' = 'earliest'; SHOW CONNECTORS; CREATE STREAM orders WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='AVRO');
            CREATE TABLE counts AS SELECT quantity, COUNT(*) AS n FROM orders GROUP BY quantity; SELECT * FROM counts EMIT CHANGES LIMIT 1;
            """);
        Assert.EndsWith("{\"QUANTITY\":4711,\"N\":1}\n", rows);
        Assert.Matches(@"_platform_commands +\[3\]", await cluster.Host.ShellAsync("platform sql -e 'SHOW ALL TOPICS;'"));
        Assert.DoesNotContain("no effect", cluster.ProcessOf("connect").Log);
        Assert.DoesNotContain("warning:", cluster.ProcessOf("kafka-1").Log);
    }

    [Fact, Requires(Need.Root, Need.Kcat)]
    [Trait("Suite", "Slow")]
    public async Task A_killed_node_loses_no_acknowledged_record_and_appears_in_the_events()
    {
        await using var cluster = await ComposeCluster.CreateAsync(File);
        await cluster.UpAsync();
        var produce = $"kcat -P {ComposeCluster.KcatOverIPv4} -b {PublishedBrokers} -t survivor -p 0 -X enable.idempotence=true";

        await cluster.Host.ShellAsync($"seq 1 2000 | {produce}");
        await cluster.ProcessOf("kafka-2").KillAsync();
        await cluster.Host.ShellAsync($"seq 2001 4000 | {produce}");

        var consumed = await cluster.Host.ShellAsync(
            $"kcat -C -q -e {ComposeCluster.KcatOverIPv4} -b {PublishedBrokers} -t survivor -p 0 -o beginning -X check.crcs=true");
        Assert.Equal(string.Concat(Enumerable.Range(1, 4000).Select(number => $"{number}\n")), consumed);
        await cluster["kafka-1"].UntilSucceedsAsync(
            ["sh", "-c", "platform events -b localhost:19092 | grep 'broker 2 was fenced'"], cluster.ProcessOf("kafka-1"));
    }
}

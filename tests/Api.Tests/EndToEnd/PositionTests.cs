using Platform.Client.Producing;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>No read skips records silently, and every read can leave out aborted ones.</summary>
public sealed class PositionTests(TwoProxiesFixture cluster) : IClassFixture<TwoProxiesFixture>
{
    private const string V2 = "application/vnd.kafka.v2+json";

    [Theory]
    [InlineData(4)]
    [InlineData(40)]
    public async Task The_position_of_an_earlier_topic_is_rejected_however_long_the_new_one_is(int newRecords)
    {
        var topic = $"replaced-{newRecords}";
        await cluster.CreateTopicAsync(topic, 2);
        await cluster.ProduceAsync(topic, Enumerable.Range(0, 20), partitions: 2);
        var position = (await cluster.GetAsync($"{cluster.RecordsOf(topic)}?offset=latest&wait_ms=0")).Body.GetProperty("position");
        await cluster.RecreateTopicAsync(topic, 2);
        await cluster.ProduceAsync(topic, Enumerable.Range(0, newRecords), partitions: 2);

        Assert.Equal(41001, (await cluster.GetAsync($"{cluster.RecordsOf(topic)}?position={position}")).ErrorCode());
        Assert.Equal(newRecords, (await cluster.ValuesAsync(topic, $"&position={position}&skip_missing=true")).Length);
    }

    [Fact]
    public async Task A_position_without_a_topic_id_must_lie_within_every_partition()
    {
        await cluster.CreateTopicAsync("bare", 2);
        await cluster.ProduceAsync("bare", Enumerable.Range(0, 4), partitions: 2);

        Assert.Equal(["2", "3"], await cluster.ValuesAsync("bare", "&position=0:1,1:1"));
        Assert.Equal(40002, (await cluster.GetAsync($"{cluster.RecordsOf("bare")}?position=0:1,1:3")).ErrorCode());
        Assert.Equal(41001, (await cluster.GetAsync($"{cluster.RecordsOf("bare")}?position=0:1,2:0")).ErrorCode());
        Assert.Equal(422, (await cluster.GetAsync($"{cluster.RecordsOf("bare")}?position=0:1@damaged")).ErrorCode());
    }

    [Fact]
    public async Task Deleted_records_are_skipped_only_on_request()
    {
        await cluster.CreateTopicAsync("trimmed", 1);
        await cluster.ProduceAsync("trimmed", Enumerable.Range(0, 5));
        await cluster.PostAsync($"{cluster.RecordsOf("trimmed")}:delete", """{"data":[{"partition_id":0,"offset":3}]}""");

        var page = await cluster.GetAsync($"{cluster.RecordsOf("trimmed")}?position=0:1");
        using var stream = await EventSource.OpenAsync(cluster.Rest, cluster.RecordsOf("trimmed"), lastEventId: "0:1");

        Assert.StartsWith("The offsets 1 to 2 of trimmed-0 were deleted", page.Body.GetProperty("message").GetString());
        Assert.Equal((410, 410), (page.Status, stream.Status));
        Assert.Equal(41002, (await cluster.GetAsync("/topics/trimmed/partitions/0/records?offset=1")).ErrorCode());
        Assert.Equal(["3", "4"], await cluster.ValuesAsync("trimmed", "&position=0:1&skip_missing=true"));
        Assert.Equal(["3", "4"], await cluster.ValuesAsync("trimmed", "&offset=0"));
    }

    [Fact]
    public async Task A_stream_ends_with_an_error_when_its_topic_is_created_again()
    {
        await cluster.CreateTopicAsync("swapped", 1);
        await cluster.ProduceAsync("swapped", [0]);
        using var stream = await EventSource.OpenAsync(cluster.Rest, $"{cluster.RecordsOf("swapped")}?offset=earliest");
        await stream.ReadNumbersAsync(1);

        await cluster.RecreateTopicAsync("swapped", 1);
        await cluster.ProduceAsync("swapped", [1, 2, 3]);

        Assert.Equal(41001, (await stream.ReadAsync())!.Value.GetProperty("error_code").GetInt32());
        Assert.Null(await stream.ReadAsync());
    }

    [Fact]
    public async Task An_instance_reads_a_topic_that_was_created_again_from_its_start()
    {
        await cluster.CreateTopicAsync("reborn", 1);
        await cluster.PostAsync("/topics/reborn", """{"records":[{"value":0},{"value":1}]}""");
        var instance = await AssignAsync(cluster.Rest, "reborn", "");
        await FetchAsync(cluster.Rest, instance, count: 2);

        await cluster.RecreateTopicAsync("reborn", 1);
        await cluster.PostAsync("/topics/reborn", """{"records":[{"value":5},{"value":6},{"value":7}]}""");

        Assert.Equal("5", (await FetchAsync(cluster.Rest, instance))[0]);
    }

    [Fact]
    public async Task An_instance_does_not_commit_the_offsets_of_a_deleted_topic_to_its_successor()
    {
        await cluster.CreateTopicAsync("succeeded", 1);
        await cluster.PostAsync("/topics/succeeded", """{"records":[{"value":0}]}""");
        var instance = await AssignAsync(cluster.Rest, "succeeded", ""","auto.commit.enable":false""");
        await FetchAsync(cluster.Rest, instance);
        await cluster.RecreateTopicAsync("succeeded", 1);

        Assert.Equal(200, (await cluster.PostAsync($"{instance}/offsets", null)).Status);

        await using var admin = cluster.Nodes.Admin();
        Assert.Empty(await admin.ListGroupOffsetsAsync("succeeded"));
    }

    [Theory]
    [InlineData("quiet", "")]
    [InlineData("quiet-group", "?group=quiet")]
    public async Task A_stream_that_breaks_before_its_first_record_resumes_where_it_began(string topic, string query)
    {
        await cluster.CreateTopicAsync(topic, 1);
        await cluster.ProduceAsync(topic, [0]);
        var first = await EventSource.OpenAsync(cluster.Rest, cluster.RecordsOf(topic) + query);
        first.Dispose();
        await cluster.ProduceAsync(topic, [1, 2]);

        using var second = await EventSource.OpenAsync(cluster.Other, cluster.RecordsOf(topic) + query, first.LastEventId);

        Assert.Equal([1, 2], await second.ReadNumbersAsync(2));
    }

    [Fact]
    public async Task Every_read_can_leave_out_aborted_records()
    {
        await ProduceAbortedAndCommittedAsync("ledger");
        const string Committed = "isolation_level=read_committed";
        var viewer = $"{cluster.Cluster}/internal/topics/ledger/partitions/-/records:consume_guarantee_progress?{Committed}";

        using var stream = await EventSource.OpenAsync(cluster.Rest, $"{cluster.RecordsOf("ledger")}?offset=earliest&{Committed}");
        var partition = await cluster.GetAsync($"/topics/ledger/partitions/0/records?offset=0&format=json&timeout=60000&{Committed}");
        var viewed = await cluster.PostAsync(viewer, """{"from_beginning":true}""");
        var instance = await AssignAsync(cluster.Rest, "ledger", ""","isolation.level":"read_committed" """);

        Assert.Equal(["1", "2"], await cluster.ValuesAsync("ledger"));
        Assert.Equal(["2"], await cluster.ValuesAsync("ledger", $"&{Committed}"));
        Assert.Equal([2], await stream.ReadNumbersAsync(1));
        Assert.Equal(2, partition.Body[0].GetProperty("value").GetInt32());
        Assert.Equal(2, viewed.Body.GetProperty("partition_data_list")[0].GetProperty("records")[0].GetProperty("value").GetInt32());
        Assert.Equal(["2"], await FetchAsync(cluster.Rest, instance));
        Assert.Equal(422, (await cluster.GetAsync($"{cluster.RecordsOf("ledger")}?isolation_level=serializable")).Status);
    }

    [Fact]
    public async Task Client_configs_apply_to_the_records_of_callers_and_not_to_the_state_of_the_proxy()
    {
        await ProduceAbortedAndCommittedAsync("configured");
        var configs = new ClientConfigs([new("consumer.isolation.level", "read_committed"), new("producer.acks", "0")]);
        var (app, rest) = await cluster.StartProxyAsync(options => options with { ClientConfigs = configs });
        await using var stopping = app;
        using var client = rest;

        var page = await rest.CallAsync(HttpMethod.Get, cluster.RecordsOf("configured"));
        var instance = await AssignAsync(rest, "configured", "");
        Assert.Equal(["2"], await FetchAsync(cluster.Other, instance));
        var produced = await rest.CallAsync(HttpMethod.Post, cluster.RecordsOf("configured"), """{"value":{"type":"JSON","data":3}}""");

        Assert.Equal(2, page.Body.GetProperty("data")[0].GetProperty("value").GetProperty("data").GetInt32());
        Assert.Equal(-1, produced.Body.GetProperty("offset").GetInt32());
    }

    [Theory]
    [InlineData("by-key", "&key=k1", "1,3,5")]
    [InlineData("by-header", "&header=third%3D0", "0,3")]
    [InlineData("by-both", "&key=k0&header=third%3D2&header=third", "2")]
    [InlineData("by-none", "&header=missing", "")]
    public async Task A_filter_selects_records_by_key_and_header(string topic, string filter, string expected)
    {
        await cluster.CreateTopicAsync(topic, 1);
        await cluster.ProduceAsync(topic, Enumerable.Range(0, 6));

        Assert.Equal(expected, string.Join(',', await cluster.ValuesAsync(topic, filter)));
    }

    [Fact]
    public async Task A_filter_compares_a_key_that_has_a_schema_by_its_data()
    {
        await cluster.CreateTopicAsync("keyed", 1);
        await cluster.Registry.CallAsync(HttpMethod.Post, "/subjects/keyed-key/versions", """{"schema":"\"long\""}""");
        await cluster.PostAsync("/v3/topics/keyed/records:batch", """
            {"records":[{"key":{"data":7},"value":{"type":"JSON","data":1}},{"key":{"data":8},"value":{"type":"JSON","data":2}}]}
            """);

        Assert.Equal(["2"], await cluster.ValuesAsync("keyed", "&key=8"));
    }

    [Fact]
    public async Task A_shutdown_ends_streams_without_an_error()
    {
        await cluster.CreateTopicAsync("closing", 1);
        var (app, rest) = await cluster.StartProxyAsync(options => options);
        await using var stopping = app;
        using var client = rest;
        using var registry = new HttpClient { BaseAddress = Api.Hosting.ApiHost.Addresses(app).Registry };
        using var records = await EventSource.OpenAsync(rest, cluster.RecordsOf("closing"));
        using var changes = await EventSource.OpenAsync(registry, "/changes");

        await app.StopAsync();

        // A connection that is cut when the shutdown times out throws instead.
        Assert.Null(await records.ReadAsync());
        Assert.Null(await changes.ReadAsync());
        Assert.NotNull(changes.LastEventId);
    }

    [Fact]
    public async Task A_key_filter_with_a_huge_exponent_matches_no_number()
    {
        await cluster.CreateTopicAsync("exponent", 1);
        var records = cluster.RecordsOf("exponent");
        await cluster.PostAsync(records, """{"key":{"type":"AVRO","schema":"\"long\"","data":1}}""");

        var page = await cluster.GetAsync($"{records}?key=1e99999999999&wait_ms=0");

        Assert.StartsWith("0:1@", page.Body.GetProperty("position").GetString());
        Assert.Empty(page.Body.GetProperty("data").EnumerateArray());
    }

    [Fact]
    public async Task The_credentials_in_a_record_of_the_registry_or_of_Connect_are_hidden()
    {
        await cluster.Registry.CallAsync(HttpMethod.Post, "/dek-registry/v1/keks",
            """{"name":"k","kmsType":"local-kms","kmsKeyId":"k","kmsProps":{"secret":"s3cret"},"shared":true}""");
        await cluster.Registry.CallAsync(HttpMethod.Post, "/exporters", """
            {"name":"e","subjects":["none"],"config":{"schema.registry.url":"REGISTRY","basic.auth.user.info":"u:s3cret"}}
            """.Replace("REGISTRY", cluster.Registry.BaseAddress!.ToString()));
        await cluster.CreateTopicAsync("similar", 1);
        await cluster.PostAsync("/topics/similar", """{"records":[{"value":{"properties":{"task.class":"cleanup"},"id":7}}]}""");
        Assert.Contains("cleanup", Assert.Single(await cluster.ValuesAsync("similar")));
        await cluster.CreateTopicAsync("any-name", 1);
        await cluster.PostAsync("/topics/any-name", """{"records":[{"value":{"properties":{"connector.class":"C","password":"s3cret"}}}]}""");

        foreach (var topic in (string[])["_dek_registry_keys", "_schema_exporters", "any-name"])
        {
            var page = (await cluster.GetAsync(cluster.RecordsOf(topic))).Body.Text();
            Assert.Contains("[hidden", page);
            Assert.DoesNotContain("s3cret", page);
        }
        var instance = await AssignAsync(cluster.Rest, "any-name", "");
        Assert.StartsWith("[hidden", (await FetchAsync(cluster.Rest, instance))[0]);
    }

    private static async Task<string> AssignAsync(HttpClient proxy, string topic, string config)
    {
        var created = await proxy.CallAsync(
            HttpMethod.Post, $"/consumers/{topic}", $$"""{"name":"a","format":"json","auto.offset.reset":"earliest"{{config}}}""", V2);
        Assert.True(created.Status == 200, created.Body.Text());
        var instance = $"/consumers/{topic}/instances/a";
        await proxy.CallAsync(HttpMethod.Post, $"{instance}/assignments", $$"""{"partitions":[{"topic":"{{topic}}","partition":0}]}""", V2);
        return instance;
    }

    private static async Task<List<string>> FetchAsync(HttpClient proxy, string instance, int count = 1)
    {
        var values = new List<string>();
        await Eventually.TrueAsync(async () =>
        {
            var records = (await proxy.CallAsync(HttpMethod.Get, $"{instance}/records")).Body.EnumerateArray();
            values.AddRange(records.Select(record => record.GetProperty("value").ToString()));
            return values.Count >= count;
        });
        return values;
    }

    private async Task ProduceAbortedAndCommittedAsync(string topic)
    {
        await cluster.CreateTopicAsync(topic, 1);
        await using var producer = new KafkaProducer(new() { BootstrapServers = cluster.BootstrapServers, TransactionalId = topic });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord(topic, "1"u8.ToArray()));
        await producer.AbortTransactionAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord(topic, "2"u8.ToArray()));
        await producer.CommitTransactionAsync();
        await Eventually.AssertAsync(async () => Assert.NotEmpty(await cluster.ValuesAsync(topic, "&isolation_level=read_committed")));
    }
}

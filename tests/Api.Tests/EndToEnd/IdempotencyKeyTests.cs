using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.V3.Transactions;
using Platform.Client.Producing;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>A request with an Idempotency-Key takes effect once, whichever proxies get it and whenever they fail.</summary>
public sealed class IdempotencyKeyTests(TwoProxiesFixture cluster) : IClassFixture<TwoProxiesFixture>
{
    private const string Record = """{"value":{"type":"JSON","data":1}}""";
    private const string ForFifthOfEightPartitions = """{"key":{"data":"0"},"value":{"type":"JSON","data":1}}""";

    [Theory]
    [InlineData("v2", "/topics/TOPIC", """{"records":[{"value":1}]}""")]
    [InlineData("v3", "CLUSTER/topics/TOPIC/records", Record)]
    [InlineData("batch", "CLUSTER/topics/TOPIC/records:batch", """{"entries":[{"id":"a","value":{"type":"JSON","data":1}}]}""")]
    [InlineData("typed", "/v3/topics/TOPIC/records", Record)]
    [InlineData("typed-batch", "/v3/topics/TOPIC/records:batch", $$"""{"records":[{{Record}}]}""")]
    [InlineData("atomic", "CLUSTER/transactions", """{"records":[{"topic_name":"TOPIC","value":{"type":"JSON","data":1}}]}""")]
    public async Task A_retry_through_another_proxy_gets_the_first_response(string topic, string path, string body)
    {
        await cluster.CreateTopicAsync(topic, 3);
        (path, body) = (path.Replace("CLUSTER", cluster.Cluster).Replace("TOPIC", topic), body.Replace("TOPIC", topic));

        var first = await PostAsync(cluster.Rest, path, body, "key");
        var retry = await PostAsync(cluster.Other, path, body, "key");

        Assert.InRange(first.Status, 200, 207);
        Assert.Equal(first with { IsReplayed = true }, retry);
        Assert.False(first.IsReplayed);
        Assert.Equal(["1"], await cluster.ValuesAsync(topic));
    }

    [Fact]
    public async Task Concurrent_requests_with_one_key_store_one_record()
    {
        await cluster.CreateTopicAsync("raced", 3);

        var keys = await Task.WhenAll(Enumerable.Range(0, 40).Select(key => Task.WhenAll(Enumerable.Range(0, 6).Select(copy =>
            PostAsync(copy % 2 == 0 ? cluster.Rest : cluster.Other, cluster.RecordsOf("raced"), RecordOf(key), $"key-{key}")))));

        Assert.All(keys, responses => Assert.Single(responses.Select(response => (response.Status, response.Text)).Distinct()));
        Assert.Equal(Enumerable.Range(0, 40), (await cluster.ValuesAsync("raced")).Select(int.Parse).Order());
    }

    [Fact]
    public async Task Overlapping_retries_of_a_transaction_leave_no_aborted_duplicates()
    {
        await cluster.CreateTopicAsync("overlapped", 1);
        const string Body = """{"records":[{"topic_name":"overlapped","value":{"type":"JSON","data":1}}]}""";
        // The first transaction of a cluster is slow, and a retry waits only for a limited time.
        (await cluster.Services.GetRequiredService<TransactionalProducers>().LeaseAsync(default)).Dispose();

        var responses = await Task.WhenAll(((HttpClient[])[cluster.Rest, cluster.Rest, cluster.Other])
            .Select(proxy => PostAsync(proxy, $"{cluster.Cluster}/transactions", Body, "overlapped")));

        Assert.Equal(200, Assert.Single(responses.Select(response => (response.Status, response.Text)).Distinct()).Status);
        Assert.Equal(["1"], await cluster.ValuesAsync("overlapped"));
    }

    [Fact]
    public async Task A_retry_in_which_other_records_are_valid_is_not_acknowledged()
    {
        await cluster.CreateTopicAsync("swapped", 1);
        const string Body = """{"records":[{"value":1,"partition":7},{"value":2,"partition":0}]}""";
        var request = await BeginAsync("/topics/swapped", Body);
        var producer = cluster.Services.GetRequiredService<RecordProducer>();
        var sender = new KeyedSender(request, await producer.TopicAsync("swapped", 0, default), producer.Options, cluster.Services);
        var sent = sender.SendAsync(new ProducerRecord("swapped", "1"u8.ToArray()), out _, default);
        sender.CountRejected();
        await sender.FlushAsync();
        await sent;

        Assert.Equal(409, (await PostAsync(cluster.Other, "/topics/swapped", Body, "key")).Status);
    }

    [Fact]
    public async Task A_record_is_stored_once_if_the_proxy_dies_between_the_write_and_its_response()
    {
        await cluster.CreateTopicAsync("orphaned", 3);
        var request = await BeginAsync(cluster.RecordsOf("orphaned"), Record);
        var producer = cluster.Services.GetRequiredService<RecordProducer>();
        var sender = new KeyedSender(request, await producer.TopicAsync("orphaned", 0, default), producer.Options, cluster.Services);
        var sent = sender.SendAsync(new ProducerRecord("orphaned", "1"u8.ToArray()), out _, default);
        await sender.FlushAsync();
        // Later requests must not use the producer id that the retry needs.
        for (var key = 0; key < 30; key++)
            await PostAsync(cluster.Rest, cluster.RecordsOf("orphaned"), RecordOf(2), $"later-{key}");

        var retry = JsonElement.Parse((await PostAsync(cluster.Other, cluster.RecordsOf("orphaned"), Record, "key")).Text);

        var written = await sent;
        Assert.Equal(
            (written.TopicPartition.Partition, written.Offset),
            (retry.GetProperty("partition_id").GetInt32(), retry.GetProperty("offset").GetInt64()));
        Assert.Single(await cluster.ValuesAsync("orphaned"), "1");
    }

    [Theory]
    [InlineData("open")]
    [InlineData("committed")]
    [InlineData("aborted")]
    public async Task A_transaction_is_committed_once_if_the_proxy_dies_while_it_is(string state)
    {
        var topic = $"transaction-{state}";
        var body = $$$"""{"records":[{"topic_name":"{{{topic}}}","value":{"type":"JSON","data":1}}]}""";
        await cluster.CreateTopicAsync(topic, 1);
        var request = await BeginAsync($"{cluster.Cluster}/transactions", body, topic);
        using var lease = await cluster.Services.GetRequiredService<TransactionalProducers>().LeaseAsync(default);
        lease.Producer.BeginTransaction();
        var written = await lease.Producer.SendAsync(new ProducerRecord(topic, "1"u8.ToArray()));
        var response = JsonSerializer.SerializeToUtf8Bytes(
            new TransactionResponse(cluster.ClusterId, [new(topic, 0, written.Offset)]), Api.Hosting.V3JsonContext.Default.TransactionResponse);
        Assert.True(await request.TryClaimAsync(lease.Plan(response)));
        if (state != "open")
            await (state == "committed" ? lease.Producer.CommitTransactionAsync() : lease.Producer.AbortTransactionAsync());

        var retry = await PostAsync(cluster.Other, $"{cluster.Cluster}/transactions", body, topic);

        Assert.Contains(state == "aborted" ? "\"offset\":2" : "\"offset\":0", retry.Text);
        await Eventually.AssertAsync(async () => Assert.Equal(["1"], await cluster.ValuesAsync(topic, "&isolation_level=read_committed")));
    }

    [Fact]
    public async Task A_request_of_many_batches_is_stored_once_and_in_order_although_its_response_is_too_long_to_keep()
    {
        await CreateLimitedTopicAsync("bulk", partitions: 1, maxMessageBytes: 20_000);
        var numbers = Enumerable.Range(0, 7_000).ToList();
        var body = string.Concat(numbers.Select(RecordOf));

        var first = await PostAsync(cluster.Rest, cluster.RecordsOf("bulk"), body, "key");
        var retry = await PostAsync(cluster.Other, cluster.RecordsOf("bulk"), body, "key");

        Assert.True(first.Text.Length > IdempotencyMiddleware.MaxResponseBytes);
        Assert.Equal(first.Text, retry.Text);
        Assert.Equal(numbers, (await cluster.ValuesAsync("bulk")).Select(int.Parse));
    }

    [Fact]
    public async Task A_retry_writes_only_the_records_that_have_failed()
    {
        await CreateLimitedTopicAsync("partial", partitions: 2, maxMessageBytes: 500);
        var large = new string('x', 1_000);
        var body = $$$"""
            {"records":[{"partition_id":0,"value":{"type":"STRING","data":"small"}},{"partition_id":1,"value":{"type":"STRING","data":"{{{large}}}"}}]}
            """;

        var first = await PostAsync(cluster.Rest, "/v3/topics/partial/records:batch", body, "key");
        await cluster.Rest.CallAsync(HttpMethod.Put, $"{cluster.Cluster}/topics/partial/configs/max.message.bytes", """{"value":"5000"}""");
        await Eventually.EqualAsync(200, async () => (await PostAsync(cluster.Other, "/v3/topics/partial/records:batch", body, "key")).Status);

        Assert.Equal(413, first.Status);
        Assert.Contains("1 of the 2 records were written", first.Text);
        Assert.Equal(["small", large], await cluster.ValuesAsync("partial"));
    }

    [Fact]
    public async Task A_retry_relies_on_unexpired_producer_state_if_its_backdated_record_was_deleted()
    {
        await CreateLimitedTopicAsync("recent", partitions: 2, maxMessageBytes: 500);
        var body = $$$"""
            {"records":[{"partition_id":0,"timestamp":"{{{DateTime.UtcNow.AddHours(-1):s}}}Z","value":null},
            {"partition_id":1,"value":{"type":"STRING","data":"{{{new string('x', 1_000)}}}"}}]}
            """;
        await PostAsync(cluster.Rest, "/v3/topics/recent/records:batch", body, "key");
        await cluster.PostAsync(
            cluster.RecordsOf("recent") + ":delete", """{"data":[{"partition_id":0,"offset":1}]}""");

        var retry = await PostAsync(cluster.Other, "/v3/topics/recent/records:batch", body, "key");

        Assert.Contains("1 of the 2 records were written", retry.Text);
        Assert.Empty(await cluster.ValuesAsync("recent"));
    }

    [Fact]
    public async Task Keys_work_after_their_topic_was_created_again()
    {
        await cluster.CreateTopicAsync("renewed", 1);
        for (var key = 0; key < 5; key++)
            await PostAsync(cluster.Rest, "/v3/topics/renewed/records", Record, $"old-{key}");
        await cluster.RecreateTopicAsync("renewed", 1);

        for (var key = 0; key < 5; key++)
            Assert.Equal(200, (await PostAsync(cluster.Rest, "/v3/topics/renewed/records", RecordOf(key), $"new-{key}")).Status);

        Assert.Equal(["0", "1", "2", "3", "4"], await cluster.ValuesAsync("renewed"));
    }

    [Fact]
    public async Task Keys_work_after_their_topic_was_created_again_with_fewer_partitions()
    {
        await cluster.CreateTopicAsync("shrunk", 8);
        await PostAsync(cluster.Rest, "/v3/topics/shrunk/records", ForFifthOfEightPartitions, "old");
        await cluster.RecreateTopicAsync("shrunk", 1);

        var response = await PostAsync(cluster.Rest, "/v3/topics/shrunk/records", ForFifthOfEightPartitions, "new");

        Assert.Equal(200, response.Status);
        Assert.Equal(["1"], await cluster.ValuesAsync("shrunk"));
    }

    [Fact]
    public async Task Requests_with_keys_use_added_partitions_once_the_metadata_has_expired()
    {
        await cluster.CreateTopicAsync("grown", 1);
        var (app, rest) = await cluster.StartProxyAsync(
            options => options with { ClientConfigs = new([new("producer.metadata.max.age.ms", "100")]) });
        await using var stopping = app;
        using var client = rest;
        Task<Response> ProduceAsync() =>
            PostAsync(rest, "/v3/topics/grown/records", ForFifthOfEightPartitions, $"{Guid.NewGuid()}");
        await ProduceAsync();

        await rest.CallAsync(HttpMethod.Patch, $"{cluster.Cluster}/topics/grown", """{"partitions_count":8}""");

        await Eventually.AssertAsync(async () => Assert.Contains("\"partition_id\":4", (await ProduceAsync()).Text));
    }

    [Fact]
    public async Task Another_operation_runs_once_and_a_new_proxy_knows_its_response()
    {
        const string Body = """{"topic_name":"created-once"}""";
        var first = await PostAsync(cluster.Rest, $"{cluster.Cluster}/topics", Body, "create");

        var (app, rest) = await cluster.StartProxyAsync(options => options);
        await using var stopping = app;
        using var client = rest;

        Assert.Equal(201, first.Status);
        Assert.Equal(first with { IsReplayed = true }, await PostAsync(rest, $"{cluster.Cluster}/topics", Body, "create"));
        Assert.Equal(422, (await PostAsync(rest, $"{cluster.Cluster}/topics", """{"topic_name":"other"}""", "create")).Status);
    }

    [Fact]
    public async Task A_failed_operation_frees_its_key()
    {
        const string Body = """{"topic_name":"late","to":"EARLIEST"}""";
        var path = $"{cluster.Cluster}/consumer-groups/late/offsets:reset";
        Assert.Equal(404, (await PostAsync(cluster.Rest, path, Body, "key")).Status);

        await cluster.CreateTopicAsync("late", 1);

        Assert.Equal(200, (await PostAsync(cluster.Other, path, Body, "key")).Status);
    }

    [Fact]
    public async Task A_key_works_on_a_request_that_is_forwarded_to_the_owner_of_an_instance()
    {
        await PostAsync(cluster.Rest, "/consumers/forwarded", """{"name":"a"}""", "key");

        var subscribed = await PostAsync(cluster.Other, "/consumers/forwarded/instances/a/subscription", """{"topics":["t"]}""", "key");

        Assert.Equal(204, subscribed.Status);
    }

    [Fact]
    public async Task A_longer_lifetime_raises_the_retention_of_the_topic()
    {
        await PostAsync(cluster.Rest, $"{cluster.Cluster}/topics", """{"topic_name":"opens-the-log"}""", "opens");
        var (app, rest) = await cluster.StartProxyAsync(options => options with { IdempotencyKeyLifetime = TimeSpan.FromHours(1) });
        await using var stopping = app;
        using var client = rest;

        var response = await PostAsync(rest, cluster.RecordsOf("opens-the-log"), Record, "key");

        Assert.Equal(200, response.Status);
        var retention = await cluster.GetAsync($"{cluster.Cluster}/topics/_rest_idempotency_keys/configs/retention.ms");
        Assert.Equal("3600000", retention.Body.GetProperty("value").GetString());
    }

    private static string RecordOf(int number) => $$$"""{"value":{"type":"JSON","data":{{{number}}}}}""";

    private static async Task<Response> PostAsync(HttpClient proxy, string path, string body, string key)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path)
        {
            Content = new StringContent(body, Encoding.UTF8, "application/json"),
            Headers = { { IdempotencyMiddleware.Header, key } },
        };
        using var response = await proxy.SendAsync(request);
        return new Response(
            (int)response.StatusCode, await response.Content.ReadAsStringAsync(), response.Headers.Contains("Idempotency-Replayed"));
    }

    // A request inside the first proxy, which the test abandons at the point of the crash.
    private async Task<KeyedRequest> BeginAsync(string path, string body, string key = "key")
    {
        var log = cluster.Services.GetRequiredService<IdempotencyLog>();
        await log.OpenAsync();
        return KeyedRequest.Create(log, new DefaultHttpContext { Request = { Path = path } }, key, Encoding.UTF8.GetBytes(body));
    }

    private async Task CreateLimitedTopicAsync(string topic, int partitions, int maxMessageBytes)
    {
        var configs = $$"""[{"name":"max.message.bytes","value":"{{maxMessageBytes}}"}]""";
        var body = $$"""{"topic_name":"{{topic}}","partitions_count":{{partitions}},"configs":{{configs}}}""";
        Assert.Equal(201, (await cluster.PostAsync($"{cluster.Cluster}/topics", body)).Status);
    }

    private sealed record Response(int Status, string Text, bool IsReplayed);
}

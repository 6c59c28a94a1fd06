using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Platform.Api.Queues;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Api.Tests.EndToEnd;
using Platform.Client.Admin;
using Platform.Client.Producing;

namespace Platform.Api.Tests.Queues;

public sealed class QueueTests(TwoProxiesFixture cluster) : IClassFixture<TwoProxiesFixture>
{
    [Fact]
    public async Task Concurrent_workers_get_each_record_once_through_any_proxy()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("shared"), records: 600, partitions: 3);

        var batches = await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => queue.ReceiveAsync(50)));
        await Task.WhenAll(batches.Select(batch => queue.SettleAllAsync("acknowledge", batch)));

        var messages = batches.SelectMany(batch => batch).ToList();
        Assert.Equal(Enumerable.Range(0, 600), messages.Select(TestQueue.NumberOf).Order());
        Assert.All(messages, message => Assert.Equal(1, message.Attempt));
        Assert.Null((await queue.UntilFinishedAsync()).OldestMessageAt);
    }

    [Fact]
    public async Task A_held_and_a_delayed_message_do_not_hold_up_the_others()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("window"), records: 5_002);
        var held = await queue.ReceiveOneAsync();
        await queue.SettleAsync("retry", new RetryRequest([(await queue.ReceiveOneAsync()).Receipt], 3_600_000));

        for (var i = 0; i < 5; i++)
            await queue.SettleAllAsync("acknowledge", await queue.ReceiveAsync(1_000));

        var status = (await Eventually.MatchAsync(queue.DescribeAsync, one => one.Status.Backlog == 0)).Status;
        Assert.Equal((1, 1, held.Timestamp), (status.InFlight, status.Delayed, status.OldestMessageAt));
        await queue.SettleAllAsync("acknowledge", held);
    }

    [Fact]
    public async Task Immediate_retries_take_turns_with_new_records()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("turns", MaxAttempts: 1_000, RetryBackoffMs: 0), records: 2);
        await queue.SettleAllAsync("retry", await queue.ReceiveOneAsync());

        while (await queue.ReceiveOneAsync() is { Offset: 0 } failing)
            await queue.SettleAllAsync("retry", failing);

        Assert.Equal(0, (await queue.DescribeAsync()).Status.DeadLetters);
    }

    [Fact]
    public async Task Each_bad_receipt_gets_its_own_error_and_affects_no_other_message()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("receipts"), records: 2);
        var foreign = await (await TestQueue.CreateAsync(cluster, new("foreign"), records: 1)).ReceiveOneAsync();
        var good = (await queue.ReceiveOneAsync()).Receipt;
        var expired = (await queue.ReceiveAsync(1, visibilityTimeoutMs: 1_000))[0];
        var again = await queue.ReceiveOneAsync();
        var damaged = good[..20] + (good[20] == 'A' ? 'B' : 'A') + good[21..];

        var codes = await queue.SettleAsync(
            "acknowledge", new AcknowledgeRequest([expired.Receipt, foreign.Receipt, damaged, "", "é!", good, good]));

        Assert.Equal([41020, 40021, 40020, 40020, 40020, 200, 40922], codes);
        Assert.Equal((expired.Id, expired.Attempt + 1), (again.Id, again.Attempt));
        await queue.SettleAllAsync("acknowledge", again);
    }

    [Fact]
    public async Task Receipts_and_attempts_survive_their_proxy_and_the_deletion_of_old_commands()
    {
        await TestQueue.CreateAsync(cluster, new("durable", RetryBackoffMs: 0), records: 2);
        var (first, firstClient) = await cluster.StartProxyAsync(options => options);
        var queue = new TestQueue("durable", firstClient);
        var messages = await queue.ReceiveAsync(2);
        await queue.SettleAllAsync("retry", messages[1]);
        var snapshots = first.Services.GetServices<IHostedService>().OfType<QueueSnapshots>().Single();
        await snapshots.WriteAsync(CancellationToken.None);
        await snapshots.WriteAsync(CancellationToken.None);
        await first.DisposeAsync();

        var (second, secondClient) = await cluster.StartProxyAsync(options => options);
        await using var _ = second;
        queue = new TestQueue("durable", secondClient);

        await queue.SettleAllAsync("acknowledge", messages[0]);
        var retried = await queue.ReceiveOneAsync();
        Assert.Equal((1, 2), (TestQueue.NumberOf(retried), retried.Attempt));
        await using var admin = cluster.Nodes.Admin();
        Assert.NotEqual(0, (await admin.ListOffsetsAsync([new("_rest_queues", 0)], OffsetSpec.Earliest)).Single().Value.Offset);
    }

    [Fact]
    public async Task A_deleted_backlog_is_reported()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("expired"), records: 4);
        await cluster.PostAsync($"{cluster.RecordsOf("expired")}:delete", """{"data":[{"partition_id":0,"offset":3}]}""");

        Assert.Equal(3, (await queue.ReceiveOneAsync()).Offset);

        await Eventually.AssertAsync(async () => Assert.Equal(
            "Offsets 0 to 2 were deleted before the queue received them.",
            Assert.Single((await queue.DescribeAsync()).Status.RecentFailures).Error));
    }

    [Fact]
    public async Task A_value_with_an_invalid_member_name_is_delivered_unchanged()
    {
        const string Value = """{"properties":{"\ud800aaaaaaaaaa.class":1}}""";
        var queue = await TestQueue.CreateAsync(cluster, new("surrogate"), records: 0);
        await using var producer = cluster.Nodes.Producer();
        await producer.SendAsync(new ProducerRecord("surrogate", Encoding.UTF8.GetBytes(Value)));

        Assert.Equal(Value, (await queue.ReceiveOneAsync()).Value!.Data!.Value.GetString());
    }

    [Fact]
    public async Task Aborted_records_are_not_delivered()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("aborted"), records: 0);
        await using var producer = new KafkaProducer(
            new ProducerOptions { BootstrapServers = cluster.BootstrapServers, TransactionalId = "aborts" });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord("aborted", "1"u8.ToArray()));
        await producer.AbortTransactionAsync();
        await cluster.ProduceAsync("aborted", [2]);

        Assert.Equal(2, TestQueue.NumberOf(await queue.ReceiveOneAsync()));
    }

    [Fact]
    public async Task A_queue_from_latest_gets_all_later_records_including_those_of_new_partitions()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("late", Offset: "latest"), records: 3);
        await using var admin = cluster.Nodes.Admin();
        await admin.CreatePartitionsAsync([new NewPartitions("late", 2)]).ThrowIfAnyFailed();
        await cluster.ProduceAsync("late", [10, 11], partitions: 2);

        Assert.Equal([10, 11], (await queue.ReceiveAsync(2)).Select(TestQueue.NumberOf).Order());
    }

    [Fact]
    public async Task Values_have_the_type_of_their_schema_and_an_undecodable_one_has_error_and_raw()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("typed"), records: 1);
        await cluster.Registry.CallAsync(HttpMethod.Post, "/subjects/typed-value/versions", """{"schema":"\"long\""}""");
        await Eventually.TrueAsync(async () =>
            (await cluster.PostAsync("/v3/topics/typed/records", """{"value":{"data":7}}""")).Status == 200);

        var messages = await new TestQueue(queue.Name, cluster.Rest).ReceiveAsync(2);

        Assert.NotNull(messages[0].Value!.Error);
        Assert.Equal("0"u8.ToArray(), messages[0].Value!.Raw);
        Assert.Equal(7, messages[1].Value!.Data!.Value.GetInt64());
        var schemas = (await cluster.GetAsync("/openapi/topics.json?topic=typed")).Body
            .GetProperty("components").GetProperty("schemas");
        Assert.Contains("schemas/TypedValue", schemas.GetProperty("TypedMessage").GetRawText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_queue_that_is_created_again_starts_over_and_rejects_old_receipts()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("again"), records: 2);
        var old = await queue.ReceiveAsync(2);
        await queue.SettleAllAsync("reject", old[1]);
        await queue.UntilDeadLettersAsync(1);

        Assert.Equal(204, (await queue.CallAsync(HttpMethod.Delete, "")).Status);
        Assert.Equal(404, (await queue.CallAsync(HttpMethod.Get, "")).Status);
        var status = (await queue.PutAsync(new("again"))).Status;

        Assert.Equal((2, 0, 0), (status.Backlog, status.InFlight, status.DeadLetters));
        Assert.Equal([0, 1], (await queue.ReceiveAsync(2)).Select(TestQueue.NumberOf));
        Assert.Equal([40021], await queue.SettleAsync("acknowledge", new AcknowledgeRequest([old[0].Receipt])));
    }

    [Fact]
    public async Task Workers_can_create_their_queue_at_the_same_time()
    {
        await cluster.CreateTopicAsync("racing", 2);
        await cluster.ProduceAsync("racing", Enumerable.Range(0, 6), partitions: 2);
        var queue = new TestQueue("racing", cluster.Rest, cluster.Other);

        var numbers = await Task.WhenAll(Enumerable.Range(0, 6).Select(async _ =>
        {
            await queue.PutAsync(new("racing"));
            return TestQueue.NumberOf(await queue.ReceiveOneAsync());
        }));

        Assert.Equal(Enumerable.Range(0, 6), numbers.Order());
    }

    [Fact]
    public async Task The_name_of_a_consumer_group_is_rejected()
    {
        await cluster.CreateTopicAsync("taken", 1);
        await cluster.PostAsync($"{cluster.RecordsOf("taken")}:commit", """{"group":"taken","position":"0:0"}""");

        var response = await new TestQueue("taken", cluster.Rest).CallAsync(HttpMethod.Put, "", new PutQueueRequest("taken"));

        Assert.Contains("is not a share group", response.Body.Text(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("PUT", "", """{"topic_name":"missing"}""", 404, "does not exist")]
    [InlineData("PUT", "", """{"topic_name":null}""", 422, "topic_name")]
    [InlineData("PUT", "", """{"topic_name":"_rest_queues"}""", 409, "reads another topic")]
    [InlineData("PUT", "", """{"topic_name":"_schemas","max_attempts":0}""", 422, "between 1 and 1000")]
    [InlineData("PUT", "%20x", """{"topic_name":"_schemas"}""", 422, "ASCII letters")]
    [InlineData("POST", "-other/messages:receive", "{}", 404, "PUT /v3/queues/input-other")]
    [InlineData("POST", "/messages:receive", """{"wait_ms":60001}""", 422, "between 0 and 60000")]
    [InlineData("POST", "/messages:retry", """{"receipts":[],"delay_ms":-1}""", 422, "delay_ms is -1")]
    [InlineData("POST", "/messages:acknowledge", """{"receipts":null}""", 422, "receipts")]
    [InlineData("POST", "/dead-letters:redrive", """{"offsets":[]}""", 422, "either offsets or")]
    [InlineData("POST", "/dead-letters:redrive?dry_run=true", """{"all":true}""", 422, "no query parameters")]
    [InlineData("PUT", "/webhook", """{"url":"localhost/hook"}""", 422, "http://")]
    public async Task Bad_input_gets_an_error_that_names_it(string method, string path, string body, int status, string text)
    {
        var queue = new TestQueue("input", cluster.Rest);
        await queue.PutAsync(new("_schemas"));

        var response = await queue.CallAsync(new HttpMethod(method), path, body);

        Assert.Contains(text, response.Body.Text(), StringComparison.Ordinal);
        Assert.Equal(status, response.Status);
    }
}

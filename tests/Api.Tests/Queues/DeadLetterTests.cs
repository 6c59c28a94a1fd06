using Platform.Api.Queues;
using Platform.Api.Tests.EndToEnd;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Client.Sharing;

namespace Platform.Api.Tests.Queues;

public sealed class DeadLetterTests(TwoProxiesFixture cluster) : IClassFixture<TwoProxiesFixture>
{
    [Fact]
    public async Task The_last_failed_attempt_makes_a_dead_letter_with_its_error()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("failing", MaxAttempts: 3, RetryBackoffMs: 10), records: 1);

        for (var attempt = 1; attempt <= 3; attempt++)
        {
            var message = await queue.ReceiveOneAsync();
            Assert.Equal(attempt, message.Attempt);
            await queue.SettleAsync("retry", new RetryRequest([message.Receipt], Error: $"error {attempt}"));
        }

        var letter = (await queue.UntilDeadLettersAsync(1))[0];
        Assert.Equal((DeadLetterCauses.MaxAttempts, "error 3", 3), (letter.Cause, letter.Error, letter.Attempts));
        var failures = (await queue.UntilFinishedAsync()).RecentFailures;
        Assert.Equal(["error 3", "error 2", "error 1"], failures.Select(failure => failure.Error));
        Assert.Equal(["0"], await cluster.ValuesAsync("dlq.failing"));
    }

    [Fact]
    public async Task A_redrive_returns_the_chosen_letter_once_and_unchanged_even_if_its_original_is_gone()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("chosen"), records: 3);
        var originals = await queue.ReceiveAsync(3);
        await queue.SettleAllAsync("reject", originals);
        await queue.UntilDeadLettersAsync(3);
        await cluster.PostAsync($"{cluster.RecordsOf("chosen")}:delete", """{"data":[{"partition_id":0,"offset":3}]}""");

        Assert.Equal(new(1, 1, EndOffset: 3), await queue.RedriveAsync(new([1, 99], DryRun: true)));
        Assert.Equal(new(1, 0, EndOffset: 3), await queue.RedriveAsync(new([1])));
        Assert.Equal(new(0, 1, EndOffset: 3), await queue.RedriveAsync(new([1])));

        var redriven = await queue.ReceiveOneAsync() with { Receipt = originals[1].Receipt };
        Assert.Equal(JsonSerializer.Serialize(originals[1]), JsonSerializer.Serialize(redriven));
        Assert.Empty(await cluster.ValuesAsync("chosen"));
        Assert.Equal(2, (await queue.ListDeadLettersAsync("max_records=1")).NextOffset);
        Assert.Equal(2, (await queue.DescribeAsync()).Status.DeadLetters);
    }

    [Fact]
    public async Task Emptying_the_dead_letter_topic_after_a_redrive_loses_nothing()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("tidy"), records: 1);
        await queue.SettleAllAsync("reject", await queue.ReceiveOneAsync());
        await queue.UntilDeadLettersAsync(1);
        await queue.RedriveAsync(new(All: true));

        await cluster.PostAsync($"{cluster.RecordsOf("dlq.tidy")}:delete", """{"data":[{"partition_id":0,"offset":1}]}""");

        Assert.Equal(0, TestQueue.NumberOf(await queue.ReceiveOneAsync()));
    }

    [Fact]
    public async Task A_record_that_is_too_large_for_an_existing_dead_letter_topic_can_be_redriven()
    {
        await cluster.PostAsync($"{cluster.Cluster}/topics",
            """{"topic_name":"dlq.large","partitions_count":1,"configs":[{"name":"max.message.bytes","value":"2000"}]}""");
        var queue = await TestQueue.CreateAsync(cluster, new("large"), records: 0);
        var value = new string('x', 5_000);
        await using var producer = cluster.Nodes.Producer();
        await producer.SendAsync(new ProducerRecord("large", Encoding.UTF8.GetBytes(value)));

        await queue.SettleAllAsync("reject", await queue.ReceiveOneAsync());

        Assert.Contains("max.message.bytes", (await queue.UntilDeadLettersAsync(1))[0].Error);
        await queue.RedriveAsync(new(All: true));
        Assert.Equal(value, (await queue.ReceiveOneAsync()).Value!.Data!.Value.GetString());
    }

    [Fact]
    public async Task A_redrive_of_all_ends_where_its_preview_did_and_stops_a_loop()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("loop"), records: 1);
        var counts = new List<int>();

        for (var round = 0; round < 4; round++)
        {
            var preview = await queue.RedriveAsync(new(All: true, DryRun: true));
            await queue.SettleAllAsync("reject", await queue.ReceiveOneAsync());
            Assert.Equal(round, (await queue.UntilDeadLettersAsync(1))[0].Redrives);
            Assert.Equal(0, (await queue.RedriveAsync(new(All: true, EndOffset: preview.EndOffset))).Count);
            counts.Add((await queue.RedriveAsync(new(All: true))).Count);
        }

        Assert.Equal([1, 1, 1, 0], counts);
        Assert.Equal(1, (await queue.RedriveAsync(new([3]))).Count);
    }

    [Fact]
    public async Task A_retry_never_delivers_the_record_that_a_new_topic_has_at_its_offset()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("replaced", RetryBackoffMs: 0), records: 2);
        var old = await queue.ReceiveAsync(2);
        await cluster.RecreateTopicAsync("replaced", 1);
        await cluster.ProduceAsync("replaced", [7]);
        await queue.SettleAllAsync("retry", old);

        await Eventually.AssertAsync(async () =>
        {
            var message = await queue.ReceiveOneAsync();
            Assert.Equal((7, 1), (TestQueue.NumberOf(message), message.Attempt));
        });

        Assert.Empty(await queue.ReceiveAsync(new ReceiveRequest(WaitMs: 0)));
        Assert.All(await queue.UntilDeadLettersAsync(2), one => Assert.Equal(DeadLetterCauses.RecordDeleted, one.Cause));
    }

    [Fact]
    public async Task A_record_that_a_Kafka_share_consumer_rejects_can_be_redriven()
    {
        var queue = await TestQueue.CreateAsync(cluster, new("native"), records: 1);
        await using var consumer = new KafkaShareConsumer(
            new ConsumerOptions { BootstrapServers = cluster.BootstrapServers, GroupId = "native" });
        consumer.Subscribe(["native"]);
        consumer.Acknowledge((await consumer.PollAsync(Eventually.Timeout))[0], AcknowledgeType.Reject);
        await consumer.CommitAsync();

        Assert.Equal(DeadLetterCauses.ShareGroup, (await queue.UntilDeadLettersAsync(1))[0].Cause);
        await queue.RedriveAsync(new(All: true));

        Assert.Equal(0, TestQueue.NumberOf(await queue.ReceiveOneAsync()));
    }
}

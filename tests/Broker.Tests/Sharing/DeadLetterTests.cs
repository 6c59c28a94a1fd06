using System.Text;
using Platform.Broker.Tests.Replication;
using Platform.Client.Consuming;
using Platform.Cluster.Sharing;

namespace Platform.Broker.Tests.Sharing;

/// <summary>What a share group gives up goes to its dead letter queue (KIP-1191).</summary>
public sealed class DeadLetterTests : IAsyncLifetime
{
    private const string Group = "workers";
    private const string Queue = "dlq.jobs";
    private TestCluster _cluster = null!;
    private ReplicatedTopic _jobs = null!;

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(["broker,controller"], new() { ["errors.deadletterqueue.auto.create.topics.enable"] = "true" });
        _jobs = await ReplicatedTopic.CreateAsync(_cluster, "jobs", replicas: 1);
        await SetAsync("share.auto.offset.reset", "earliest");
        await SetAsync("share.delivery.count.limit", "2");
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task A_rejected_record_is_copied_with_where_it_was_and_why_it_is_there()
    {
        await SetAsync("errors.deadletterqueue.topic.name", Queue);
        await SetAsync("errors.deadletterqueue.copy.record.enable", "true");
        await ProduceAsync(3);
        await using var anna = await JoinAsync();
        await anna.TakeAsync();

        Assert.Equal(ErrorCode.None, await anna.SayAsync(Verdict.Reject, 1, 1));

        var letter = Assert.Single(await ReadAsync(1));
        Assert.Equal("1", letter.Value);
        Assert.Equal("topic=jobs partition=0 offset=1 group=workers delivery.count=1 message=Offset rejected by client.", letter.Reason);
        Assert.Equal(ErrorCode.None, await anna.SayAsync(Verdict.Accept, 0, 0));
        Assert.Equal(ErrorCode.None, await anna.SayAsync(Verdict.Accept, 2, 2));
    }

    [Fact]
    public async Task A_record_that_nobody_could_handle_is_told_of_without_its_content()
    {
        await SetAsync("errors.deadletterqueue.topic.name", Queue);
        await ProduceAsync(1);
        await using var anna = await JoinAsync();

        for (var delivery = 1; delivery <= 2; delivery++)
        {
            Assert.Equal([(0, 0, delivery)], await anna.TakeAsync());
            Assert.Equal(ErrorCode.None, await anna.SayAsync(Verdict.Release, 0, 0));
        }

        var letter = Assert.Single(await ReadAsync(1));
        Assert.Null(letter.Value);
        Assert.EndsWith("delivery.count=2 message=Offset delivery count exceeded the threshold.", letter.Reason);
    }

    [Fact]
    public async Task A_topic_that_is_not_meant_for_it_gets_nothing_and_the_group_goes_on()
    {
        await using var admin = _cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic(Queue, 1, 1)]).ThrowIfAnyFailed();
        await SetAsync("errors.deadletterqueue.topic.name", Queue);
        await ProduceAsync(2);
        await using var anna = await JoinAsync();
        await anna.TakeAsync();

        Assert.Equal(ErrorCode.None, await anna.SayAsync(Verdict.Reject, 0, 1));
        await ProduceAsync(1);

        Assert.Equal([(2, 2, 1)], await anna.TakeAsync());
        Assert.Equal(0, (await admin.ListOffsetsAsync([new TopicPartition(Queue, 0)], OffsetSpec.Latest))[new TopicPartition(Queue, 0)].Offset);
    }

    [Theory]
    [InlineData("true", "0")]
    [InlineData("false", "")]
    public async Task A_compacted_topic_gets_the_dead_letter_of_a_keyless_record_and_never_a_tombstone(string isCopied, string value)
    {
        await using var admin = _cluster.Admin();
        var configs = new Dictionary<string, string?> { ["errors.deadletterqueue.group.enable"] = "true", ["cleanup.policy"] = "compact" };
        await admin.CreateTopicsAsync([new NewTopic(Queue, 1, 1) { Configs = configs }]).ThrowIfAnyFailed();
        await SetAsync("errors.deadletterqueue.topic.name", Queue);
        await SetAsync("errors.deadletterqueue.copy.record.enable", isCopied);
        await ProduceAsync(1);
        await using var anna = await JoinAsync();
        await anna.TakeAsync();

        await anna.SayAsync(Verdict.Reject, 0, 0);

        Assert.Equal(value, Assert.Single(await ReadAsync(1)).Value);
    }

    [Fact]
    public async Task Dead_letters_that_exceed_the_size_limit_only_as_a_batch_are_all_copied()
    {
        const int Count = 100;
        await using var admin = _cluster.Admin();
        var configs = new Dictionary<string, string?> { ["errors.deadletterqueue.group.enable"] = "true", ["max.message.bytes"] = "2000" };
        await admin.CreateTopicsAsync([new NewTopic(Queue, 1, 1) { Configs = configs }]).ThrowIfAnyFailed();
        await SetAsync("errors.deadletterqueue.topic.name", Queue);
        await SetAsync("errors.deadletterqueue.copy.record.enable", "true");
        await ProduceAsync(Count);
        await using var anna = await JoinAsync();
        await anna.TakeAsync();

        Assert.Equal(ErrorCode.None, await anna.SayAsync(Verdict.Reject, 0, Count - 1));

        Assert.Equal(Enumerable.Range(0, Count), (await ReadAsync(Count)).Select(letter => int.Parse(letter.Value!)).Order());
    }

    [Fact]
    public async Task The_dead_letter_of_an_old_record_has_the_time_at_which_it_was_written()
    {
        var start = DateTimeOffset.UtcNow;
        await SetAsync("errors.deadletterqueue.topic.name", Queue);
        await SetAsync("errors.deadletterqueue.copy.record.enable", "true");
        await using (var producer = _cluster.Producer())
            await producer.SendAsync(_jobs.Record(0) with { Timestamp = start.AddDays(-3).ToUnixTimeMilliseconds() });
        await using var anna = await JoinAsync();
        await anna.TakeAsync();

        await anna.SayAsync(Verdict.Reject, 0, 0);

        await ReadAsync(1);
        await using var admin = _cluster.Admin();
        var newest = await admin.ListOffsetsAsync([new TopicPartition(Queue, 0)], OffsetSpec.MaxTimestamp);
        Assert.InRange(newest.Values.Single().Timestamp, start.ToUnixTimeMilliseconds(), long.MaxValue);
    }

    [Fact]
    public async Task A_record_whose_consumers_keep_disconnecting_becomes_a_dead_letter()
    {
        await SetAsync("errors.deadletterqueue.topic.name", Queue);
        await ProduceAsync(1);

        for (var delivery = 1; delivery <= 2; delivery++)
        {
            await using var member = await JoinAsync();
            Assert.Equal([(0, 0, delivery)], await member.TakeAsync());
        }

        Assert.EndsWith("delivery.count=2 message=Offset delivery count exceeded the threshold.", Assert.Single(await ReadAsync(1)).Reason);
    }

    [Fact]
    public async Task A_topic_that_its_consumer_created_before_the_first_dead_letter_receives_it()
    {
        await SetAsync("errors.deadletterqueue.topic.name", Queue);
        await ProduceAsync(1);
        await using var anna = await JoinAsync();
        await anna.TakeAsync();
        var letters = ReadAsync(1);
        await using var admin = _cluster.Admin();
        while (!(await admin.ListTopicsAsync()).Any(static topic => topic.Name == Queue))
            Assert.False(letters.IsCompleted, "the consumer did not create the topic");

        await anna.SayAsync(Verdict.Reject, 0, 0);

        Assert.EndsWith("Offset rejected by client.", Assert.Single(await letters).Reason);
    }

    private Task<ShareMember> JoinAsync() => ShareMember.JoinAsync(_cluster, Group, "jobs");

    private async Task ProduceAsync(int count)
    {
        await using var producer = _cluster.Producer();
        await _jobs.SendAsync(producer, 0, count);
    }

    private async Task SetAsync(string name, string value)
    {
        await using var admin = _cluster.Admin();
        await admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [new(ConfigResourceType.Group, Group)] = [AlterConfig.Set(name, value)],
        }).ThrowIfAnyFailed();
    }

    private async Task<List<(string? Value, string Reason)>> ReadAsync(int count)
    {
        await using var consumer = new KafkaConsumer(new ConsumerOptions
        {
            BootstrapServers = _cluster.BootstrapServers,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        });
        consumer.Assign([new TopicPartition(Queue, 0)]);
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        var letters = new List<(string?, string)>();
        while (letters.Count < count)
            foreach (var record in await consumer.PollAsync(TimeSpan.FromSeconds(1), limit.Token))
                letters.Add((Text(record.Value), string.Join(' ', record.Headers.ToArray().Select(
                    static header => $"{header.Key["__dlq.errors.".Length..]}={Text(header.Value)}"))));
        return letters;
    }

    private static string? Text(ReadOnlyMemory<byte>? bytes) => bytes is { } some ? Encoding.UTF8.GetString(some.Span) : null;
}

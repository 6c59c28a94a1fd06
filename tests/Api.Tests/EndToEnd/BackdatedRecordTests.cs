using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Client;
using Platform.Client.Producing;
using Platform.Protocol;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>Retries with an Idempotency-Key of old records, whose producer state the leader has dropped.</summary>
public sealed class BackdatedRecordTests(BackdatedRecordTests.Fixture cluster)
    : IClassFixture<BackdatedRecordTests.Fixture>
{
    private const long TimestampMs = 1_577_836_800_000;
    private const string Record = """{"value":{"type":"JSON","data":1},"timestamp":"2020-01-01T00:00:00Z"}""";

    [Fact]
    public async Task A_retry_finds_its_record_in_the_log()
    {
        await cluster.CreateTopicAsync("found", 1);
        await cluster.PostAsync(RecordsOf("found"), Record);
        await WriteAndCrashAsync("found");
        await cluster.PostAsync(RecordsOf("found"), Record);

        var retry = await PostWithKeyAsync("found");

        Assert.Equal(1, retry.Body.GetProperty("offset").GetInt64());
        Assert.Equal(3, await CountAsync("found"));
    }

    [Fact]
    public async Task A_retry_writes_a_record_that_is_not_in_the_log()
    {
        await cluster.CreateTopicAsync("absent", 1);
        var config = $"{cluster.Cluster}/topics/absent/configs/message.timestamp.before.max.ms";
        await cluster.Rest.CallAsync(HttpMethod.Put, config, """{"value":"60000"}""");
        await Eventually.TrueAsync(async () => (await cluster.PostAsync(RecordsOf("absent"), Record)).Status != 200);
        Assert.NotEqual(200, (await PostWithKeyAsync("absent")).Status);
        await cluster.Rest.CallAsync(HttpMethod.Delete, config);
        await Eventually.EqualAsync(200, async () => (await cluster.PostAsync(RecordsOf("absent"), Record)).Status);
        var before = await CountAsync("absent");

        var retry = await PostWithKeyAsync("absent");

        Assert.Equal((200, before + 1), (retry.Status, await CountAsync("absent")));
    }

    [Fact]
    public async Task A_retry_fails_if_the_log_no_longer_shows_whether_its_record_was_stored()
    {
        await cluster.CreateTopicAsync("deleted", 1);
        await WriteAndCrashAsync("deleted");
        await cluster.PostAsync(
            $"{cluster.Cluster}/topics/deleted/records:delete", """{"data":[{"partition_id":0,"offset":1}]}""");

        var retry = await PostWithKeyAsync("deleted");

        Assert.Equal(409, retry.Status);
        Assert.Contains("producer.id.expiration.ms", retry.Body.Text());
        Assert.Equal(0, await CountAsync("deleted"));
    }

    [Fact]
    public async Task A_retry_does_not_write_a_record_that_the_first_request_can_still_write()
    {
        await cluster.CreateTopicAsync("overlap", 1);
        var request = await NewRequestAsync("overlap");
        var batch = await NewBatchAsync();
        await request.TryClaimAsync(new ProducePlan(TimestampMs, [batch], BatchOfRecord: [0], Rejected: []));

        var retry = await PostWithKeyAsync("overlap");

        Assert.Equal((409, 0), (retry.Status, await CountAsync("overlap")));
        Assert.Contains("can still write them", retry.Body.Text());
    }

    [Fact]
    public async Task Concurrent_requests_with_one_key_store_the_record_once()
    {
        await cluster.CreateTopicAsync("concurrent", 1);

        var responses = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => PostWithKeyAsync("concurrent")));

        Assert.All(responses, response => Assert.Equal(200, response.Status));
        Assert.Equal(1, await CountAsync("concurrent"));
    }

    [Theory]
    [InlineData("unanswered", null)]
    [InlineData("unreplicated", ErrorCode.RequestTimedOut)]
    public async Task A_request_does_not_resend_a_batch_that_is_in_flight(string topic, ErrorCode? response)
    {
        await cluster.CreateTopicAsync(topic, 1);

        var error = await Assert.ThrowsAsync<KafkaException>(() => SearchAfterSendAsync(topic, response));

        Assert.True(error.IsRetriable);
    }

    [Fact]
    public async Task A_request_resends_a_rejected_batch_only_if_the_log_shows_that_it_is_absent()
    {
        await cluster.CreateTopicAsync("resent", 1);
        await cluster.PostAsync(RecordsOf("resent"), Record);
        Assert.Null(await SearchAfterSendAsync("resent", ErrorCode.NotLeaderOrFollower));
        await cluster.PostAsync(
            $"{cluster.Cluster}/topics/resent/records:delete", """{"data":[{"partition_id":0,"offset":1}]}""");

        var error = await Assert.ThrowsAsync<ProblemException>(
            () => SearchAfterSendAsync("resent", ErrorCode.NotLeaderOrFollower));

        Assert.Contains("records were deleted", error.Message);
    }

    private async Task<StoredBatch?> SearchAfterSendAsync(string topic, ErrorCode? response)
    {
        var gateway = cluster.Services.GetRequiredService<ClusterGateway>();
        var history = new SendHistory(gateway.Admin.Cluster, new TopicPartition(topic, 0));
        history.OnSend();
        if (response is { } error)
            history.OnResponse(error);
        var log = cluster.Services.GetRequiredService<IdempotencyLog>();
        var batches = new BackdatedBatches(gateway, log, await NewRequestAsync(topic), topic);
        return await batches.TryFindAsync(await NewBatchAsync(), history);
    }

    private async Task<PlannedBatch> NewBatchAsync()
    {
        var gateway = cluster.Services.GetRequiredService<ClusterGateway>();
        var slot = await SequencedBatch.NewSlotAsync(gateway.Admin.Cluster);
        return new PlannedBatch(Partition: 0, slot) { Backdated = new Backdating(TimestampMs, MinOffset: 0) };
    }

    private async Task<KeyedRequest> NewRequestAsync(string topic)
    {
        var log = cluster.Services.GetRequiredService<IdempotencyLog>();
        await log.OpenAsync();
        var context = new DefaultHttpContext { Request = { Path = RecordsOf(topic) } };
        return KeyedRequest.Create(log, context, "key", Encoding.UTF8.GetBytes(Record));
    }

    private static string RecordsOf(string topic) => $"/v3/topics/{topic}/records";

    private async Task<int> CountAsync(string topic) =>
        (await cluster.GetAsync($"{RecordsOf(topic)}?wait_ms=0")).Body.GetProperty("data").GetArrayLength();

    private async Task<(int Status, JsonElement Body)> PostWithKeyAsync(string topic)
    {
        using var client = new HttpClient { BaseAddress = cluster.Rest.BaseAddress };
        client.DefaultRequestHeaders.Add(IdempotencyMiddleware.Header, "key");
        return await client.CallAsync(HttpMethod.Post, RecordsOf(topic), Record);
    }

    // Stores the record but no response, and waits until the leader has dropped the producer's state.
    private async Task WriteAndCrashAsync(string topic)
    {
        var request = await NewRequestAsync(topic);
        var producer = cluster.Services.GetRequiredService<RecordProducer>();
        var metadata = await producer.TopicAsync(topic, 0, default);
        var sender = new KeyedSender(request, metadata, producer.Options, cluster.Services);
        var record = new ProducerRecord(topic, "1"u8.ToArray()) { Timestamp = TimestampMs };
        var sent = sender.SendAsync(record, out _, default);
        await sender.FlushAsync();
        var partition = (await sent).TopicPartition;
        await using var admin = cluster.Nodes.Admin();
        await Eventually.TrueAsync(async () =>
            (await admin.DescribeProducersAsync([partition]))[partition] is (ErrorCode.None, []));
    }

    public sealed class Fixture : ClusterFixture
    {
        protected override IReadOnlyDictionary<string, string> Settings { get; } = new Dictionary<string, string>
        {
            ["producer.id.expiration.ms"] = "200",
            ["log.retention.check.interval.ms"] = "100",
            ["log.retention.ms"] = "-1",
        };
    }
}

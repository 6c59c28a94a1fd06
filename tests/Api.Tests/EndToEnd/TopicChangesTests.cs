namespace Platform.Api.Tests.EndToEnd;

/// <summary>Topics that change after the proxy has got to know them.</summary>
public sealed class TopicChangesTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    private const string V2Json = "application/vnd.kafka.json.v2+json";
    private const string RecordOfV2 = """{"records":[{"value":1}]}""";
    private const string RecordOfV3 = """{"partition_id":1,"value":{"type":"JSON","data":1}}""";

    private string TopicPath(string topic) => $"{cluster.Cluster}/topics/{topic}";

    private async Task KnownTopicAsync(string topic)
    {
        await cluster.CreateTopicAsync(topic, 1);
        Assert.Equal(200, (await cluster.PostAsync("/topics/" + topic, RecordOfV2, V2Json)).Status);
    }

    private async Task AddPartitionAsync(string topic)
    {
        var grown = await cluster.Rest.CallAsync(HttpMethod.Patch, TopicPath(topic), """{"partitions_count":2}""");
        Assert.True(grown.Status == 200, grown.Body.Text());
    }

    [Fact]
    public async Task V2_produces_to_a_partition_that_was_added()
    {
        await KnownTopicAsync("grown-v2");
        await KnownTopicAsync("grown-v2-item");
        await AddPartitionAsync("grown-v2");
        await AddPartitionAsync("grown-v2-item");

        var toPartition = await cluster.PostAsync("/topics/grown-v2/partitions/1", RecordOfV2, V2Json);
        var toTopic = await cluster.PostAsync(
            "/topics/grown-v2-item", """{"records":[{"partition":0,"value":1},{"partition":1,"value":1}]}""", V2Json);

        Assert.True(toPartition.Status == 200, toPartition.Body.Text());
        Assert.Equal(0, toTopic.Body.GetProperty("offsets")[1].GetProperty("offset").GetInt32());
    }

    [Theory]
    [InlineData("/topics/grown/records", RecordOfV3)]
    [InlineData("/topics/grown/records:batch", """{"entries":[{"id":"1","partition_id":1,"value":{"type":"JSON","data":1}}]}""")]
    public async Task V3_produces_to_a_partition_that_was_added(string path, string body)
    {
        var topic = "grown-" + body.Length;
        await KnownTopicAsync(topic);
        await AddPartitionAsync(topic);

        var answer = await cluster.PostAsync(cluster.Cluster + path.Replace("grown", topic), body);

        Assert.Contains("\"offset\":0", answer.Body.GetRawText(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_transaction_writes_to_a_partition_that_was_added()
    {
        await KnownTopicAsync("grown-transaction");
        Task<(int Status, System.Text.Json.JsonElement Body)> WriteAsync(int partition) => cluster.PostAsync(
            cluster.Cluster + "/transactions",
            $$"""{"records":[{"topic_name":"grown-transaction","partition_id":{{partition}},"value":{"type":"JSON","data":1} }]}""");
        Assert.Equal(200, (await WriteAsync(partition: 0)).Status);
        await AddPartitionAsync("grown-transaction");

        var answer = await WriteAsync(partition: 1);

        Assert.True(answer.Status == 200, answer.Body.Text());
    }

    [Fact]
    public async Task A_topic_that_was_deleted_and_created_again_takes_records()
    {
        await KnownTopicAsync("renewed");
        Assert.Equal(204, (await cluster.Rest.CallAsync(HttpMethod.Delete, TopicPath("renewed"))).Status);
        await cluster.CreateTopicAsync("renewed", 1);

        var answer = await cluster.PostAsync("/topics/renewed", RecordOfV2, V2Json);

        Assert.Equal("""[{"partition":0,"offset":0,"error_code":null,"error":null}]""",
            answer.Body.GetProperty("offsets").Text());
    }

    [Fact]
    public async Task Records_for_a_partition_that_a_new_topic_of_the_name_lacks_are_refused_and_may_be_sent_again()
    {
        // Enough keys for both partitions.
        const string records = """{"records":[{"key":"a","value":1},{"key":"b","value":1},{"key":"c","value":1}]}""";
        await cluster.CreateTopicAsync("shrunk", 2);
        await cluster.PostAsync("/topics/shrunk", records, V2Json);
        await cluster.Rest.CallAsync(HttpMethod.Delete, TopicPath("shrunk"));
        await cluster.CreateTopicAsync("shrunk", 1);

        var first = await cluster.PostAsync("/topics/shrunk", records, V2Json);
        var again = await cluster.PostAsync("/topics/shrunk", records, V2Json);

        Assert.Contains("shrunk-1 no longer exists", first.Body.Text(), StringComparison.Ordinal);
        Assert.DoesNotContain("\"error\":\"", again.Body.Text(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stream_goes_on_with_partitions_that_were_added()
    {
        await KnownTopicAsync("grown-stream");
        using var events = await OpenAsync("grown-stream", lastEventId: null);
        await AddPartitionAsync("grown-stream");
        await cluster.PostAsync("/topics/grown-stream/partitions/1", RecordOfV2, V2Json);

        Assert.StartsWith("0:1,1:1@", await FirstIdAsync(events));
    }

    [Fact]
    public async Task A_stream_that_resumes_begins_at_the_start_of_partitions_that_were_added()
    {
        await KnownTopicAsync("grown-pause");
        await AddPartitionAsync("grown-pause");
        await cluster.PostAsync("/topics/grown-pause/partitions/1", RecordOfV2, V2Json);

        using var events = await OpenAsync("grown-pause", lastEventId: "0:1");

        Assert.StartsWith("0:1,1:1@", await FirstIdAsync(events));
    }

    private Task<EventSource> OpenAsync(string topic, string? lastEventId) =>
        EventSource.OpenAsync(cluster.Rest, TopicPath(topic) + "/records?offset=latest", lastEventId);

    private static async Task<string?> FirstIdAsync(EventSource events)
    {
        await events.ReadAsync();
        return events.LastEventId;
    }
}

using Platform.Connectors.S3;

namespace Platform.Connectors.Tests.S3;

/// <summary>Two sinks write one topic to a store without conditional writes.</summary>
public sealed class NameClaimTests
{
    [Theory]
    [InlineData("first", "second", 200)]
    [InlineData("second", "first", 200)]
    [InlineData("first", "second", 501)]
    public async Task A_sink_does_not_write_a_name_that_another_has_just_found_free(
        string slowName, string fastName, int conditionStatus)
    {
        var store = new StoreMock { ConditionStatus = conditionStatus };
        var isWriting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var mayWrite = new ManualResetEventSlim();
        using var fastServer = new RecordingServer { Respond = store.Respond };
        using var slowServer = new RecordingServer();
        slowServer.Respond = request =>
        {
            if (request.Body.Length > 0 && isWriting.TrySetResult())
                mayWrite.Wait(Eventually.Timeout);
            return store.Respond(request);
        };
        await using var slow = await StartAsync(slowServer, slowName, rival: fastName);
        await using var fast = await StartAsync(fastServer, fastName, rival: slowName);
        var writing = WriteAsync(slow, "slow");
        await isWriting.Task.WaitAsync(Eventually.Timeout);

        var wait = await Assert.ThrowsAsync<RetriableException>(() => WriteAsync(fast, "fast"));
        mayWrite.Set();
        await writing;
        var conflict = await Assert.ThrowsAsync<ConnectException>(() => fast.PutAsync());

        Assert.Contains($"The connector {slowName} is writing", wait.Message);
        Assert.Contains($"belongs to the connector {slowName}", conflict.Message);
        Assert.Equal("\"slow\"\n", Assert.Single(store.Objects).Value);
    }

    [Fact]
    public async Task Deleting_the_marker_of_a_stopped_sink_lets_the_other_continue()
    {
        var store = new StoreMock { ConditionStatus = 200 };
        using var server = new RecordingServer();
        server.Respond = request => request.Body.Contains("stopped") ? (503, "") : store.Respond(request);
        await using (var stopped = await StartAsync(server, "stopped", rival: "next"))
            await Assert.ThrowsAsync<RetriableException>(() => WriteAsync(stopped, "stopped"));
        var marker = Assert.Single(store.Objects).Key;
        await using var next = await StartAsync(server, "next", rival: "stopped");
        var wait = await Assert.ThrowsAsync<RetriableException>(() => WriteAsync(next, "next"));
        Assert.Contains($"delete s3:/{Uri.UnescapeDataString(marker)}", wait.Message);

        store.Objects.TryRemove(marker, out _);
        await next.PutAsync();

        Assert.Equal("\"next\"\n", Assert.Single(store.Objects).Value);
    }

    [Fact]
    public async Task A_marker_that_cannot_be_deleted_does_not_hide_the_owner_of_its_object()
    {
        var store = new StoreMock { ConditionStatus = 200, MayDelete = false };
        using var server = new RecordingServer { Respond = store.Respond };
        await using var first = await StartAsync(server, "first", rival: "second");
        await using var second = await StartAsync(server, "second", rival: "first");
        await WriteAsync(first, "a");

        var conflict = await Assert.ThrowsAsync<ConnectException>(() => WriteAsync(second, "b"));

        Assert.Contains("belongs to the connector first", conflict.Message);
        Assert.Equal("\"a\"\n", store.Content);
    }

    [Theory]
    [InlineData("s3.bucket.name", "bucket", "topics", "other, t", true)]
    [InlineData("aws.s3.bucket.name", "${file:s3:bucket}", "topics.regex", "t.*", true)]
    [InlineData("s3.bucket.name", "bucket", "topics", "other", false)]
    [InlineData("s3.bucket.name", "other", "topics", "t", false)]
    public async Task Only_a_sink_that_may_share_its_bucket_and_topic_writes_markers(
        string bucketKey, string bucket, string topicsKey, string topics, bool hasMarkers)
    {
        using var server = new RecordingServer { Respond = new StoreMock { ConditionStatus = 200 }.Respond };
        await using var sink = await StartAsync(server, "first", rival: "first");
        sink.OtherConnectors.Add(new Config(("name", "second"), (bucketKey, bucket), (topicsKey, topics)).Values);

        await WriteAsync(sink, "a");

        Assert.Equal(hasMarkers, server.Accepted.Any(request => request.Path.EndsWith(".claim")));
    }

    private static async Task<SinkTaskDriver> StartAsync(RecordingServer store, string name, string rival)
    {
        var config = new Config(("store.url", store.Url), ("s3.bucket.name", "bucket"), ("aws.access.key.id", "key"),
            ("aws.secret.access.key", "dummy"), ("format.class", S3Keys.Json), ("flush.size", "1"));
        var sink = new SinkTaskDriver(new S3SinkConnector(), new PluginContext(config) { ConnectorName = name });
        sink.OtherConnectors.Add(config.With([new("name", rival), new("topics", "t")]).Values);
        await sink.StartAsync();
        return sink;
    }

    private static async Task WriteAsync(SinkTaskDriver sink, string value)
    {
        await sink.PutAsync("t", (SchemaAndValue.Null, new SchemaAndValue(null, value)));
        await sink.PutAsync();
    }
}

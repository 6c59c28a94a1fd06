using Platform.Connectors.S3;

namespace Platform.Connectors.Tests.S3;

/// <summary>Two sinks of one topic share a bucket, and requests fail or are denied.</summary>
public sealed class NameClaimRetryTests
{
    [Fact]
    public async Task A_request_that_the_store_applies_late_does_not_replace_the_object_of_the_other_sink()
    {
        var store = new StoreMock { ConditionStatus = 200 };
        RecordingServer.Request? late = null;
        using var server = new RecordingServer();
        server.Respond = request =>
        {
            if (!request.Body.Contains("from b"))
                return store.Respond(request);
            late = request;
            return (504, "");
        };
        await using var a = await StartAsync(server, "a", rival: "b");
        await using var b = await StartAsync(server, "b", rival: "a");
        await Assert.ThrowsAsync<RetriableException>(() => WriteAsync(b, "from b"));
        await Assert.ThrowsAsync<RetriableException>(() => WriteAsync(a, "from a"));
        await Assert.ThrowsAsync<RetriableException>(() => b.PutAsync());

        var failure = await Record.ExceptionAsync(() => a.PutAsync());
        store.Respond(late!);

        Assert.True(failure is not null || store.Content.Contains("from a"), $"The store has {store.Content}");
    }

    [Fact]
    public async Task One_of_two_sinks_that_may_not_delete_their_markers_writes_the_name()
    {
        var store = new StoreMock { ConditionStatus = 200, MayDelete = false };
        var isDown = true;
        using var server = new RecordingServer();
        server.Respond = request => isDown && request.Method == "HEAD" ? (503, "") : store.Respond(request);
        await using var a = await StartAsync(server, "a", rival: "b");
        await using var b = await StartAsync(server, "b", rival: "a");
        await Assert.ThrowsAsync<RetriableException>(() => WriteAsync(a, "from a"));
        await Assert.ThrowsAsync<RetriableException>(() => WriteAsync(b, "from b"));
        isDown = false;

        for (var attempt = 0; attempt < 5; attempt++)
        {
            await Record.ExceptionAsync(() => a.PutAsync());
            await Record.ExceptionAsync(() => b.PutAsync());
        }

        Assert.Contains("from", store.Content);
    }

    [Fact]
    public async Task A_sink_that_retries_an_upload_sees_a_rival_that_was_created_meanwhile()
    {
        var store = new StoreMock { ConditionStatus = 200 };
        var isDown = true;
        var isWriting = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var mayWrite = new ManualResetEventSlim();
        using var newServer = new RecordingServer { Respond = store.Respond };
        using var oldServer = new RecordingServer();
        oldServer.Respond = request =>
        {
            if (isDown)
                return (503, "");
            if (request.Body.Length > 0 && isWriting.TrySetResult())
                mayWrite.Wait(Eventually.Timeout);
            return store.Respond(request);
        };
        await using var old = await StartAsync(oldServer, "old", rival: "old");
        await Assert.ThrowsAsync<RetriableException>(() => WriteAsync(old, "from old"));
        await using var added = await StartAsync(newServer, "added", rival: "old");
        old.OtherConnectors.Add(new Config(("name", "added"), ("s3.bucket.name", "bucket"), ("topics", "t")).Values);
        isDown = false;
        var retry = old.PutAsync();
        await isWriting.Task.WaitAsync(Eventually.Timeout);

        var failure = await Record.ExceptionAsync(() => WriteAsync(added, "from added"));
        mayWrite.Set();
        await retry;

        Assert.True(failure is not null || store.Content.Contains("from added"), $"The store has {store.Content}");
    }

    [Theory]
    [InlineData(412)]
    [InlineData(200)]
    public async Task A_sink_with_its_own_directory_leaves_no_markers(int conditionStatus)
    {
        var store = new StoreMock { ConditionStatus = conditionStatus, MayDelete = false };
        using var server = new RecordingServer { Respond = store.Respond };
        await using var sink = await StartAsync(server, "a", rival: "b", rivalDirectory: "other");

        for (var number = 0; number < 3; number++)
            await WriteAsync(sink, $"{number}");

        Assert.Equal(0, store.Objects.Keys.Count(key => key.EndsWith(".claim")));
    }

    private static async Task<SinkTaskDriver> StartAsync(
        RecordingServer store, string name, string rival, string rivalDirectory = "topics")
    {
        var config = new Config(("store.url", store.Url), ("s3.bucket.name", "bucket"), ("aws.access.key.id", "key"),
            ("aws.secret.access.key", "dummy"), ("format.class", S3Keys.Json), ("flush.size", "1"));
        var sink = new SinkTaskDriver(new S3SinkConnector(), new PluginContext(config) { ConnectorName = name });
        sink.OtherConnectors.Add(
            config.With([new("name", rival), new("topics", "t"), new("topics.dir", rivalDirectory)]).Values);
        await sink.StartAsync();
        return sink;
    }

    private static async Task WriteAsync(SinkTaskDriver sink, string value)
    {
        await sink.PutAsync("t", (SchemaAndValue.Null, new SchemaAndValue(null, value)));
        await sink.PutAsync();
    }
}

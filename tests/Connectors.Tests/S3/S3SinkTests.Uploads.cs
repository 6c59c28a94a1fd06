using Platform.Client.Admin;
using Platform.Connectors.S3;
using Platform.Protocol;
using Platform.Testing.S3;

namespace Platform.Connectors.Tests.S3;

// Concurrent uploads, and the objects of others.
public sealed partial class S3SinkTests
{
    private const string First = "topics/t/partition=3/t+3+0000000000.json";

    [Fact]
    public async Task A_successor_repeats_all_uploads_that_were_in_flight_with_their_bounds()
    {
        var answers = new TaskCompletionSource();
        await using var wire = new TroubledWire(s3.Server.Port);
        var crashed = await StartAsync(("flush.size", "2"), ("store.url", wire.Endpoint.ToString()));
        await DrainAsync(crashed, Orders(0, 8));
        wire.Down = async (_, cancellation) =>
        {
            await answers.Task.WaitAsync(cancellation);
            return true;
        };

        await crashed.PutAsync(Orders(8, 8));

        Assert.Equal(8, _offsets[Origin].Offset);
        await crashed.DisposeAsync();
        await DrainAsync(await StartAsync(("flush.size", "3")), Orders(8, 11));
        await AssertEachOffsetOnceAsync(19);
        Assert.Equal(Enumerable.Range(0, 9).Select(index => $"topics/t/partition=3/t+3+{2 * index:D10}.json"),
            await s3.Server.KeysAsync(_bucket));
    }

    [Fact]
    public async Task An_outage_during_several_uploads_costs_one_retry()
    {
        await using var wire = new TroubledWire(s3.Server.Port);
        var sink = await StartAsync(("flush.size", "1"), ("store.url", wire.Endpoint.ToString()));
        await DrainAsync(sink, Orders(0, 4));
        wire.Down = (_, _) => Task.FromResult(false);
        await sink.PutAsync(Orders(4, 4));
        await Assert.ThrowsAsync<RetriableException>(() => sink.PutAsync());
        wire.Down = TroubledWire.Pass;

        await sink.PutAsync();

        await AssertEachOffsetOnceAsync(8);
    }

    [Fact]
    public async Task The_archive_of_an_earlier_topic_stays_and_another_directory_takes_the_new_records()
    {
        var sink = await StartAsync(("flush.size", "2"));
        await DrainAsync(sink, Orders(0, 2));
        var archived = await TextAsync(First);
        _offsets.Clear();
        sink.TopicId = Uuid.Random();

        for (var start = 0; start < 2; start++)
        {
            await sink.StartAsync();
            var error = await Assert.ThrowsAsync<ConnectException>(() => DrainAsync(sink, Texts("a", "b")));
            Assert.Matches("earlier topic.*Set topics.dir", error.Message);
        }

        await DrainAsync(await StartAsync(("flush.size", "2"), ("topics.dir", "new")), Texts("a", "b"));
        Assert.Equal(archived, await TextAsync(First));
        Assert.Equal("\"a\"\n\"b\"\n", await TextAsync("new/t/partition=3/t+3+0000000000.json"));
    }

    [Fact]
    public async Task A_sink_replaces_its_own_objects_after_an_offset_reset_but_not_those_of_another_connector()
    {
        await DrainAsync(await StartAsync(("flush.size", "1")), Texts("a"));
        _offsets.Clear();
        await DrainAsync(await StartAsync(("flush.size", "1")), Texts("b"));
        var config = s3.ConfigFor(_bucket).With([new("format.class", S3Keys.Json), new("flush.size", "1")]);
        await using var other = new SinkTaskDriver(new S3SinkConnector(), config);
        await other.StartAsync();

        var error = await Assert.ThrowsAsync<ConnectException>(() => DrainAsync(other, Texts("c")));

        Assert.Contains("belongs to the connector", error.Message);
        Assert.Equal("\"b\"\n", await TextAsync(First));
    }

    [Theory]
    [InlineData("", "\"a\"\n", true)]
    [InlineData("", "older", false)]
    [InlineData("s3-upload:1:0", "older", true)]
    public async Task An_object_without_an_owner_is_accepted_if_it_is_equal_or_an_earlier_release_began_the_upload(
        string intent, string existing, bool isAccepted)
    {
        await s3.Server.WriteAsync(_bucket, First, Encoding.UTF8.GetBytes(existing));
        _offsets[Origin] = new OffsetAndMetadata(0, Metadata: intent);
        var sink = await StartAsync(("flush.size", "1"));

        var error = await Record.ExceptionAsync(() => DrainAsync(sink, Texts("a")));

        Assert.Equal(isAccepted, error is null);
        Assert.Equal(isAccepted ? "\"a\"\n" : existing, await TextAsync(First));
    }

    [Theory]
    [InlineData(200, "its origin is unknown")]
    [InlineData(403, "Grant s3:GetObject")]
    public async Task A_failed_condition_is_not_followed_by_a_plain_PUT(int headStatus, string problem)
    {
        using var store = new RecordingServer();
        store.Respond = request => request.Method == "HEAD" ? (headStatus, "")
            : (request.Headers["If-None-Match"] == "*" ? 412 : 200, "");
        var sink = await StartAsync(("flush.size", "1"), ("store.url", store.Url));

        var error = await Assert.ThrowsAsync<ConnectException>(() => DrainAsync(sink, Texts("a")));

        Assert.Contains(problem, error.Message);
        Assert.DoesNotContain(store.Accepted, request => request.Method == "PUT");
    }

    [Fact]
    public async Task An_object_that_only_the_condition_sees_is_not_overwritten()
    {
        using var store = new RecordingServer();
        store.Respond = request => request.Method == "HEAD" ? (404, "")
            : (request.Headers["If-None-Match"] == "*" ? 412 : 200, "");
        var sink = await StartAsync(("flush.size", "1"), ("store.url", store.Url));

        var error = await Assert.ThrowsAnyAsync<ConnectException>(() => DrainAsync(sink, Texts("a")));

        Assert.Contains("both as existing and as missing", error.Message);
        Assert.DoesNotContain(store.Accepted, request => request.Method == "PUT");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_upload_is_repeated_at_once_if_the_store_resets_its_connection(bool reachesStore)
    {
        await using var wire = new TroubledWire(s3.Server.Port) { Resets = true };
        var sink = await StartAsync(("flush.size", "1"), ("store.url", wire.Endpoint.ToString()));
        wire.BreakOnceAt("{\"id\":0,", reachesStore);

        await DrainAsync(sink, Orders(0, 1));

        await AssertEachOffsetOnceAsync(end: 1);
    }

    [Fact]
    public async Task The_URL_of_an_upload_has_no_query()
    {
        var store = new StoreMock();
        using var server = new RecordingServer { Respond = store.Respond };

        await DrainAsync(await StartAsync(("flush.size", "1"), ("store.url", server.Url)), Texts("a"));

        Assert.EndsWith(".json", Assert.Single(store.Objects).Key);
    }

    [Theory]
    [InlineData(412, 0)]
    [InlineData(501, 1)]
    [InlineData(200, 0)]
    [InlineData(200, 2)]
    public async Task An_object_stays_whatever_the_store_does_with_the_condition_and_moving_it_helps(
        int conditionStatus, int taken)
    {
        var store = new StoreMock { ConditionStatus = conditionStatus };
        using var server = new RecordingServer { Respond = store.Respond };
        var path = $"/{_bucket}/topics/t/partition%3D3/t%2B3%2B{taken:D10}.json";
        store.Objects[path] = "other";
        var sink = await StartAsync(("flush.size", "1"), ("store.url", server.Url));
        var records = Texts("a", "b", "c");

        var error = await Assert.ThrowsAsync<ConnectException>(() => DrainAsync(sink, records));

        Assert.Contains("move the existing objects and restart the task", error.Message);
        Assert.True(store.Objects.TryRemove(path, out var content));
        Assert.Equal("other", content);
        await sink.StartAsync();
        await DrainAsync(sink, records[(int)_offsets[Origin].Offset..]);
        Assert.Equal("\"a\"\n\"b\"\n\"c\"\n", store.Content);
    }

    [Theory]
    [InlineData(200)]
    [InlineData(501)]
    public async Task Without_conditional_writes_a_sink_fails_until_it_may_read(int conditionStatus)
    {
        var store = new StoreMock { ConditionStatus = conditionStatus, MayRead = false };
        using var server = new RecordingServer { Respond = store.Respond };
        var sink = await StartAsync(("flush.size", "1"), ("store.url", server.Url));
        var error = await Assert.ThrowsAsync<ConnectException>(() => DrainAsync(sink, Texts("a", "b")));
        Assert.Contains("s3:GetObject and s3:ListBucket", error.Message);

        store.MayRead = true;
        await sink.StartAsync();
        await DrainAsync(sink, Texts("a", "b")[(int)_offsets[Origin].Offset..]);

        Assert.Equal("\"a\"\n\"b\"\n", store.Content);
    }

    [Fact]
    public async Task A_sink_that_may_only_write_repeats_an_upload_once_it_has_GetObject()
    {
        var store = new StoreMock { MayRead = false };
        using var server = new RecordingServer { Respond = store.Respond };
        var sink = await StartAsync(("flush.size", "1"), ("store.url", server.Url));
        await DrainAsync(sink, Texts("a"));
        _offsets.Clear();
        await sink.StartAsync();
        var error = await Assert.ThrowsAsync<ConnectException>(() => DrainAsync(sink, Texts("a", "b")));
        Assert.Contains("Grant s3:GetObject, and restart", error.Message);

        store.MayRead = true;
        await sink.StartAsync();
        await DrainAsync(sink, Texts("a", "b"));

        Assert.Equal("\"a\"\n\"b\"\n", store.Content);
    }

    [Fact]
    public async Task A_task_that_failed_at_a_tombstone_archives_every_value_once_tombstones_are_ignored()
    {
        SinkRecord[] records = [.. Orders(0, 1), At(1, SchemaAndValue.Null), .. Orders(2, 1)];
        var failing = await StartAsync(("flush.size", "2"));
        var error = await Assert.ThrowsAsync<ConnectException>(() => DrainAsync(failing, records));
        Assert.Contains("behavior.on.null.values=ignore", error.Message);

        await DrainAsync(await StartAsync(("flush.size", "2"), ("behavior.on.null.values", "ignore")), records);

        Assert.Equal("{\"id\":0,\"status\":null}\n{\"id\":2,\"status\":null}\n", await TextAsync(First));
    }

    [Fact]
    public async Task A_task_with_corrected_credentials_archives_each_record_once()
    {
        var failing = await StartAsync(("flush.size", "2"), ("aws.secret.access.key", "wrong"));
        var error = await Assert.ThrowsAsync<ConnectException>(() => DrainAsync(failing, Orders(0, 4)));
        Assert.Contains("the credentials", error.Message);

        await DrainAsync(await StartAsync(("flush.size", "2")), Orders(0, 4));

        await AssertEachOffsetOnceAsync(4);
    }

    private static SinkRecord[] Texts(params string[] values) =>
        [.. values.Select((value, offset) => At(offset, SchemaAndValue.FromString(value)))];
}

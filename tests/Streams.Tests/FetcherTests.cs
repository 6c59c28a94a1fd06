using System.Text;
using Platform.Client.Consuming;
using Platform.Protocol.Messages;
using Platform.Streams.Records;
using Platform.Streams.Runtime;
using Platform.Streams.State;
using Platform.Streams.Storage;
using Platform.Streams.Topologies;
using Platform.Testing.Fakes;

namespace Platform.Streams.Tests;

/// <summary>A partition has two records, and its leader then loses the second one or throttles.</summary>
public sealed class FetcherTests : IAsyncLifetime
{
    private static readonly TopicPartition Input = new("in", 0);

    private readonly FakeCluster _cluster = new FakeCluster().WithTopic(Input.Topic);

    private ClientOptions Client => new() { BootstrapServers = _cluster.BootstrapServers };

    private FakePartition Log => _cluster[Input.Topic];

    public Task InitializeAsync()
    {
        Log.Append("kept");
        Log.Append("lost");
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task A_task_with_state_stops_at_a_truncation_and_finds_another_record_at_its_position()
    {
        var input = NewInput();
        await using var fetcher = new InputFetcher(new StreamsOptions { Client = Client }.ConsumerOptionsFor("test"));
        await using var admin = new AdminClient(Client);
        fetcher.Add(input, 0);
        await PollUntilAsync(offset: 1);
        Assert.Equal(input.LastFetched, (await FindAsync())!.Fingerprint);

        TruncateAndRegrow();

        var error = await Assert.ThrowsAsync<KafkaException>(() => PollUntilAsync(offset: 2));
        Assert.Contains("truncated", error.Message);
        Assert.NotEqual(input.LastFetched, (await FindAsync())!.Fingerprint);

        Task<FoundRecord?> FindAsync() => LookUpAsync(admin, new(Offset: 1, Hash: 0));

        Task PollUntilAsync(long offset) => Eventually.TrueAsync(async () =>
        {
            await fetcher.PollAsync(TimeSpan.FromMilliseconds(10), default);
            return input.LastFetched?.Offset == offset;
        });
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3_000)]
    [InlineData(10_000)]
    public async Task Queued_records_keep_their_bytes_when_later_fetches_reuse_the_memory(int length)
    {
        var processed = new List<string>();
        var input = NewInput((in record) => processed.Add(Encoding.UTF8.GetString(record.Value!.Value.Span)));
        await using var fetcher = new InputFetcher(new StreamsOptions { Client = Client }.ConsumerOptionsFor("test"));
        fetcher.Add(input, 2);
        var values = Enumerable.Range(0, 20).Select(number => new string((char)('a' + number), length)).ToList();

        foreach (var (index, value) in values.Index())
        {
            _cluster.Change(() => Log.Append(value));
            await Eventually.TrueAsync(async () =>
            {
                await fetcher.PollAsync(TimeSpan.FromMilliseconds(10), default);
                return input.LastFetched?.Offset == index + 2;
            });
        }
        while (!input.IsEmpty)
            input.ProcessNext();

        Assert.Equal(values, processed);
    }

    [Fact]
    public async Task A_query_of_a_client_fails_at_a_truncation()
    {
        await using var fetcher = new BatchFetcher(Client);
        using var first = await FetchAsync(fetcher, offset: 0);
        _cluster.Interfere<FetchRequest>(1, exchange =>
        {
            var response = FakeData.NoRecords(exchange);
            if (((FetchRequest)exchange.Request).Topics[0].Partitions[0].LastFetchedEpoch == 0)
                response.Responses[0].Partitions[0].DivergingEpoch = new() { Epoch = 0, EndOffset = 1 };
            return new Reaction.Respond(response);
        });

        var error = await Assert.ThrowsAsync<StreamsException>(() => FetchAsync(fetcher, offset: 2));

        Assert.Contains("truncated to offset 1", error.Message);
    }

    [Fact]
    public async Task A_query_of_a_client_does_not_continue_in_a_new_topic_of_the_same_name()
    {
        await using var fetcher = new BatchFetcher(Client);
        using var first = await FetchAsync(fetcher, offset: 0);
        _cluster.WithTopic("other").DeleteTopic(Input.Topic);
        _cluster.WithTopic("another").WithTopic(Input.Topic);
        _cluster.Change(() => Log.Append("a", "b", "c"));

        var error = await Assert.ThrowsAsync<StreamsException>(() => FetchAsync(fetcher, offset: 2));

        Assert.Contains("was deleted", error.Message);
    }

    [Fact]
    public async Task A_compacted_record_is_lost_if_a_record_of_an_earlier_leader_follows_its_offset()
    {
        await using var admin = new AdminClient(Client);
        Log.Batches.RemoveAt(0);
        var read = new RecordFingerprint(Offset: 0, Hash: 0) { LeaderEpoch = 0 };
        Assert.False((await LookUpAsync(admin, read))!.Contradicts(read));

        read = read with { LeaderEpoch = 1 };
        Assert.True((await LookUpAsync(admin, read))!.Contradicts(read));
    }

    [Fact]
    public void A_queued_record_keeps_the_leader_epoch_of_its_batch()
    {
        var input = NewInput();
        for (var offset = 0; offset < 3; offset++)
        {
            input.Add(new(Input, offset, Timestamp: 1, Key: null, Value: null, Headers: default));
            input.OnFetched(new(offset, Hash: 0) { LeaderEpoch = offset });
        }

        for (var offset = 0; offset < 3; offset++)
        {
            Assert.Equal(offset, input.Fingerprint!.Value.LeaderEpoch);
            input.ProcessNext();
        }
    }

    [Fact]
    public async Task A_standby_store_with_records_that_its_changelog_loses_is_obsolete()
    {
        using var directory = new TemporaryDirectory();
        using var state = StateDirectory.Open(directory.Path);
        var changelog = new Changelog(Input, state.OpenStore("app", "store"), TimeProvider.System);
        var log = new LogRange("id", 0, 3);
        changelog.Open(log);
        await using var reader = new ChangelogReader(new StreamsOptions { Client = Client }.ConsumerOptionsFor("test"));
        reader.Add(changelog);
        await PollUntilAsync(position: 2);
        Assert.False(changelog.IsObsolete(log));

        TruncateAndRegrow();

        await Assert.ThrowsAsync<KafkaException>(() => PollUntilAsync(position: 3));
        Assert.True(changelog.IsObsolete(log));

        Task PollUntilAsync(long position) => Eventually.TrueAsync(async () =>
        {
            await reader.PollAsync(TimeSpan.FromMilliseconds(10), default);
            return changelog.Position == position;
        });
    }

    [Fact]
    public async Task Throttling_does_not_use_up_the_retries()
    {
        _cluster.Interfere<FetchRequest>(3, static _ => new Reaction.Respond(new FetchResponse { ThrottleTimeMs = 1 }));
        const int LongerThanTheTimeoutMs = 600_000;
        await using var fetcher = new BatchFetcher(
            Client with { RetryBackoffMs = LongerThanTheTimeoutMs, RetryBackoffMaxMs = LongerThanTheTimeoutMs });

        using var fetched = await FetchAsync(fetcher, offset: 0);

        Assert.Equal(2, fetched.NextOffsetOf(Input));
    }

    private void TruncateAndRegrow() => _cluster.Change(() =>
    {
        Log.TruncateTo(1);
        Log.LeaderEpoch++;
        Log.Append("new", "newer");
    });

    private static InputPartition NewInput(RecordObserver? observer = null)
    {
        var topology = new Topology("app");
        topology.Stream<string, string>(Input.Topic);
        var environment = new TaskEnvironment { OpenGlobalStore = static _ => new MemoryByteStore() };
        var graph = new TaskGraph(topology.Plan.Subtopologies[0], environment, environment.OpenGlobalStore);
        return new(Input, graph) { FeedsState = true, Observer = observer };
    }

    private static Task<FoundRecord?> LookUpAsync(AdminClient admin, RecordFingerprint record) =>
        new RecordLookup(admin.Cluster)
            .FindAsync(Input, new("", 0, 2), record, IsolationLevel.ReadUncommitted, default);

    private static Task<FetchedBatches> FetchAsync(BatchFetcher fetcher, long offset) =>
        fetcher.FetchAsync(new() { [Input] = offset }, BatchFetcher.MaxBytes, default);
}

using Platform.Protocol.Messages;
using Platform.Streams.Runtime;
using Platform.Streams.State;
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
        var topology = new Topology("app");
        topology.Stream<string, string>(Input.Topic);
        var environment = new TaskEnvironment { OpenGlobalStore = static _ => new MemoryByteStore() };
        var graph = new TaskGraph(topology.Plan.Subtopologies[0], environment, environment.OpenGlobalStore);
        var input = new InputPartition(Input, graph) { FeedsState = true };
        await using var fetcher = new InputFetcher(new StreamsOptions { Client = Client }.ConsumerOptionsFor("test"));
        await using var admin = new AdminClient(Client);
        fetcher.Add(input, 0);
        await PollUntilAsync(offset: 1);
        Assert.Equal(input.LastFetched, (await FindAsync())!.Fingerprint);

        _cluster.Change(() =>
        {
            Log.TruncateTo(1);
            Log.LeaderEpoch++;
            Log.Append("new", "newer");
        });

        var error = await Assert.ThrowsAsync<KafkaException>(() => PollUntilAsync(offset: 2));
        Assert.Contains("truncated", error.Message);
        Assert.NotEqual(input.LastFetched, (await FindAsync())!.Fingerprint);

        Task<FoundRecord?> FindAsync() => new RecordLookup(admin.Cluster).FindAsync(Input, new("", 0, 2), 1, default);

        Task PollUntilAsync(long offset) => Eventually.TrueAsync(async () =>
        {
            await fetcher.PollAsync(TimeSpan.FromMilliseconds(10), default);
            return input.LastFetched?.Offset == offset;
        });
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
    public async Task Throttling_does_not_use_up_the_retries()
    {
        _cluster.Interfere<FetchRequest>(3, static _ => new Reaction.Respond(new FetchResponse { ThrottleTimeMs = 1 }));
        const int LongerThanTheTimeoutMs = 600_000;
        await using var fetcher = new BatchFetcher(
            Client with { RetryBackoffMs = LongerThanTheTimeoutMs, RetryBackoffMaxMs = LongerThanTheTimeoutMs });

        using var fetched = await FetchAsync(fetcher, offset: 0);

        Assert.Equal(2, fetched.NextOffsetOf(Input));
    }

    private static Task<FetchedBatches> FetchAsync(BatchFetcher fetcher, long offset) =>
        fetcher.FetchAsync(new() { [Input] = offset }, BatchFetcher.MaxBytes, default);
}

using Platform.Client.Producing;
using Platform.Protocol.Records;
using Platform.Streams.Runtime;
using Platform.Streams.State;
using Platform.Streams.Topologies;

namespace Platform.Streams.Tests.Cluster;

[Trait("Suite", "Slow")]
public sealed class BoundedWorkTests(StreamsBroker broker) : IClassFixture<StreamsBroker>, IAsyncLifetime
{
    private readonly Deployment _deployment = new(broker.BootstrapServers);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _deployment.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_slow_function_commits_results_long_before_its_backlog_ends(bool followsAggregate)
    {
        const int Records = 1_000;
        var input = await _deployment.CreateTopicAsync("in", partitions: 1);
        var output = await _deployment.CreateTopicAsync("out", partitions: 1);
        await _deployment.ProduceAsync(input, Records, count: 1);
        var topology = new Topology(_deployment.Id);
        var stream = topology.Stream<string, string?>(input);
        if (followsAggregate)
            stream = stream.GroupByKey().Reduce(static (_, latest) => latest).ToStream();
        var calls = 0;
        stream.Peek((_, _) =>
        {
            Thread.Sleep(10);
            Assert.True(++calls < Records / 10);
        }).To(output);

        var options = _deployment.Options with { ProcessingGuarantee = ProcessingGuarantee.ExactlyOnce };
        await Assert.ThrowsAnyAsync<Exception>(() => new StreamApp(topology, options).RunAsync(default));

        var committed = await _deployment.Admin.ListGroupOffsetsAsync(_deployment.Id, requireStable: true);
        Assert.InRange(Assert.Single(committed).Value.Offset, 1, Records / 10);
    }

    [Fact]
    public async Task Compressed_input_is_decoded_only_as_far_as_the_budget_allows()
    {
        const int Partitions = 8, Records = 400, RecordBytes = 100_000, FetchBytes = 200_000;
        var topic = await _deployment.CreateTopicAsync("in", Partitions);
        var lz4 = ProducerOptions.From(_deployment.Options.Client) with { CompressionType = CompressionType.Lz4 };
        await using var producer = new KafkaProducer(lz4);
        for (var index = 0; index < Records; index++)
            await producer.SendAsync(new(topic, new byte[RecordBytes]) { Partition = index % Partitions });
        var topology = new Topology(_deployment.Id);
        topology.Stream<byte[], byte[]>(topic);
        var environment = new TaskEnvironment { OpenGlobalStore = static _ => new MemoryByteStore() };
        var graph = new TaskGraph(topology.Plan.Subtopologies[0], environment, environment.OpenGlobalStore);
        var inputs = Enumerable.Range(0, Partitions).Select(at => new InputPartition(new(topic, at), graph)).ToList();
        await using var fetcher =
            new InputFetcher(_deployment.Options.ConsumerOptionsFor("test") with { FetchMaxBytes = FetchBytes });
        inputs.ForEach(input => fetcher.Add(input, 0));
        using var limit = new CancellationTokenSource(Eventually.Timeout);

        for (var processed = 0; processed < Records;)
        {
            await fetcher.PollAsync(TimeSpan.FromMilliseconds(1), limit.Token);
            Assert.InRange(inputs.Sum(static input => input.QueuedBytes), 0, 3 * FetchBytes);
            if (inputs.Find(static input => !input.IsEmpty) is not { } next)
                continue;
            next.ProcessNext();
            processed++;
        }
    }

    [Fact]
    public async Task With_an_idle_time_a_join_waits_for_a_row_that_is_produced_late()
    {
        var orders = await _deployment.CreateTopicAsync("orders", partitions: 1);
        var users = await _deployment.CreateTopicAsync("users", partitions: 1);
        var output = await _deployment.CreateTopicAsync("out", partitions: 1);
        var topology = new Topology(_deployment.Id);
        topology.Stream<string, string>(orders)
            .LeftJoin(topology.Table<string, string>(users), static (_, city) => city ?? "unknown").To(output);
        var now = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await _deployment.ProduceAsync(orders, [("ann", "tea", now)]);
        var instance = _deployment.Start(topology, _deployment.Options with { MaxTaskIdle = TimeSpan.FromHours(1) });
        await Eventually.TrueAsync(() => instance.App.Metrics.Lag == 1);

        await _deployment.ProduceAsync(users, [("ann", "Oslo", now), ("ann", "Rome", now + 1)]);

        Assert.Equal([("ann", "Oslo")], await _deployment.ReadUntilAsync<string>(output, static all => all.Count > 0));
    }
}

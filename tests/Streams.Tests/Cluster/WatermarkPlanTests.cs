using System.Text;
using Platform.Client.Producing;

namespace Platform.Streams.Tests.Cluster;

/// <summary>Backlogs in which a step before the window delays results, or a window depends on another.</summary>
public sealed class WatermarkPlanTests(StreamsBroker broker) : IClassFixture<StreamsBroker>
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_rollup_of_final_results_drops_nothing(bool repartitionsTwice)
    {
        await using var deployment = new Deployment(broker.BootstrapServers);
        var input = await deployment.CreateTopicAsync("in", partitions: 2);
        var output = await deployment.CreateTopicAsync("out", partitions: 1);
        var dense = Enumerable.Range(0, 4_000).Select(index => Record(input, 0, "dense", 25L * index));
        var sparse = Enumerable.Range(0, 100).Select(index => Record(input, 1, "sparse", 1_000L * index));
        await deployment.ProduceAsync([.. dense, .. sparse]);
        await deployment.ProduceAsync(
        [
            Record(input, 0, "dense", 200_000), Record(input, 1, "sparse", 200_000),
            Record(input, 0, "dense", 300_000), Record(input, 1, "sparse", 300_000),
        ]);
        var topology = new Topology(deployment.Id);
        var stream = topology.Stream<string, string>(input).Where(static (_, _) => Slowly());
        var groups = repartitionsTwice ? stream.GroupBy(static value => value) : stream.GroupByKey();
        var seconds = groups.Tumbling(Second, grace: 5 * Second).EmitFinal().Count().ToStream();
        var rollup = seconds.SelectKey(static (_, _) => "all").GroupByKey().Tumbling(10 * Second, grace: 2 * Second);
        Starts(rollup.EmitFinal().Count()).To(output);

        var instance = deployment.Start(topology);

        var results = await deployment.ReadUntilAsync<long>(output, static rows => rows.Count >= 10);
        Assert.Equal(
            $"0 late: {string.Join(' ', Enumerable.Repeat(20, 10))}",
            $"{instance.App.Metrics.LateRecords} late: {string.Join(' ', results.Select(static row => row.Value))}");
    }

    [Fact]
    public async Task A_window_after_a_left_join_drops_no_unmatched_record()
    {
        await using var deployment = new Deployment(broker.BootstrapServers);
        var input = await deployment.CreateTopicAsync("in", partitions: 2);
        var right = await deployment.CreateTopicAsync("right", partitions: 2);
        var output = await deployment.CreateTopicAsync("out", partitions: 1);
        var dense = Enumerable.Range(0, 4_400).Select(index => Record(input, 0, "dense", 25L * index));
        var sparse = Enumerable.Range(0, 110).Select(index => Record(input, 1, "sparse", 1_000L * index));
        await deployment.ProduceAsync([.. dense, .. sparse]);
        var topology = new Topology(deployment.Id);
        var joined = topology.Stream<string, string>(input).Where(static (_, _) => Slowly()).LeftJoin(
            topology.Stream<string, string>(right), JoinWindows.Within(5 * Second, TimeSpan.Zero), static (_, _) => 1L);
        var windows = joined.SelectKey(static (_, _) => "all").GroupByKey().Tumbling(10 * Second, grace: 2 * Second);
        Starts(windows.EmitFinal().Count()).To(output);

        var instance = deployment.Start(topology);

        await deployment.ReadUntilAsync<long>(output, static rows => rows.Count >= 10);
        Assert.Equal(0, instance.App.Metrics.LateRecords);
    }

    [Fact]
    public async Task A_lagging_task_flushes_its_cached_table_before_it_closes_windows()
    {
        await using var deployment = new Deployment(broker.BootstrapServers);
        var input = await deployment.CreateTopicAsync("in", partitions: 2);
        var output = await deployment.CreateTopicAsync("out", partitions: 1);
        const int Records = 6_000;
        await deployment.ProduceAsync(Enumerable.Range(0, Records)
            .Select(index => Record(input, index % 100 == 99 ? 1 : 0, $"{index}", 1_000L * index)));
        var topology = new Topology(deployment.Id);
        var stream = topology.Stream<string, string>(input).SelectKey(static (_, value) => value)
            .Repartition(partitions: 1).Where(static (_, _) => Slowly());
        var updates = stream.GroupByKey().Count().ToStream();
        Starts(updates.GroupByKey().Tumbling(Second, TimeSpan.Zero).Count()).To(output);

        var instance = deployment.Start(topology, deployment.Options with { CommitInterval = 2 * Second });

        await deployment.ReadUntilAsync<long>(output, rows => rows.Count + instance.App.Metrics.LateRecords >= Records);
        Assert.Equal(0, instance.App.Metrics.LateRecords);
    }

    [Fact]
    public async Task A_window_waits_for_the_task_of_an_added_partition()
    {
        await using var deployment = new Deployment(broker.BootstrapServers);
        var input = await deployment.CreateTopicAsync("in", partitions: 1);
        var output = await deployment.CreateTopicAsync("out", partitions: 1);
        await deployment.ProduceAsync([Record(input, 0, "a", 0), Record(input, 0, "a", 1_000)]);
        deployment.Start(FinalCounts(deployment, input, output));
        await deployment.ReadUntilAsync<long>(output, static rows => rows.Count == 1);

        await deployment.Admin.CreatePartitionsAsync([new NewPartitions(input, 2)]).ThrowIfAnyFailed();
        await Eventually.EqualAsync(2, async () => (await deployment.Admin.DescribeTopicAsync(input)).Partitions.Count);
        await deployment.ProduceAsync([Record(input, 1, "a", 1_500), Record(input, 0, "a", 2_000)]);

        var results = await deployment.ReadUntilAsync<long>(output, static rows => rows.Count == 2);
        Assert.Equal([("0", 1L), ("1000", 2L)], results);
    }

    [Fact]
    public async Task A_sliding_window_has_no_record_from_before_its_start()
    {
        await using var deployment = new Deployment(broker.BootstrapServers);
        var input = await deployment.CreateTopicAsync("in", partitions: 2);
        var output = await deployment.CreateTopicAsync("out", partitions: 1);
        await using var open = await OpenTransactionAsync(deployment);
        await open.SendAsync(Record(input, 0, "a", 103));
        await open.SendAsync(Record(input, 0, "a", 102));
        await open.SendAsync(Record(input, 0, "b", 1_000));
        await deployment.ProduceAsync(
            [Record(input, 1, "a", 98), Record(input, 1, "b", 108), Record(input, 1, "a", 100)]);
        var topology = new Topology(deployment.Id);
        var groups = topology.Stream<string, string>(input).SelectKey(static (_, value) => value)
            .Repartition(partitions: 1).GroupByKey();
        groups.Sliding(TimeSpan.FromMilliseconds(10), TimeSpan.Zero).EmitFinal().Count().ToStream()
            .SelectKey(static (window, _) => $"{window.Key}@{window.Start}").To(output);
        var instance = deployment.Start(topology);
        await Eventually.EqualAsync(6L, () => Task.FromResult(instance.App.Metrics.ProcessedRecords));

        await open.CommitTransactionAsync();

        var results = await deployment.ReadUntilAsync<long>(output, static rows => rows.Exists(IsLast));
        Assert.Equal(1, results.Find(IsLast).Value);

        static bool IsLast((string Key, long Value) row) => row.Key == "a@103";
    }

    [Fact]
    public async Task A_stream_that_fills_the_fetch_budget_does_not_starve_the_table_that_it_waits_for()
    {
        await using var deployment = new Deployment(broker.BootstrapServers);
        var input = await deployment.CreateTopicAsync("in", partitions: 1);
        var rows = await deployment.CreateTopicAsync("rows", partitions: 2);
        var output = await deployment.CreateTopicAsync("out", partitions: 1);
        const int Keys = 5_000;
        await deployment.ProduceAsync(Enumerable.Range(0, Keys).Select(key => Record(rows, key % 2, $"{key}", key)));
        await deployment.ProduceAsync(Enumerable.Range(0, Keys).Select(key => Record(input, 0, $"{key}", Keys)));
        var topology = new Topology(deployment.Id);
        var table = topology.Stream<string, string>(rows).GroupBy(static value => value).Count();
        topology.Stream<string, string>(input).LeftJoin(table, static (_, count) => count).To(output);

        deployment.Start(topology, deployment.Options with
        {
            ConfigureConsumer = static consumer => consumer with { FetchMaxBytes = 1_000 },
        });

        var results = await deployment.ReadUntilAsync<long>(output, static results => results.Count == Keys);
        Assert.Equal(Keys, results.Sum(static result => result.Value));
    }

    private static async Task<KafkaProducer> OpenTransactionAsync(Deployment deployment)
    {
        var producer = new KafkaProducer(ProducerOptions.From(deployment.Options.Client) with
        {
            TransactionalId = deployment.Id,
            TransactionTimeoutMs = 600_000,
        });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        return producer;
    }

    private static Topology FinalCounts(Deployment deployment, string input, string output)
    {
        var topology = new Topology(deployment.Id);
        var groups = topology.Stream<string, string>(input).Repartition(partitions: 1).GroupByKey();
        Starts(groups.Tumbling(Second, TimeSpan.Zero).EmitFinal().Count()).To(output);
        return topology;
    }

    // Makes the backlog outlast several watermarks.
    private static bool Slowly()
    {
        Thread.Sleep(1);
        return true;
    }

    private static KStream<string, long> Starts(KTable<Windowed<string>, long> counts) =>
        counts.ToStream().SelectKey(static (window, _) => $"{window.Start}");

    private static ProducerRecord Record(string topic, int partition, string key, long timestamp) =>
        new(topic, Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(key))
        {
            Partition = partition,
            Timestamp = timestamp,
        };
}

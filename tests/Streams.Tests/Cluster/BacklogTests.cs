namespace Platform.Streams.Tests.Cluster;

/// <summary>An application starts with a backlog whose timestamps are in order across the partitions.</summary>
public sealed class BacklogTests(StreamsBroker broker) : IClassFixture<StreamsBroker>
{
    private const int Records = 30_000;
    private const int RecordsPerWindow = 1_000;

    // A topology without a join or a merge does not wait for a partition that is at its end.
    [Theory]
    [InlineData(3, 0)]
    [InlineData(12, 3_600)]
    public async Task No_record_is_late_for_a_window_behind_a_repartition_topic(int partitions, int maxIdleSeconds)
    {
        await using var deployment = new Deployment(broker.BootstrapServers);
        var input = await deployment.CreateTopicAsync("in", partitions);
        var output = await deployment.CreateTopicAsync("out", partitions: 1);
        var firstMs = (DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 3_600) * 1_000;
        await deployment.ProduceAsync(
            input, Enumerable.Range(0, Records + 1).Select(index => ($"{index}", "all", (long?)firstMs + index)));
        var topology = new Topology(deployment.Id);
        topology.Stream<string, string>(input).GroupBy(static value => value)
            .Tumbling(TimeSpan.FromMilliseconds(RecordsPerWindow), TimeSpan.Zero).Count()
            .ToStream().SelectKey(static (window, _) => $"{window.Start}").To(output);
        var options = deployment.Options with { MaxTaskIdle = TimeSpan.FromSeconds(maxIdleSeconds) };

        var instance = deployment.Start(topology, options);

        var last = $"{firstMs + Records}";
        var counts = await deployment.ReadUntilAsync<long>(output, rows => rows.Exists(row => row.Key == last));
        var totals = counts.Where(row => row.Key != last).GroupBy(row => row.Key, (_, rows) => rows.Last().Value);
        Assert.Equal(Records, totals.Sum());
        Assert.Equal(0, instance.App.Metrics.LateRecords);
    }
}

namespace Platform.Streams.Tests.Cluster;

/// <summary>A scenario that runs on each kind of cluster.</summary>
internal static class SharedWork
{
    private const int Keys = 30;

    /// <summary>Instances come and go, and the last one has no local state. Each count must be sent exactly once.</summary>
    public static async Task CountsExactlyOnceAsync(string bootstrapServers, StreamsGroupProtocol protocol = StreamsGroupProtocol.Automatic)
    {
        await using var deployment = new Deployment(bootstrapServers);
        var input = await deployment.CreateTopicAsync("in", partitions: 2);
        var output = await deployment.CreateTopicAsync("out");
        var topology = new Topology(deployment.Id);
        topology.Stream<string, string>(input).GroupBy(static value => value).Count().To(output);
        var options = deployment.Options with { ProcessingGuarantee = ProcessingGuarantee.ExactlyOnce, CacheBytes = 0, GroupProtocol = protocol };

        var first = deployment.Start(topology, options);
        await deployment.ProduceAsync(input, Keys, 10);
        await deployment.CountsAsync(output, Keys, 10);
        var second = deployment.Start(topology, options);
        await deployment.ProduceAsync(input, Keys, 10);
        await second.RunsTasksAsync(2);
        await first.StopAsync();
        await deployment.ProduceAsync(input, Keys, 10);
        await second.StopAsync();
        deployment.DeleteLocalState();
        deployment.Start(topology, options);
        await deployment.ProduceAsync(input, Keys, 10);

        var results = await deployment.ReadUntilAsync<long>(output, static records => records.Count(static record => record.Value == 40) >= Keys);
        Assert.All(results.GroupBy(static record => record.Key), static key =>
            Assert.Equal(Enumerable.Range(1, 40), key.Select(static record => (int)record.Value)));
    }
}

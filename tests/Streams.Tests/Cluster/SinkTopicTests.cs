namespace Platform.Streams.Tests.Cluster;

[Trait("Suite", "Slow")]
public sealed class SinkTopicTests(StreamsBroker broker) : IClassFixture<StreamsBroker>, IAsyncLifetime
{
    private readonly Deployment _deployment = new(broker.BootstrapServers);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _deployment.DisposeAsync();

    [Fact]
    public async Task A_missing_sink_is_reported_and_not_created()
    {
        var topology = new Topology(_deployment.Id);
        var input = await _deployment.CreateTopicAsync("in");
        topology.Stream<string, string>(input).To("absent");
        await _deployment.ProduceAsync(input, keys: 1, count: 1);

        Assert.StartsWith("The sink topic absent does not exist.", await _deployment.Start(topology).FailureAsync());
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, (await _deployment.Admin.DescribeTopicsAsync(["absent"]))[0].Error);
    }

    [Fact]
    public async Task A_result_that_the_sink_would_reject_stops_the_application_with_its_source_offset()
    {
        var topology = new Topology(_deployment.Id);
        var input = await _deployment.CreateTopicAsync("in", partitions: 1);
        topology.Stream<string, string>(input, timestamp: static value => DateTimeOffset.UtcNow.AddHours(value == "bad" ? 2 : 0))
            .To(await _deployment.CreateTopicAsync("out"));
        await _deployment.ProduceAsync(input, [("k", "good", null), ("k", "bad", null), ("k", "good", null)]);

        Assert.Matches($"at offset 1 of {input}-0 .*message.timestamp.after.max.ms", await _deployment.Start(topology).FailureAsync());
    }

    [Theory]
    [InlineData(ProcessingGuarantee.AtLeastOnce)]
    [InlineData(ProcessingGuarantee.ExactlyOnce)]
    public async Task A_rejection_by_the_broker_names_the_uncommitted_offsets(ProcessingGuarantee guarantee)
    {
        var topology = new Topology(_deployment.Id);
        var input = await _deployment.CreateTopicAsync("in", partitions: 1);
        var output = $"{_deployment.Id}-out";
        var limit = new Dictionary<string, string?> { ["max.message.bytes"] = "1000" };
        await _deployment.Admin.CreateTopicsAsync([new NewTopic(output, 1, 1) { Configs = limit }]).ThrowIfAnyFailed();
        topology.Stream<string, string>(input).To(output);
        await _deployment.ProduceAsync(input, [("k", new Random(1).GetHexString(10_000), null)]);

        // Only the broker checks the size of compressed records.
        var instance = _deployment.Start(topology, _deployment.Options with
        {
            ProcessingGuarantee = guarantee,
            ConfigureProducer = static producer => producer with { CompressionType = Protocol.Records.CompressionType.Gzip },
        });

        Assert.Contains($"offsets 0 to 0 of {input}-0", await instance.FailureAsync());
    }
}

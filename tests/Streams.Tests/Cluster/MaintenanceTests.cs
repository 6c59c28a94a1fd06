using Platform.Client.Serialization;

namespace Platform.Streams.Tests.Cluster;

/// <summary>Planned events neither repeat the input of an at-least-once count nor stop it.</summary>
[Trait("Suite", "Slow")]
public sealed class MaintenanceTests
{
    private const int Keys = 5;

    private static Dictionary<string, string> Settings => new()
    {
        ["group.streams.initial.rebalance.delay.ms"] = "0",
        ["group.streams.min.heartbeat.interval.ms"] = "100",
        ["group.streams.heartbeat.interval.ms"] = "100",
        ["offsets.topic.num.partitions"] = "1",
        ["offsets.topic.replication.factor"] = "1",
    };

    [Fact]
    public async Task A_broker_that_is_down_for_longer_than_the_timeouts_repeats_no_uncommitted_input()
    {
        var settings = Settings;
        settings["listeners"] = $"PLAINTEXT://127.0.0.1:{Ports.Free()},CONTROLLER://127.0.0.1:0";
        await using var cluster = await TestCluster.StartAsync(["broker,controller"], settings);
        await using var deployment = new Deployment(cluster.BootstrapServers);
        var (input, output) = await CreateTopicsAsync(deployment);
        var options = WithoutCommits(deployment);
        options = options with { Client = options.Client with { DefaultApiTimeoutMs = 1_000 } };
        var instance = deployment.Start(RegroupedCount(deployment, input, output), options);
        await deployment.ProduceAsync(input, Keys, count: 1);
        await deployment.CountsAsync(output, Keys, 1);

        await cluster.StopAsync(1);
        await Eventually.TrueAsync(() => instance.App.LastingError is not null);
        await cluster.StartAsync(1);

        await AssertEachCountOnceAsync(deployment, input, output);
    }

    [Fact]
    public async Task A_changelog_that_is_offline_for_longer_than_the_session_timeout_repeats_no_input()
    {
        var settings = Settings;
        settings["group.streams.min.session.timeout.ms"] = settings["group.streams.session.timeout.ms"] = "8000";
        await using var cluster = await TestCluster.StartBrokersAsync(1, settings);
        await using var deployment = new Deployment(cluster.BootstrapServers);
        var (input, output) = await CreateTopicsAsync(deployment);
        var topology = RegroupedCount(deployment, input, output);
        var options = deployment.Options with { CacheBytes = 0 };
        var instance = deployment.Start(topology, options);
        await deployment.ProduceAsync(input, Keys, count: 1);
        // The results precede their commit, which must not be the one that waits for the changelog.
        await Eventually.EqualAsync(2L * Keys, async () =>
            (await deployment.Admin.ListGroupOffsetsAsync(deployment.Id)).Sum(static one => one.Value.Offset));
        await cluster.AddBrokerAsync(2);
        var store = topology.Plan.Subtopologies.SelectMany(static part => part.StateNames).Single();
        await ReassignAsync(deployment, topology.Plan.ChangelogOf(store), broker: 2);

        await cluster.StopAsync(2);
        await deployment.ProduceAsync(input, Keys, count: 1);
        await Eventually.TrueAsync(async () => await deployment.RecordsInAsync(output) > Keys);
        // The waiting instance gets a new assignment, and reports an error after 10 seconds.
        var other = deployment.Start(topology, options with { StateDirectory = $"{options.StateDirectory}/other" });
        await Eventually.TrueAsync(() => instance.App.LastingError is not null);
        await cluster.StartAsync(2);

        await other.RunsTasksAsync(1);
        await AssertTwoRecordsOfEachKeyAsync(deployment, input, output);
    }

    [Fact]
    public async Task A_record_that_waits_for_the_schema_registry_repeats_none_before_it()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"], Settings);
        await using var deployment = new Deployment(cluster.BootstrapServers);
        var (input, output) = await CreateTopicsAsync(deployment);
        var values = new UnavailableOnce(atCall: Keys + 2);
        deployment.Start(RegroupedCount(deployment, input, output, values), WithoutCommits(deployment));
        await deployment.ProduceAsync(input, Keys, count: 1);
        await deployment.CountsAsync(output, Keys, 1);

        await AssertEachCountOnceAsync(deployment, input, output);

        Assert.True(values.HasFailed);
    }

    [Fact]
    public async Task A_result_that_waits_for_the_schema_registry_repeats_none_before_it()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"], Settings);
        await using var deployment = new Deployment(cluster.BootstrapServers);
        var (input, output) = await CreateTopicsAsync(deployment);
        var values = new UnavailableOnce(atCall: Keys + 2);
        var topology = RegroupedCount(deployment, input, output);
        var copy = await deployment.CreateTopicAsync("copy", partitions: 1);
        topology.Stream<string, string>(input).To(copy, valueSerde: values);
        deployment.Start(topology, WithoutCommits(deployment));
        await deployment.ProduceAsync(input, Keys, count: 1);
        await deployment.CountsAsync(output, Keys, 1);

        await AssertEachCountOnceAsync(deployment, input, output);

        Assert.True(values.HasFailed);
    }

    [Fact]
    public async Task A_stopped_count_continues_after_its_expired_input_has_moved_to_another_broker()
    {
        await using var cluster = await TestCluster.StartBrokersAsync(2, Settings);
        await using var deployment = new Deployment(cluster.BootstrapServers);
        var (input, output) = await CreateTopicsAsync(deployment);
        var topology = RegroupedCount(deployment, input, output);
        var instance = deployment.Start(topology, deployment.Options with { CacheBytes = 0 });
        await deployment.ProduceAsync(input, Keys, count: 1);
        await deployment.CountsAsync(output, Keys, 1);
        await instance.StopAsync();
        var partition = new TopicPartition(input, 0);
        await deployment.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [partition] = Keys });

        await ReassignAsync(deployment, input, broker: 3 - (await ReplicasAsync(deployment, input))[0]);
        deployment.Start(topology, deployment.Options with { CacheBytes = 0 });

        await AssertEachCountOnceAsync(deployment, input, output);
    }

    private static async Task<IReadOnlyList<int>> ReplicasAsync(Deployment deployment, string topic) =>
        (await deployment.Admin.DescribeTopicAsync(topic)).Partitions[0].Replicas;

    private static async Task ReassignAsync(Deployment deployment, string topic, int broker)
    {
        var reassignment = new Dictionary<TopicPartition, IReadOnlyList<int>?> { [new(topic, 0)] = [broker] };
        await deployment.Admin.AlterPartitionReassignmentsAsync(reassignment).ThrowIfAnyFailed();
        await Eventually.TrueAsync(async () => (await ReplicasAsync(deployment, topic)).SequenceEqual([broker]));
    }

    private static async Task<(string Input, string Output)> CreateTopicsAsync(Deployment deployment) =>
        (await deployment.CreateTopicAsync("in", partitions: 1), await deployment.CreateTopicAsync("out", partitions: 1));

    private static StreamsOptions WithoutCommits(Deployment deployment) =>
        deployment.Options with { CommitInterval = TimeSpan.FromHours(1), CacheBytes = 0 };

    private static Topology RegroupedCount(
        Deployment deployment, string input, string output, ISerde<string>? values = null)
    {
        var topology = new Topology(deployment.Id);
        topology.Stream<string, string>(input, valueSerde: values).GroupBy(static value => value).Count().To(output);
        return topology;
    }

    // The first record of each key has been counted.
    private static async Task AssertEachCountOnceAsync(Deployment deployment, string input, string output)
    {
        await deployment.ProduceAsync(input, Keys, count: 1);
        await AssertTwoRecordsOfEachKeyAsync(deployment, input, output);
    }

    // Each key has two records. The key "end" follows all repeated records.
    private static async Task AssertTwoRecordsOfEachKeyAsync(Deployment deployment, string input, string output)
    {
        await deployment.ProduceAsync(input, [("end", "end", null)]);
        var results = await deployment.ReadUntilAsync<long>(output, all => all.Exists(static one => one.Key == "end"));
        var byKey = results.Where(static result => result.Key != "end").ToLookup(static result => result.Key);
        Assert.Equal(Keys, byKey.Count);
        Assert.All(byKey, key => Assert.Equal([1, 2], key.Select(static result => result.Value)));
    }

    private sealed class UnavailableOnce(int atCall) : ISerde<string>
    {
        private readonly ISerde<string> _text = Serdes.For<string>();
        private int _calls;

        public bool HasFailed => _calls >= atCall;

        public ValueTask<byte[]?> SerializeAsync(
            string value, SerializationContext context, CancellationToken cancellation)
        {
            Call();
            return _text.SerializeAsync(value, context, cancellation);
        }

        public ValueTask<string> DeserializeAsync(
            ReadOnlyMemory<byte>? data, SerializationContext context, CancellationToken cancellation)
        {
            Call();
            return _text.DeserializeAsync(data, context, cancellation);
        }

        private void Call()
        {
            if (Interlocked.Increment(ref _calls) == atCall)
                throw new SerializationException("The schema registry is unreachable.") { IsRetriable = true };
        }
    }
}

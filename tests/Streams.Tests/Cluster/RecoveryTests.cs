namespace Platform.Streams.Tests.Cluster;

/// <summary>An exactly-once count whose local store or group membership is out of date.</summary>
[Trait("Suite", "Slow")]
public sealed class RecoveryTests(StreamsBroker broker) : IClassFixture<StreamsBroker>, IAsyncLifetime
{
    private const int Keys = 5;

    private readonly Deployment _deployment = new(broker.BootstrapServers);
    private string _input = "";
    private string _output = "";

    private string Changelog => $"{_deployment.Id}-aggregate-{_input}-changelog";

    private StreamsOptions Options => _deployment.Options with { ProcessingGuarantee = ProcessingGuarantee.ExactlyOnce, CacheBytes = 0 };

    public async Task InitializeAsync()
    {
        _input = await _deployment.CreateTopicAsync("in", partitions: 1);
        _output = await _deployment.CreateTopicAsync("out");
    }

    public async Task DisposeAsync() => await _deployment.DisposeAsync();

    [Fact]
    public async Task A_store_that_is_behind_reads_only_the_rest_of_its_changelog_before_the_first_input()
    {
        await CountUpToAsync(1, Options);
        var partition = new TopicPartition(Changelog, 0);
        var end = (await _deployment.Admin.ListOffsetsAsync([partition], OffsetSpec.Latest))[partition].Offset;
        await CountUpToAsync(2, Options with { StateDirectory = Path.Combine(Options.StateDirectory, "elsewhere") });

        // The records that the first store has applied are deleted, so it cannot be rebuilt from the start.
        var policy =
            new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>> { [ConfigResource.Topic(Changelog)] = [AlterConfig.Set("cleanup.policy", "delete")] };
        await _deployment.Admin.IncrementalAlterConfigsAsync(policy).ThrowIfAnyFailed();
        await Eventually.EqualAsync(end - 2, async () =>
            (await _deployment.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [partition] = end - 2 }))[partition].LowWatermark);
        await CountUpToAsync(3, Options);

        await AssertCountsAsync([1, 2, 3]);
    }

    [Fact]
    public async Task A_store_that_is_ahead_of_the_last_commit_is_rebuilt()
    {
        await CountUpToAsync(1, Options);
        await CountUpToAsync(2, Options);

        await new StreamApp(Count(), Options).ResetAsync();
        await Eventually.EqualAsync(ErrorCode.UnknownTopicOrPartition, async () => (await _deployment.Admin.DescribeTopicsAsync([Changelog]))[0].Error);
        _deployment.Start(Count(), Options);

        await AssertCountsAsync([1, 2, 1, 2]);
    }

    [Fact]
    public async Task An_instance_that_wakes_after_it_lost_its_task_cannot_commit()
    {
        using var awake = new ManualResetEventSlim();
        var hanging = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var options = Options with { GroupConfigs = new Dictionary<string, string> { ["streams.session.timeout.ms"] = "3000" } };
        var stalled = _deployment.Start(Count(() =>
        {
            hanging.TrySetResult();
            awake.Wait(TimeSpan.FromMinutes(3));
        }), options);
        await _deployment.ProduceAsync(_input, Keys, 2);
        await hanging.Task;
        var successor = _deployment.Start(Count(), options);
        await _deployment.CountsAsync(_output, Keys, 2);

        awake.Set();

        await Eventually.AssertAsync(() => Task.FromResult(Assert.IsAssignableFrom<KafkaException>(stalled.App.LastError)));
        await successor.StopAsync();
        await _deployment.ProduceAsync(_input, Keys, 1);
        await AssertCountsAsync([1, 2, 3]);
    }

    private Topology Count(Action? onRecord = null)
    {
        var topology = new Topology(_deployment.Id);
        topology.Stream<string, string>(_input).Peek((_, _) => onRecord?.Invoke()).GroupByKey().Count().To(_output);
        return topology;
    }

    private async Task CountUpToAsync(int count, StreamsOptions options)
    {
        await _deployment.ProduceAsync(_input, Keys, 1);
        var instance = _deployment.Start(Count(), options);
        await _deployment.ReadUntilAsync<long>(_output, records => records.Count >= count * Keys);
        await instance.StopAsync();
    }

    private async Task AssertCountsAsync(long[] expected)
    {
        var results = await _deployment.ReadUntilAsync<long>(_output, records => records.Count >= expected.Length * Keys);
        Assert.All(results.GroupBy(static record => record.Key), key => Assert.Equal(expected, key.Select(static record => record.Value)));
    }
}

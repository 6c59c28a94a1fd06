using Platform.Client.Consuming;
using Platform.Client.Producing;

namespace Platform.Streams.Tests.Cluster;

/// <summary>An exactly-once count behind a repartition topic is stopped at 2, and then loses parts.</summary>
[Trait("Suite", "Slow")]
public sealed class PositionTests(StreamsBroker broker) : IClassFixture<StreamsBroker>, IAsyncLifetime
{
    private readonly Deployment _deployment = new(broker.BootstrapServers);
    private Topology _topology = null!;
    private TopicPartition _input;
    private string _output = "";

    public async Task InitializeAsync()
    {
        _input = new(await _deployment.CreateTopicAsync("in", partitions: 1), 0);
        _output = await _deployment.CreateTopicAsync("out", partitions: 1);
        _topology = new Topology(_deployment.Id);
        _topology.Stream<string, string>(_input.Topic).GroupBy(static value => value).Count().To(_output);
        await ProduceAsync(2);
        await AssertCountsUpToAsync(2);
    }

    public async Task DisposeAsync() => await _deployment.DisposeAsync();

    [Theory]
    [InlineData("group")]
    [InlineData("group", "local")]
    [InlineData("positions", "local")]
    public async Task The_count_continues_while_one_copy_of_its_position_exists(params string[] parts)
    {
        await DeleteAsync(parts);
        await ProduceAsync(1);

        await AssertCountsUpToAsync(3);
    }

    [Theory]
    [InlineData("The position in", "group", "positions")]
    [InlineData("has lost records", "group", "aggregate", "local")]
    [InlineData("was deleted", "repartition")]
    [InlineData("was deleted", "repartition", "aggregate", "positions", "local")]
    public async Task Without_a_consistent_point_every_start_fails_with_the_cause(string cause, params string[] parts)
    {
        await DeleteAsync(parts);
        await ProduceAsync(1);

        Assert.Contains(cause, await Start().FailureAsync());
        Assert.Contains(cause, await Start().FailureAsync());
    }

    [Theory]
    [InlineData(0, 4)]
    [InlineData(3, 3)]
    public async Task A_reset_of_the_group_can_skip_records_but_cannot_repeat_them(long offset, int count)
    {
        await ProduceAsync(2);

        await ResetAsync(offset);

        await AssertCountsUpToAsync(count);
    }

    [Fact]
    public async Task Input_that_was_deleted_unread_stops_the_count_until_a_reset_accepts_the_gap()
    {
        await ProduceAsync(3);
        await _deployment.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [_input] = 4 });

        Assert.StartsWith($"Offsets 2 to 3 of {_input} were deleted", await Start().FailureAsync());
        await ResetAsync(4);
        await AssertCountsUpToAsync(3);
    }

    [Fact]
    public async Task With_the_reset_policy_none_an_offset_out_of_range_stops_a_task_without_state()
    {
        var topology = new Topology($"{_deployment.Id}-copy");
        topology.Stream<string, string>(_input.Topic).To(_output);
        var instance = _deployment.Start(topology);
        await Eventually.TrueAsync(() => instance.App.Metrics.ProcessedRecords == 2);
        await instance.StopAsync();
        await ProduceAsync(2);
        await _deployment.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [_input] = 3 });

        instance = _deployment.Start(topology, _deployment.Options with { AutoOffsetReset = AutoOffsetReset.None });

        Assert.StartsWith($"Offsets 2 to 2 of {_input} were deleted", await instance.FailureAsync());
    }

    [Fact]
    public async Task A_replaced_input_topic_stops_the_count_even_if_it_has_the_old_offset()
    {
        await DeleteTopicAsync(_input.Topic);
        await _deployment.CreateTopicAsync("in", partitions: 1);
        await ProduceAsync(3);

        Assert.Contains("was deleted and created again", await Start().FailureAsync());
        await ResetAsync(0);
        await AssertCountsUpToAsync(5);
    }

    [Fact]
    public async Task A_changelog_that_is_ahead_of_the_position_stops_the_count()
    {
        await using var producer = new KafkaProducer(ProducerOptions.From(_deployment.Options.Client));
        await producer.SendAsync(new ProducerRecord(await TopicOfAsync("aggregate"), new byte[16], new byte[2]));

        Assert.Contains("newer than the last known input position", await Start().FailureAsync());
        Assert.Contains("newer than the last known input position", await Start().FailureAsync());
    }

    [Fact]
    public async Task Retention_of_the_marker_after_the_last_record_is_not_a_gap()
    {
        await using var producer = new KafkaProducer(
            ProducerOptions.From(_deployment.Options.Client) with { TransactionalId = _deployment.Id });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord(_input.Topic, "0"u8.ToArray(), "0"u8.ToArray()));
        await producer.CommitTransactionAsync();
        var instance = Start();
        await _deployment.CountsAsync(_output, keys: 1, count: 3);
        await instance.StopAsync();

        await _deployment.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [_input] = 4 });

        await AssertCountsUpToAsync(3);
    }

    [Fact]
    public async Task The_position_of_a_task_with_many_inputs_fits_into_the_metadata_of_its_offsets()
    {
        await using var wide = new Deployment(broker.BootstrapServers);
        var inputs = await Task.WhenAll(Enumerable.Range(0, 100).Select(n => wide.CreateTopicAsync($"{n}", 1)));
        var output = await wide.CreateTopicAsync("out", partitions: 1);
        var topology = new Topology(wide.Id);
        inputs.Select(input => topology.Stream<string, string>(input)).Aggregate((all, one) => all.Merge(one))
            .To(output);

        foreach (var key in (string[])["first", "second"])
        {
            await wide.ProduceAsync(inputs[50], [(key, "", null)]);
            var instance = wide.Start(topology);
            await wide.ReadUntilAsync<string>(output, records => records.Contains((key, "")));
            await instance.StopAsync();
            await DeleteTopicAsync($"{wide.Id}-task-positions-changelog");
        }

        Assert.Equal(2, await wide.RecordsInAsync(output));
    }

    private Deployment.Instance Start() => _deployment.Start(
        _topology, _deployment.Options with { ProcessingGuarantee = ProcessingGuarantee.ExactlyOnce, CacheBytes = 0 });

    private Task ProduceAsync(int count) => _deployment.ProduceAsync(_input.Topic, keys: 1, count);

    private Task ResetAsync(long offset) => _deployment.Admin.AlterGroupOffsetsAsync(
        _deployment.Id, new Dictionary<TopicPartition, OffsetAndMetadata> { [_input] = new(offset) });

    // The key 0 must have each count once. A last record with another key shows that no further count follows.
    private async Task AssertCountsUpToAsync(int count)
    {
        var isFirstRun = count == 2;
        if (!isFirstRun)
            await _deployment.ProduceAsync(_input.Topic, [("end", "end", null)]);
        var instance = Start();
        var results = await _deployment.ReadUntilAsync<long>(
            _output, records => isFirstRun ? records.Count >= count : records.Contains(("end", 1)));
        await instance.StopAsync();
        Assert.Equal(Enumerable.Range(1, count), results.Where(one => one.Key == "0").Select(one => (int)one.Value));
    }

    private async Task DeleteAsync(string[] parts)
    {
        foreach (var part in parts)
        {
            if (part == "local")
                _deployment.DeleteLocalState();
            else if (part == "group")
                await _deployment.Admin.DeleteGroupsAsync([_deployment.Id]).ThrowIfAnyFailed();
            else
                await DeleteTopicAsync(await TopicOfAsync(part));
        }
    }

    private async Task<string> TopicOfAsync(string part) => (await _deployment.Admin.ListTopicsAsync())
        .Single(topic => topic.Name.Contains(_deployment.Id) && topic.Name.Contains(part)).Name;

    private async Task DeleteTopicAsync(string topic)
    {
        await _deployment.Admin.DeleteTopicsAsync([topic]).ThrowIfAnyFailed();
        await Eventually.EqualAsync(ErrorCode.UnknownTopicOrPartition, async () =>
            (await _deployment.Admin.DescribeTopicsAsync([topic]))[0].Error);
    }
}

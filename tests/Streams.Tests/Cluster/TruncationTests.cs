using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Protocol.Records;
using Platform.Streams.Records;
using Platform.Streams.Runtime;
using Platform.Streams.Storage;

namespace Platform.Streams.Tests.Cluster;

/// <summary>The only broker of a count loses the end of a log, as in a power loss.</summary>
[Trait("Suite", "Slow")]
public sealed class TruncationTests(RestartableBroker broker) : IClassFixture<RestartableBroker>, IAsyncLifetime
{
    private readonly Deployment _deployment = new(broker.BootstrapServers);
    private Topology _topology = null!;
    private ProcessingGuarantee _guarantee = ProcessingGuarantee.AtLeastOnce;
    private string _input = "";
    private string _output = "";

    private string Changelog => $"{_deployment.Id}-aggregate-{_input}-changelog";

    public async Task InitializeAsync()
    {
        _input = await _deployment.CreateTopicAsync("in", partitions: 1);
        _output = await _deployment.CreateTopicAsync("out", partitions: 1);
        _topology = new Topology(_deployment.Id);
        _topology.Stream<string, string>(_input).GroupByKey().Count().To(_output);
    }

    public async Task DisposeAsync() => await _deployment.DisposeAsync();

    [Theory]
    [InlineData(ProcessingGuarantee.AtLeastOnce)]
    [InlineData(ProcessingGuarantee.ExactlyOnce)]
    public async Task A_running_count_stops_when_its_changelog_uses_offsets_again(ProcessingGuarantee guarantee)
    {
        _guarantee = guarantee;
        using var restarted = new ManualResetEventSlim();
        var blocked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _topology = new Topology(_deployment.Id);
        _topology.Stream<string, string>(_input).Peek((key, _) =>
        {
            // A worker that notices the restart would check the changelog before it has grown back.
            if (key == "c" && blocked.TrySetResult())
                restarted.Wait(Eventually.Timeout);
        }).GroupByKey().Count().To(_output);
        var instance = await CountAsync("a", "b");
        await Eventually.EqualAsync(2L, async () =>
            (await _deployment.Admin.ListGroupOffsetsAsync(_deployment.Id, requireStable: true)).Single().Value.Offset);
        Assert.Null(instance.App.LastError);

        await ProduceAsync("c", "d", "e", "f", "g");
        await blocked.Task.WaitAsync(Eventually.Timeout);
        await broker.RestartAsync(Changelog, keptOffsets: 0);
        restarted.Set();

        Assert.Contains("has lost records", await instance.FailureAsync());
        Assert.Contains("has lost records", await Start().FailureAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_changelog_that_other_records_have_filled_again_stops_the_count(bool isCompacted)
    {
        _guarantee = ProcessingGuarantee.ExactlyOnce;
        await (await CountAsync("a")).StopAsync();
        await Eventually.EqualAsync(2L, () => _deployment.RecordsInAsync(Changelog));
        await broker.RestartAsync(Changelog, keptOffsets: 0);

        if (isCompacted)
            await CompactAsync(Changelog, removedOffset: 0, () => _deployment.ProduceAsync(Changelog, 1, count: 1));
        else
            await WriteAbortedAsync(Changelog);

        Assert.Contains("no longer has the record that was committed at offset 0", await Start().FailureAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_compacted_changelog_stops_an_at_least_once_count_only_if_it_was_truncated(bool isTruncated)
    {
        await (await CountAsync("a")).StopAsync();
        var key = await FirstKeyOfAsync(Changelog);
        await broker.RestartAsync(Changelog, keptOffsets: isTruncated ? 0 : long.MaxValue);

        await CompactAsync(Changelog, removedOffset: 0, () => SendAsync(new(Changelog, value: null, key)));

        if (isTruncated)
            Assert.Contains("no longer has the record that was committed at offset 0", await Start().FailureAsync());
        else
            Assert.Null((await CountAsync("end")).App.LastError);
    }

    [Fact]
    public async Task A_write_after_a_leader_change_gets_the_new_leader_epoch()
    {
        await ProduceAsync("a");
        await broker.RestartAsync(_input, keptOffsets: long.MaxValue);
        using var directory = new TemporaryDirectory();
        using var state = StateDirectory.Open(directory.Path);
        var partition = new TopicPartition(_input, 0);
        var changelog = new Changelog(partition, state.OpenStore("app", "store"), TimeProvider.System);
        var log = (await LogRange.ReadAsync(_deployment.Admin, [partition], default))[partition];
        changelog.Open(log with { LeaderEpoch = 0 });
        var written = await SendAsync(new(_input, value: null, new byte[1]));
        changelog.OnAcknowledged(written, isLastWrite: true);
        changelog.OnFlushed([new(new byte[1], null)], isTransactional: false);

        var end = new ListOffsetsResult(written.Offset + 1, Timestamp: -1, log.LeaderEpoch);
        await changelog.AddLeaderEpochAsync(end, new RecordLookup(_deployment.Admin.Cluster), default);

        Assert.NotEqual(0, log.LeaderEpoch);
        Assert.Equal(log.LeaderEpoch, changelog.LastRecord!.Value.LeaderEpoch);
    }

    [Fact]
    public async Task An_aborted_record_contradicts_a_committed_tombstone()
    {
        await WriteAbortedAsync(_input);
        var tombstone = new RecordFingerprint(Offset: 0, Hash: 0) { LeaderEpoch = 0 };

        var found = await new RecordLookup(_deployment.Admin.Cluster)
            .FindAsync(new(_input, 0), new("", 0, 2), tombstone, IsolationLevel.ReadCommitted, default);

        Assert.True(found!.Contradicts(tombstone));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_compacted_tombstone_is_contradicted_only_if_the_offset_of_its_marker_was_lost(bool isLost)
    {
        await ProduceAsync("a", "marker");
        await broker.RestartAsync(_input, keptOffsets: isLost ? 1 : 2);
        await CompactAsync(_input, removedOffset: 0, () => ProduceAsync("marker", "a"));
        var tombstone = new RecordFingerprint(Offset: 0, Hash: 0) { LeaderEpoch = 0, PrecedesMarker = true };

        Assert.Equal(isLost, (await FindInInputAsync(tombstone)).Contradicts(tombstone));
    }

    [Fact]
    public async Task A_lookup_reports_that_the_leader_does_not_know_the_epoch_of_a_compacted_record()
    {
        // The cleaner keeps the header of an idempotent producer's last batch, which would show its epoch.
        var options = ProducerOptions.From(_deployment.Options.Client) with { EnableIdempotence = false };
        await using (var producer = new KafkaProducer(options))
            await producer.SendAsync(new ProducerRecord(_input, new byte[1], "a"u8.ToArray()));
        // The log has no record of the epoch between the two restarts, as if a stale replica had become the leader.
        await broker.RestartAsync(_input, keptOffsets: long.MaxValue);
        var partition = new TopicPartition(_input, 0);
        var lostEpoch = (await LogRange.ReadAsync(_deployment.Admin, [partition], default))[partition].LeaderEpoch;
        await broker.RestartAsync(_input, keptOffsets: long.MaxValue);
        await CompactAsync(_input, removedOffset: 0, () => ProduceAsync("a"));

        Assert.True((await FindInInputAsync(new(Offset: 0, Hash: 0) { LeaderEpoch = lostEpoch })).IsEpochUnknown);
        Assert.False((await FindInInputAsync(new(Offset: 0, Hash: 0) { LeaderEpoch = 0 })).IsEpochUnknown);
    }

    [Theory]
    [InlineData("truncation")]
    [InlineData("retention")]
    [InlineData("compaction")]
    public async Task A_global_table_is_loaded_again_if_its_topic_lost_records_while_it_was_stopped(string loss)
    {
        var table = await _deployment.CreateTopicAsync("table", partitions: 1);
        _topology = new Topology(_deployment.Id);
        _topology.Stream<string, string>(_input)
            .LeftJoin(_topology.GlobalTable<string, string>(table), static (key, _) => key, static (_, row) => $"{row}")
            .To(_output);
        await _deployment.ProduceAsync(table, [("a", "stale", null)]);
        Assert.Equal("stale", await JoinAsync(index: 0));

        if (loss == "truncation")
            await broker.RestartAsync(table, keptOffsets: 0);
        else
            await SendAsync(new(table, value: null, "a"u8.ToArray()));
        await _deployment.ProduceAsync(table, keys: 2, count: 1);
        if (loss == "retention")
            await _deployment.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(table, 0)] = 2 });
        if (loss == "compaction")
            await CompactAsync(table, removedOffset: 1, () => _deployment.ProduceAsync(table, 1, 1), tombstoneMs: 1);

        Assert.Equal("", await JoinAsync(index: 1));

        async Task<string> JoinAsync(int index)
        {
            await ProduceAsync("a");
            var instance = Start();
            var results = await _deployment.ReadUntilAsync<string>(_output, records => records.Count > index);
            await instance.StopAsync();
            return results[index].Value;
        }
    }

    [Fact]
    public async Task The_advised_restart_loads_a_global_table_that_was_truncated_while_it_ran()
    {
        var table = await _deployment.CreateTopicAsync("table", partitions: 1);
        _topology = new Topology(_deployment.Id);
        _topology.Stream<string, string>(_input)
            .LeftJoin(_topology.GlobalTable<string, string>(table), static (key, _) => key, static (_, row) => $"{row}")
            .To(_output);
        await _deployment.ProduceAsync(table, [("a", "kept", null)]);
        await _deployment.ProduceAsync(table, [("a", "lost", null)]);
        var instance = Start();
        await instance.RunsTasksAsync(1);
        await broker.RestartAsync(table, keptOffsets: 1);
        Assert.Contains("Restart the application to load the table again", await instance.FailureAsync());

        Start();
        await ProduceAsync("a");

        Assert.Equal([("a", "kept")], await _deployment.ReadUntilAsync<string>(_output, records => records.Count > 0));
    }

    [Fact]
    public async Task A_truncated_input_stops_the_count_after_compaction_has_removed_the_compared_offset()
    {
        await (await CountAsync("a", "b")).StopAsync();
        await broker.RestartAsync(_input, keptOffsets: 1);

        await CompactAsync(_input, removedOffset: 1, () => ProduceAsync("c"));

        Assert.Contains("was truncated or replaced", await Start().FailureAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_count_that_has_read_nothing_yet_stops_only_if_its_input_was_truncated(bool isLost)
    {
        await ProduceAsync("a", "b");
        var idle = _deployment.Start(_topology, _deployment.Options with { AutoOffsetReset = AutoOffsetReset.Latest });
        await Eventually.AssertAsync(async () =>
            Assert.NotEmpty(await _deployment.Admin.ListGroupOffsetsAsync(_deployment.Id)));
        await idle.StopAsync();

        await broker.RestartAsync(_input, keptOffsets: isLost ? 1 : 2);
        await ProduceAsync("c");

        if (isLost)
            Assert.Contains("was truncated or replaced", await Start().FailureAsync());
        else
            Assert.Null((await CountAsync("end")).App.LastError);
    }

    [Fact]
    public async Task A_count_that_is_reset_past_a_corrupt_batch_does_not_stop_at_it()
    {
        await ProduceAsync("corrupt");
        await _deployment.Admin.AlterGroupOffsetsAsync(
            _deployment.Id, new Dictionary<TopicPartition, OffsetAndMetadata> { [new(_input, 0)] = new(1) });
        await broker.FlipFirstRecordAsync(_input);
        try
        {
            await Assert.ThrowsAsync<CorruptRecordException>(() => FindInInputAsync(new(Offset: 0, Hash: 0)));

            var instance = await CountAsync("end");
            Assert.Null(instance.App.LastError);
            await instance.StopAsync();
        }
        finally
        {
            // With a corrupt log, the broker would not start after another test's crash.
            await broker.FlipFirstRecordAsync(_input);
        }
    }

    [Fact]
    public async Task Compaction_and_a_new_leader_do_not_stop_the_count()
    {
        await (await CountAsync("a", "b")).StopAsync();
        await broker.RestartAsync(_input, keptOffsets: long.MaxValue);

        await CompactAsync(_input, removedOffset: 1, () => ProduceAsync("b"));

        var instance = await CountAsync("end");
        Assert.Null(instance.App.LastError);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_input_that_expired_up_to_the_position_stops_the_count_only_if_it_was_truncated(bool isLost)
    {
        await (await CountAsync("a", "b")).StopAsync();
        await broker.RestartAsync(_input, keptOffsets: isLost ? 1 : 2);
        if (isLost)
            await ProduceAsync("unread");

        await DeleteInputAsync(offset: 2);

        if (isLost)
            Assert.Contains("may have been truncated", await Start().FailureAsync());
        else
            Assert.Null((await CountAsync("end")).App.LastError);
    }

    [Fact]
    public async Task An_idle_count_commits_that_its_last_record_has_expired()
    {
        await CountAsync("a");

        await DeleteInputAsync(offset: 1);

        await Eventually.TrueAsync(async () =>
        {
            var offsets = await _deployment.Admin.ListGroupOffsetsAsync(_deployment.Id);
            var position = TaskPosition.Parse(offsets.Values.SingleOrDefault().Metadata);
            return position?.FingerprintOf(_input, topicId: "") is { Offset: 0, IsExpired: true };
        });
    }

    private Task DeleteInputAsync(long offset) =>
        _deployment.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(_input, 0)] = offset });

    private async Task<FoundRecord> FindInInputAsync(RecordFingerprint record) =>
        (await new RecordLookup(_deployment.Admin.Cluster)
            .FindAsync(new(_input, 0), new("", 0, long.MaxValue), record, IsolationLevel.ReadCommitted, default))!;

    private Deployment.Instance Start() =>
        _deployment.Start(_topology, _deployment.Options with { ProcessingGuarantee = _guarantee });

    private async Task<Deployment.Instance> CountAsync(params string[] keys)
    {
        await ProduceAsync(keys);
        var instance = Start();
        await _deployment.ReadUntilAsync<long>(_output, records => records.Contains((keys[^1], 1)));
        return instance;
    }

    // Each record gets its own batch.
    private async Task ProduceAsync(params string[] keys)
    {
        foreach (var key in keys)
            await _deployment.ProduceAsync(_input, [(key, "", null)]);
    }

    private async Task<RecordMetadata> SendAsync(ProducerRecord record)
    {
        await using var producer = new KafkaProducer(ProducerOptions.From(_deployment.Options.Client));
        return await producer.SendAsync(record);
    }

    private async Task<byte[]> FirstKeyOfAsync(string topic)
    {
        await using var consumer = new KafkaConsumer(_deployment.Options.ConsumerOptionsFor("test"));
        consumer.Assign([new(topic, 0)]);
        return (await consumer.PollAsync(Eventually.Timeout))[0].Key!.Value.ToArray();
    }

    private async Task WriteAbortedAsync(string topic)
    {
        await using var producer = new KafkaProducer(
            ProducerOptions.From(_deployment.Options.Client) with { TransactionalId = _deployment.Id });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord(topic, new byte[16], new byte[2]));
        await producer.AbortTransactionAsync();
        await Eventually.EqualAsync(2L, () => _deployment.RecordsInAsync(topic));
    }

    // The cleaner needs later records, because it leaves the active segment alone.
    private async Task CompactAsync(string topic, long removedOffset, Func<Task> append, int? tombstoneMs = null)
    {
        AlterConfig[] configs = [AlterConfig.Set("cleanup.policy", "compact"), AlterConfig.Set("segment.ms", "1")];
        if (tombstoneMs is not null)
            configs = [.. configs, AlterConfig.Set("delete.retention.ms", $"{tombstoneMs}")];
        await _deployment.Admin.IncrementalAlterConfigsAsync(
            new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>> { [ConfigResource.Topic(topic)] = configs })
            .ThrowIfAnyFailed();
        var lookup = new RecordLookup(_deployment.Admin.Cluster);
        var log = new LogRange("", 0, long.MaxValue);
        await Eventually.TrueAsync(async () =>
        {
            await append();
            var found = await lookup.FindAsync(
                new(topic, 0), log, new(removedOffset, Hash: 0), IsolationLevel.ReadUncommitted, default);
            return found is { Fingerprint: null };
        });
    }
}

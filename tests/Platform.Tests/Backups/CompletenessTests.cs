using Platform.Backup;
using Platform.Backup.Creating;
using Platform.Backup.Format;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Protocol;
using Platform.Tests.Cli;
using static Platform.Tests.Backups.BackupCluster;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Backups;

/// <summary>A backup is one cut of the cluster, whatever the brokers remove meanwhile, or it fails.</summary>
[Trait("Suite", "Slow")]
public sealed class CompletenessTests(CliFolder cli, ClusterPair clusters) : BackupTestBase(cli, clusters)
{
    private static readonly string[] Compacted =
        ["cleanup.policy=compact", "segment.ms=1", "min.cleanable.dirty.ratio=0"];

    [Fact]
    public async Task A_key_whose_value_is_compacted_during_the_run_is_restored_with_its_new_value()
    {
        await Source.CreateTopicAsync(Topic, 1, Compacted);
        await Source.SendAsync(Record(Topic, 0, "old", "balance"));

        await BackUpAsync(disturbedCuts: 1, async () =>
        {
            await Source.SendAsync(Record(Topic, 0, "new", "balance"));
            await CompactAsync(record => record.Value == "old");
        });
        await RestoreAsync();

        Assert.Equal("new", Assert.Single(await Target.ReadAsync(Topic), record => record.Key == "balance").Value);
    }

    [Fact]
    public async Task A_backup_is_complete_although_compaction_follows_every_cut()
    {
        await Source.CreateTopicAsync(Topic, 1, Compacted);
        var balance = 0;
        await Source.SendAsync(Record(Topic, 0, "0", "balance"));

        await BackUpAsync(BackupRun.MaxRounds, async () =>
        {
            await Source.SendAsync(Record(Topic, 0, $"{++balance}", "balance"));
            await CompactAsync(record => record.Key == "balance" && record.Value != $"{balance}");
        });
        await RestoreAsync();

        // The first round has lost its value. The second has fetched the value of its cut before the compaction.
        Assert.Equal(2, balance);
        Assert.Equal("1", (await Target.ReadAsync(Topic)).Last(record => record.Key == "balance").Value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_gap_in_a_followed_log_is_harmless_only_if_it_was_found_before_the_cut(bool isBeforeCut)
    {
        await Source.CreateTopicAsync(Topic, 1, Compacted);
        await Source.SendAsync(Record(Topic, 0, "old", "balance"));
        await Source.SendAsync(Record(Topic, 0, "new", "balance"));
        await CompactAsync(record => record.Value == "old");
        var partition = new TopicPartition(Topic, 0);
        var start = new LogPosition(0, -1);
        var fetcher = new BatchFetcher(new PartitionLeader(Source.Admin, partition, Uuid.Zero), isTiered: false);
        var tail = new LogTail(fetcher, partition, start);
        var (_, data) = await new BatchReader(BatchFetcher.MaxBytes)
            .ReadAsync(Source.Admin.Cluster, tail.NextFetch, whyEmpty: null, default);

        Assert.True(tail.TryAppend(data, isBeforeCut));

        using var fetched = tail.Read(start, endOffset: 1)!;
        Assert.True(fetched.IsCompacted);
        Assert.Equal(isBeforeCut, fetched.GapsPredateCut);
    }

    [Theory]
    [InlineData("retention.ms=-1", 2, false)]
    [InlineData("retention.ms=-1", 1, true)]
    [InlineData("retention.ms=86400000", 2, true)]
    public async Task Records_that_no_backup_has_are_reported_unless_their_readers_have_purged_them(
        string retention, long committed, bool isReported)
    {
        await Source.CreateTopicAsync(Topic, 1, retention);
        await SendAsync("copied");
        await CreateAsync();
        await SendAsync("deleted", "kept");
        await CommitAsync(Source, committed);
        await Source.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(Topic, 0)] = 2 });

        var warning = $"written and deleted since backup 1 in these topics: {Topic}.";
        Assert.Equal(isReported, (await CreateAsync()).Errors.Contains(warning, StringComparison.Ordinal));
        Assert.DoesNotContain("written and deleted", (await CreateAsync()).Errors);
    }

    [Fact]
    public async Task A_group_that_purges_its_input_during_the_run_is_restored_at_the_remaining_records()
    {
        await Source.CreateTopicAsync(Topic);
        await SendAsync("a");

        await BackUpAsync(disturbedCuts: 1, ConsumeAndPurgeAsync);
        await RestoreAsync();

        Assert.Equal("1:unread", await Target.ValuesAsync(Topic));
        Assert.Equal(1, Assert.Single(await Target.Admin.ListGroupOffsetsAsync(Topic)).Value.Offset);
    }

    [Fact]
    public async Task An_incomplete_backup_fails_and_does_not_replace_a_complete_one()
    {
        await Source.CreateTopicAsync(Topic);
        await SendAsync("a");
        await CreateAsync();
        await SendAsync("b");

        var failure = await Assert.ThrowsAsync<BackupException>(
            () => BackUpAsync(BackupRun.MaxRounds, ConsumeAndPurgeAsync, warning: "deleted since backup 1"));
        await SucceedAsync($"backup prune {Folder} --keep 1");

        var problem = $"backup 2 is incomplete. It can lack records of topic {Topic} that were deleted during the run";
        Assert.StartsWith(problem, failure.Message);
        Assert.StartsWith($"error: {problem}", (await RunAsync($"backup verify {Folder}")).Errors);
        Assert.Contains(problem, (await RestoreAsync()).Errors);
        Assert.Equal("0:a", await Target.ValuesAsync(Topic));
        Assert.Contains("restored backup 2", (await RestoreAsync($"--backup 2 --rename {Topic}={Topic}-2")).Output);
    }

    [Theory]
    [InlineData("delete.retention.ms=86400000")]
    [InlineData("cleanup.policy=delete")]
    public async Task An_erased_key_stays_erased_whatever_the_configs_are_at_the_next_run(string config)
    {
        await Source.CreateTopicAsync(Topic, 1, [.. Compacted, "delete.retention.ms=0"]);
        await Source.SendAsync(Record(Topic, 0, "1", "kept"), Record(Topic, 0, "address", "erased"));
        await CreateAsync();
        await Source.SendAsync(Record(Topic, 0, null, "erased"));
        await CompactAsync(record => record.Key == "erased");
        await SucceedAsync($"configs alter --topic {Topic} --set {config} -b {Source.Servers}");

        await CreateAsync();
        await RestoreAsync();

        Assert.Equal(["kept", "other"], (await Target.ReadAsync(Topic)).Select(record => record.Key).Distinct());
    }

    [Fact]
    public async Task An_unavailable_group_coordinator_makes_the_backup_incomplete()
    {
        await using var cluster =
            await StartAsync(2, "offsets.topic.replication.factor=1", "offsets.topic.num.partitions=4");
        await cluster.CreateTopicAsync(Topic);
        await CommitAsync(cluster, 0);
        await cluster.StopNodeAsync();
        await Eventually.EqualAsync(1, async () => (await cluster.Admin.DescribeClusterAsync()).Brokers.Count);

        var result = await RunAsync(
            $"backup create {Folder} -b {cluster.Servers} --command-config", Cli.Write("default.api.timeout.ms=10000"));

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("It can lack the groups of an unavailable coordinator", result.Errors);
        Assert.Contains("To restore the incomplete one, pass --backup 1", (await TryRestoreAsync()).Errors);
    }

    [Fact]
    public async Task A_restore_ends_the_offsets_of_Connect_at_the_progress_offset_of_the_last_run()
    {
        var offsets = $"{Topic}-offsets";
        await Source.CreateTopicAsync(offsets, 1, "cleanup.policy=compact");
        foreach (var value in (string[])["a", "b"])
        {
            await Source.SendAsync(Record(offsets, 0, value, "key"));
            await SucceedAsync($"backup create {Folder} --topic {offsets} -b {Source.Servers}");
        }
        var path = Path.Combine(Folder, BackupLayout.Manifest(2));
        var manifest = ManifestCodec.Decode(new MemoryStream(await File.ReadAllBytesAsync(path)), path);
        var entry = manifest.Topics.Single(topic => topic.Name == offsets);
        Assert.Equal(2, entry.Partitions[0].ProgressOffset);
        entry = entry with { Partitions = [entry.Partitions[0] with { ProgressOffset = 1 }] };
        await File.WriteAllBytesAsync(path, ManifestCodec.Encode(manifest with { Topics = [entry] }));

        await RestoreAsync();

        Assert.Equal("0:a", await Target.ValuesAsync(offsets));
    }

    [Fact]
    public async Task A_topic_that_a_connector_creates_while_the_cut_is_read_requires_a_later_cut()
    {
        await Source.CreateTopicAsync($"{Topic}-offsets", 1, "cleanup.policy=compact");
        var options = new BackupOptions(new([$"{Topic}*"], [], []), "_schemas");
        var snapshot = new ClusterSnapshot(Source.Admin, options, new Disturbance(0, () => Task.CompletedTask));
        var topics = await snapshot.ReadTopicsAsync(default);
        Assert.Empty(await snapshot.FindAddedAsync(topics, default));

        await Source.CreateTopicAsync(Topic);
        await SendAsync("covered by the offsets");

        Assert.Equal([Topic], await snapshot.FindAddedAsync(topics, default));
    }

    [Fact]
    public async Task A_restore_with_transactions_names_the_groups_that_were_running()
    {
        await Source.CreateTopicAsync(Topic);
        await CommitAsync(Source, 0);
        await using var producer = Source.Producer(Topic);
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(Record(Topic, 0, "result"));
        await producer.CommitTransactionAsync();
        await CreateAsync();
        await using var consumer = new KafkaConsumer(ConsumerOptions.From(Source.Client) with { GroupId = Topic });
        consumer.Subscribe([Topic]);
        await Eventually.TrueAsync(async () => (await consumer.PollAsync(TimeSpan.FromMilliseconds(50))).Count > 0);
        await CreateAsync();

        var stopped = await RestoreAsync("--backup 1 --dry-run");
        var running = await RestoreAsync();

        Assert.DoesNotContain("were consuming", stopped.Errors);
        Assert.Contains($"can read some records again: {Topic}.", running.Errors);
    }

    private Task CompactAsync(Predicate<StoredRecord> untilGone) => Eventually.TrueAsync(async () =>
    {
        await Source.SendAsync(Record(Topic, 0, "x", "other"));
        return !(await Source.ReadAsync(Topic)).Exists(untilGone);
    });

    // A stream application does this with its repartition topic.
    private async Task ConsumeAndPurgeAsync()
    {
        var end = (await Source.OffsetsAsync(Topic, OffsetSpec.Latest))[0];
        await SendAsync("unread");
        await CommitAsync(Source, end);
        await Source.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(Topic, 0)] = end });
    }

    private async Task CommitAsync(BackupCluster cluster, long offset)
    {
        var offsets = new Dictionary<TopicPartition, OffsetAndMetadata> { [new(Topic, 0)] = new(offset) };
        await cluster.Admin.AlterGroupOffsetsAsync(Topic, offsets).ThrowIfAnyFailed();
    }

    private async Task BackUpAsync(int disturbedCuts, Func<Task> afterCut, string? warning = null)
    {
        using var store = new Backup.Stores.DirectoryStore(Folder);
        var options = new BackupOptions(new([Topic], [], []), "_schemas") { Keep = 1, Selection = $"--topic {Topic}" };
        var run = new BackupRun(Source.Admin, store, options, new Disturbance(disturbedCuts, afterCut, warning));
        await Task.Run(() => run.RunAsync(default));
    }

    /// <summary>Acts between a cut and the first fetch.</summary>
    private sealed class Disturbance(int times, Func<Task> action, string? warning = null) : IBackupProgress
    {
        public void Begin(string phase, long totalWork)
        {
            if (times-- > 0)
                Task.Run(action).Wait();
        }

        public void Advance(long work, long bytes) => Assert.True(work >= 0);

        public void Warn(string message) =>
            Assert.True(warning is not null && message.Contains(warning, StringComparison.Ordinal), message);
    }
}

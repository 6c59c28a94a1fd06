using Platform.Client.Admin;
using Platform.Protocol;
using Platform.Tests.Cli;
using static Platform.Tests.Backups.BackupCluster;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Backups;

/// <summary>Incremental runs, and the files at the destination.</summary>
[Trait("Suite", "Slow")]
public sealed class CreateTests(CliFolder cli, ClusterPair clusters) : BackupTestBase(cli, clusters)
{
    [Fact]
    public async Task A_later_run_copies_only_new_records_and_partitions()
    {
        await Source.CreateTopicAsync(Topic);
        await SendAsync("a", "b");
        await CreateAsync();
        Assert.Contains("of which 0 B new", (await CreateAsync()).Output);
        var first = Assert.Single(RecordFiles);
        await Source.Admin.CreatePartitionsAsync([new NewPartitions(Topic, 2)]).ThrowIfAnyFailed();
        await Source.SendAsync(Record(Topic, 0, "c"), Record(Topic, 1, "d"));

        await CreateAsync();
        await RestoreAsync();

        Assert.Equal("0:a 1:b 2:c 0:d", await Target.ValuesAsync(Topic));
        Assert.Equal(new FileInfo(first).Length, RecordFiles.Skip(1).Sum(file => new FileInfo(file).Length));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(first) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public async Task A_topic_that_was_created_again_is_copied_in_full_and_the_earlier_backup_keeps_the_old_one()
    {
        await Source.CreateTopicAsync(Topic);
        await SendAsync("old");
        await CreateAsync();
        await Source.Admin.DeleteTopicsAsync([Topic]).ThrowIfAnyFailed();
        await Source.CreateTopicAsync(Topic);
        await SendAsync("new", "newer");
        await CreateAsync();

        await RestoreAsync();
        await RestoreAsync($"--backup 1 --rename {Topic}={Topic}-old");

        Assert.Equal("0:new 1:newer", await Target.ValuesAsync(Topic));
        Assert.Equal("0:old", await Target.ValuesAsync($"{Topic}-old"));
    }

    // The manifest is changed to what it would be if the cluster had lost the copied records and written others.
    [Theory]
    [InlineData(1, 7)]
    [InlineData(9, 0)]
    public async Task A_truncated_partition_is_copied_again(long copiedEnd, int copiedEpoch)
    {
        await Source.CreateTopicAsync(Topic);
        await SendAsync("a");
        await CreateAsync();
        await SendAsync("b");
        using (var store = new Backup.Stores.DirectoryStore(Folder))
        {
            var catalog = new Backup.Format.BackupCatalog(store);
            var manifest = await catalog.ReadAsync(1, default);
            var topic = manifest.Topics[0];
            var diverged = topic with { Partitions = [topic.Partitions[0] with { EndOffset = copiedEnd, LeaderEpoch = copiedEpoch }] };
            await catalog.WriteFileAsync("manifests/000001.json", manifest with { Topics = [diverged] }, default);
        }

        var second = await CreateAsync();
        await RestoreAsync();

        Assert.Contains($"{Topic}-0 was truncated and is copied again", second.Errors);
        Assert.Equal("0:a 1:b", await Target.ValuesAsync(Topic));
    }

    [Fact, Requires(Need.Python)]
    public async Task A_key_whose_tombstone_was_compacted_between_two_runs_stays_deleted()
    {
        await Source.CreateTopicAsync(Topic, 1, "cleanup.policy=compact", "delete.retention.ms=0", "segment.ms=1", "min.cleanable.dirty.ratio=0");
        await Source.SendAsync(Record(Topic, 0, "1", "deleted"), Record(Topic, 0, "1", "kept"));
        await CreateAsync();
        await Source.SendAsync(Record(Topic, 0, null, "deleted"));
        await Eventually.TrueAsync(async () =>
        {
            await Source.SendAsync(Record(Topic, 0, "x", "other"));
            return (await Source.ReadAsync(Topic)).All(record => record.Key != "deleted");
        });

        await CreateAsync();
        await RestoreAsync("--config cleanup.policy=delete");

        var restored = await Target.ReadAsync(Topic);
        Assert.Equal((1, "kept"), (restored[0].Offset, restored[0].Key));
        Assert.DoesNotContain(restored, record => record.Key == "deleted");
        // This client would deliver a marker as a record, so the gaps of a compacted topic must not have any.
        var reader = $"import kafka; c = kafka.KafkaConsumer('{Topic}', bootstrap_servers='{Target.Servers}', auto_offset_reset='earliest'); "
            + $"print(*[next(c).offset for _ in range({restored.Count})])";
        Assert.Equal(string.Join(' ', restored.Select(record => record.Offset)) + "\n", await RunProgramAsync(Tools.Python, "-c", reader));
        Assert.Equal(await Source.OffsetsAsync(Topic, OffsetSpec.Latest), await Target.OffsetsAsync(Topic, OffsetSpec.Latest));
    }

    [Fact]
    public async Task Keep_deletes_old_backups_and_only_the_files_that_no_other_backup_needs()
    {
        await Source.CreateTopicAsync(Topic);
        foreach (var value in new[] { "a", "b" })
        {
            await SendAsync(value);
            await CreateAsync();
        }
        var foreign = Path.Combine(Folder, "records", "notes.txt");
        await File.WriteAllTextAsync(foreign, "not ours");
        var needed = RecordFiles[1];
        await Source.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(Topic, 0)] = 1 });

        await CreateAsync("--keep 1");
        await RestoreAsync();

        Assert.Equal([needed, foreign], RecordFiles);
        Assert.Matches(@"^BACKUP.*\n3 .*\n$", await SucceedAsync($"backup list {Folder} --topic {Topic}"));
        Assert.Equal("1:b", await Target.ValuesAsync(Topic));
    }

    [Fact]
    public async Task Keep_does_not_count_or_delete_backups_with_another_selection()
    {
        await Source.CreateTopicAsync(Topic);
        await Source.CreateTopicAsync($"{Topic}-other");
        await Source.SendAsync(BackupCluster.Record($"{Topic}-other", 0, "kept"));
        await CreateAsync($"--topic {Topic}-other");

        await CreateAsync("--keep 1");
        await CreateAsync("--keep 1");
        await CreateAsync($"--keep 1 --exclude {Topic}");

        Assert.Matches($@"^BACKUP.*\n1 .* --topic {Topic}-other\n3 .* --topic {Topic}\n4 .* --exclude {Topic}\n$", await SucceedAsync($"backup list {Folder}"));
        await CreateAsync();
        Assert.Equal("deleted 1 backup\n", await SucceedAsync($"backup prune {Folder} --keep 1"));
        await SucceedAsync($"backup verify {Folder} --backup 1");
        await SucceedAsync($"backup verify {Folder} --backup 5");
    }

    [Fact]
    public async Task A_destination_belongs_to_one_cluster_and_one_run()
    {
        await Source.CreateTopicAsync(Topic);
        await CreateAsync();

        var otherCluster = await RunAsync($"backup create {Folder} --keep 1 -b {Target.Servers}");
        using var running = new Backup.Stores.DirectoryStore(Folder);
        running.BeginWriting();
        var otherRun = await TryCreateAsync();

        Assert.Equal((1, 1), (otherCluster.ExitCode, otherRun.ExitCode));
        Assert.Contains("contains backups of cluster", otherCluster.Errors);
        Assert.Contains("If another 'platform backup create' is running, wait until it has finished", otherRun.Errors);
    }

    [Theory]
    [InlineData("create {0} --topic nothing", 1, "no topic matches 'nothing'")]
    [InlineData("create {0} --keep 0", 2, "--keep must be between 1")]
    [InlineData("create {0} --schemas-topic _shemas", 1, "_shemas of --schemas-topic does not exist")]
    [InlineData("create {0} --exclude ordres --exclude *", 0, "--exclude 'ordres' matches no topic")]
    [InlineData("create gs://bucket", 2, "neither a directory nor s3://")]
    [InlineData("create s3+https://bucket", 2, "neither a directory nor s3://")]
    [InlineData("create s3:/bucket", 2, "neither a directory nor s3://")]
    [InlineData("create s3://", 2, "names no bucket")]
    [InlineData("create {0} --s3-region x", 2, "--s3-region needs a location that starts with s3://")]
    [InlineData("restore {0}", 1, "contains no complete backup")]
    [InlineData("restore {0} --backup 4", 1, "has no backup 4")]
    [InlineData("restore {0} --rename a", 2, "must have the form key=value")]
    [InlineData("restore {0} --until soon", 2, "--until takes")]
    public async Task A_mistake_gets_an_explanation(string command, int exitCode, string message)
    {
        var result = await RunAsync($"backup {command.Replace("{0}", Folder, StringComparison.Ordinal)} -b {Source.Servers}");

        Assert.Contains(message, result.Errors);
        Assert.Equal(exitCode, result.ExitCode);
    }
}

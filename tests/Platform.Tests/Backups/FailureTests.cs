using Platform.Backup;
using Platform.Backup.Creating;
using Platform.Backup.Restoring;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Commands.Backups;
using Platform.Protocol;
using Platform.Testing.S3;
using Platform.Tests.Cli;
using Platform.Tests.Recovery;
using Platform.Tests.Servers;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Backups;

/// <summary>Corrupt backups, full destinations, interrupted runs, and S3.</summary>
[Trait("Suite", "Slow")]
public sealed class FailureTests(CliFolder cli, ClusterPair clusters) : BackupTestBase(cli, clusters)
{
    [Theory]
    [InlineData("records", "truncate", "is truncated")]
    [InlineData("records", "change the end", "is corrupt: it does not match its checksum")]
    [InlineData("records", "change a length", "is corrupt: a batch has an invalid header")]
    [InlineData("records", "delete", "is missing")]
    [InlineData("manifest", "truncate", "is corrupt: it is truncated")]
    [InlineData("manifest", "change an offset", "is corrupt: it does not match its checksum")]
    [InlineData("manifest", "raise the format", "has format version 2")]
    public async Task An_invalid_file_is_named_before_anything_is_written(string kind, string damage, string message)
    {
        await Source.CreateTopicAsync(Topic);
        await SendAsync("a");
        await CreateAsync();
        await SendAsync("b");
        await CreateAsync();
        var path = kind == "records" ? RecordFiles[1] : Path.Combine(Folder, "manifests", "000002.json");
        Damage(path, damage);

        foreach (var result in new[] { await RunAsync($"backup verify {Folder}"), await TryRestoreAsync() })
        {
            Assert.Equal(1, result.ExitCode);
            Assert.Contains($"{path} {message}", result.Errors);
        }

        Assert.False(await Target.HasTopicAsync(Topic));
        await SucceedAsync($"backup verify {Folder} --backup 1");
        await CreateAsync(damage == "delete" ? "" : "--full");
        await SucceedAsync($"backup verify {Folder}");
    }

    [Fact]
    public async Task A_full_destination_leaves_the_previous_backup_valid_and_the_next_run_continues()
    {
        await Source.CreateTopicAsync(Topic, 2);
        await SendAsync("a");
        await CreateAsync();
        await Source.SendAsync(BackupCluster.Record(Topic, 0, "b"), BackupCluster.Record(Topic, 1, "c"));
        using (var store = new InterceptedStore(Folder) { BeforeCommit = FillUpAsync })
        {
            using var progress = new BackupProgress();
            var run = new BackupRun(Source.Admin, store, new BackupOptions(new BackupScope([Topic], [], []), "_schemas"), progress);
            var failure = await Assert.ThrowsAsync<BackupException>(() => run.RunAsync(default));
            Assert.Contains("No space left on device. Earlier backups are unchanged", failure.Message);
        }
        var copied = RecordFiles;

        Assert.StartsWith("backup 1 is valid", await SucceedAsync($"backup verify {Folder}"));
        await CreateAsync();
        await RestoreAsync();

        Assert.Equal(copied, RecordFiles[..2]);
        Assert.Equal(3, RecordFiles.Length);
        Assert.Equal("0:a 1:b 0:c", await Target.ValuesAsync(Topic));

        // There is room for partition 0, but not for partition 1.
        async Task FillUpAsync(string name)
        {
            if (!name.Contains($"{Topic}/1-", StringComparison.Ordinal))
                return;
            await Eventually.TrueAsync(() => RecordFiles.Count(file => Path.GetExtension(file) == ".batches") == 2);
            throw new IOException("No space left on device");
        }
    }

    [Fact]
    public async Task A_run_after_a_failed_full_backup_is_incremental()
    {
        await Source.CreateTopicAsync(Topic);
        await SendAsync("a");
        await CreateAsync();
        var copied = RecordFiles;
        using (var store = new InterceptedStore(Folder) { BeforeCommit = FailAtRecords })
        {
            using var progress = new BackupProgress();
            var options = new BackupOptions(new BackupScope([Topic], [], []), "_schemas") { IsFull = true };
            await Assert.ThrowsAsync<BackupException>(() => new BackupRun(Source.Admin, store, options, progress).RunAsync(default));
        }

        await CreateAsync();

        Assert.Equal(copied, RecordFiles);

        static Task FailAtRecords(string name) =>
            name.StartsWith("records", StringComparison.Ordinal) ? throw new IOException("No space left on device") : Task.CompletedTask;
    }

    [Fact]
    public async Task An_interrupted_restore_continues_and_producers_wait_for_it()
    {
        await Source.CreateTopicAsync(Topic);
        for (var run = 0; run < 2; run++)
        {
            await SendAsync([.. Enumerable.Repeat(new string('x', 600_000), 3)]);
            await CreateAsync();
        }
        using (var store = new InterceptedStore(Folder) { BeforeSecondRead = FailAtSecondFile })
        {
            using var progress = new BackupProgress();
            var run = new RestoreRun(Target.Admin, store, new RestoreOptions(new BackupScope([], [], [])), progress);
            Assert.Contains("repeat the command to continue", (await Assert.ThrowsAsync<BackupException>(() => run.RunAsync(default))).Message);
        }
        Assert.Equal([2], await Target.OffsetsAsync(Topic, OffsetSpec.Latest));
        await using var producer = Target.Producer();
        await producer.TopicAsync(Topic);
        var early = producer.SendAsync(BackupCluster.Record(Topic, 0, "early")).AsTask();

        Assert.Contains("belongs to another unfinished restore (backup-2-", (await TryRestoreAsync("--backup 1")).Errors);
        await RestoreAsync();

        Assert.Equal(6, (await early).Offset);
        Assert.Equal(await Source.ReadAsync(Topic), (await Target.ReadAsync(Topic))[..6]);
    }

    [Fact]
    public async Task A_restore_that_has_started_connectors_continues_and_leaves_their_groups_alone()
    {
        const string Definitions = "_connect-configs";
        var partition = new TopicPartition(Topic, 0);
        await Source.CreateTopicAsync(Topic);
        await Source.CreateTopicAsync(Definitions);
        await SendAsync("first", "second");
        await Source.Admin.AlterGroupOffsetsAsync(
            Topic, new Dictionary<TopicPartition, OffsetAndMetadata> { [partition] = new(1) }).ThrowIfAnyFailed();
        for (var run = 0; run < 2; run++)
        {
            var record = BackupCluster.Record(Definitions, 0, new string('x', 600_000));
            await Source.SendAsync(record, record, record);
            await CreateAsync($"--topic {Definitions}");
        }
        using (var store = new InterceptedStore(Folder) { BeforeSecondRead = FailAtSecondFile })
        {
            using var progress = new BackupProgress();
            var run = new RestoreRun(Target.Admin, store, new RestoreOptions(new BackupScope([], [], [])), progress);
            await Assert.ThrowsAsync<BackupException>(() => run.RunAsync(default));
        }
        await using var sink = new KafkaConsumer(new() { BootstrapServers = Target.Servers, GroupId = Topic });
        sink.Subscribe([Topic]);
        await Eventually.TrueAsync(async () => (await sink.PollAsync(TimeSpan.FromSeconds(1))).Count > 0);
        await sink.CommitAsync();

        await RestoreAsync();

        Assert.Equal(2, (await Target.Admin.ListGroupOffsetsAsync(Topic))[partition].Offset);
        Assert.Equal([6], await Target.OffsetsAsync(Definitions, OffsetSpec.Latest));
    }

    [Fact]
    public async Task An_interrupted_restore_up_to_an_age_continues_with_the_time_of_the_first_run()
    {
        var now = DateTimeOffset.UtcNow;
        await Source.CreateTopicAsync(Topic);
        await Source.SendAsync(RecordAt(hours: 4, "early"), RecordAt(hours: 2, "late"));
        await CreateAsync();
        using (var store = new InterceptedStore(Folder) { BeforeSecondRead = _ => throw new IOException("Input/output error") })
        {
            using var progress = new BackupProgress();
            var twoHoursAgo = new RestoreOptions(new BackupScope([], [], [])) { UntilAge = "1h", UntilMs = now.AddHours(-3).ToUnixTimeMilliseconds() };
            await Assert.ThrowsAsync<BackupException>(() => new RestoreRun(Target.Admin, store, twoHoursAgo, progress).RunAsync(default));
        }

        Assert.Contains("belongs to another unfinished restore", (await TryRestoreAsync("--until 30m")).Errors);
        Assert.Contains("continuing the interrupted restore", (await RestoreAsync("--until 1h")).Errors);
        Assert.Contains("no records up to the time of --until: copy", (await RestoreAsync($"--until 5h --rename {Topic}=copy --dry-run")).Errors);

        Assert.Equal("0:early", await Target.ValuesAsync(Topic));

        ProducerRecord RecordAt(int hours, string value) => BackupCluster.Record(Topic, 0, value, timestamp: now.AddHours(-hours).ToUnixTimeMilliseconds());
    }

    [Fact]
    public async Task An_offline_partition_is_named_with_the_option_that_leaves_it_out()
    {
        await using var nodes = new TestNodes(TestNode.Combined, "broker");
        await nodes.FormatAndStartAsync();
        await nodes.CreateTopicAsync("orders", 1);
        await nodes.CreateTopicAsync("offline", 2);
        await nodes[2].StopAsync();
        await Eventually.TrueAsync(async () => (await nodes.AdminAsync(admin => admin.DescribeTopicsAsync(["offline"])))[0].Partitions[0].LeaderId < 0);
        var config = Cli.Write("default.api.timeout.ms=10000");

        var failed = await RunAsync($"backup create {Folder} -b {nodes[1].BrokerAddress} --command-config", config);

        Assert.Matches("cannot back up offline-0: .* --exclude offline", failed.Errors);
        await SucceedAsync($"backup create {Folder} -b {nodes[1].BrokerAddress} --exclude offline");
        Assert.Matches(@"\n2 +offline .* 1 +0 ", await SucceedAsync($"brokers list -b {nodes[1].BrokerAddress}"));
    }

    [Fact]
    public async Task A_backup_and_a_restore_follow_new_leaders()
    {
        const int Partitions = 16;
        await using var cluster = await BackupCluster.StartAsync(4, "offsets.topic.replication.factor=1");
        await cluster.CreateTopicAsync(Topic, Partitions);
        await cluster.SendAsync(LargePartitions(Partitions));
        var scope = new BackupScope([], [], []);
        using var progress = new BackupProgress();

        // The leaders are known by then, and most partitions have not started.
        using (var store = new InterceptedStore(Folder) { BeforeCommit = Once(cluster.StopNodeAsync) })
            await new BackupRun(cluster.Admin, store, new BackupOptions(scope, "_schemas"), progress).RunAsync(default);
        await Eventually.TrueAsync(async () => (await cluster.Admin.DescribeClusterAsync()).Brokers.Count == 3);
        var options = new RestoreOptions(scope) { NewNames = new Dictionary<string, string> { [Topic] = "copy" } };
        using (var store = new InterceptedStore(Folder) { BeforeSecondRead = Once(cluster.StopNodeAsync) })
            await new RestoreRun(cluster.Admin, store, options, progress).RunAsync(default);

        Assert.Equal(2, (await cluster.Admin.DescribeClusterAsync()).Brokers.Count);
        Assert.Equal(await cluster.ReadAsync(Topic), await cluster.ReadAsync("copy"));
    }

    [Fact]
    public async Task A_topic_that_is_created_again_during_a_backup_is_left_out()
    {
        await Source.CreateTopicAsync(Topic, 8);
        await Source.SendAsync(LargePartitions(8));
        using var store = new InterceptedStore(Folder) { BeforeCommit = Once(CreateAgainAsync) };
        using var progress = new BackupProgress();

        var manifest = await new BackupRun(Source.Admin, store, new BackupOptions(new BackupScope([Topic], [], []), "_schemas"), progress).RunAsync(default);

        Assert.Empty(manifest.Topics);

        async Task CreateAgainAsync()
        {
            await Source.Admin.DeleteTopicsAsync([Topic]).ThrowIfAnyFailed();
            await Source.CreateTopicAsync(Topic, 8);
        }
    }

    [Fact, Requires(Need.S3)]
    public async Task Backups_in_S3_are_incremental_and_can_be_restored()
    {
        await using var s3 = await S3Server.StartAsync();
        await s3.CreateBucketAsync("backups");
        await Source.CreateTopicAsync(Topic);
        foreach (var value in new[] { "a", "b" })
        {
            await SendAsync(value);
            Assert.Equal((0, ""), await RunWithAsync(s3.Secret, $"create s3://backups/shop --topic {Topic} --keep 1 -b {Source.Servers}"));
        }

        Assert.Equal((0, ""), await RunWithAsync(s3.Secret, $"restore s3://backups/shop -b {Target.Servers}"));
        var denied = await RunWithAsync("wrong", "verify s3://backups/shop");

        Assert.Equal("0:a 1:b", await Target.ValuesAsync(Topic));
        Assert.Equal(["shop/manifests/000002.json", "shop/records/000001", "shop/records/000002"],
            (await s3.KeysAsync("backups")).Select(key => string.Join('/', key.Split('/')[..3])));
        Assert.Equal(1, denied.ExitCode);
        Assert.StartsWith("error: cannot list s3://backups/shop/manifests", denied.Errors);

        // A process of its own, because the credentials come from the environment.
        async Task<(int ExitCode, string Errors)> RunWithAsync(string secret, string command)
        {
            await using var process = new ServerProcess($"backup {command} --s3-endpoint {s3.Endpoint}",
                $"AWS_ACCESS_KEY_ID={s3.AccessKeyId}", $"AWS_SECRET_ACCESS_KEY={secret}", "AWS_EC2_METADATA_DISABLED=true");
            var exitCode = await process.ExitCodeAsync();
            // A command that takes ten seconds also prints its progress.
            return (exitCode, string.Join('\n', process.Errors.Lines.Where(line => !line.EndsWith("B/s"))));
        }
    }

    /// <summary>Each partition needs a fetch of its own, so that some have not started when the first is stored.</summary>
    private ProducerRecord[] LargePartitions(int count) =>
    [
        .. from partition in Enumerable.Range(0, count)
           from value in (string[])[new('x', 70_000), $"{partition}"]
           select BackupCluster.Record(Topic, partition, value),
    ];

    private static Func<string, Task> Once(Func<Task> action)
    {
        var started = new Lazy<Task>(action);
        return _ => started.Value;
    }

    private static void Damage(string path, string damage)
    {
        var bytes = File.ReadAllBytes(path);
        var text = File.ReadAllText(path);
        File.Delete(path);
        switch (damage)
        {
            case "truncate":
                File.WriteAllBytes(path, bytes[..^10]);
                break;
            case "change the end" or "change a length":
                bytes[damage == "change the end" ? ^2 : 8] ^= 0x40;
                File.WriteAllBytes(path, bytes);
                break;
            case "change an offset":
                File.WriteAllText(path, text.Replace("\"startOffset\":0", "\"startOffset\":1", StringComparison.Ordinal));
                break;
            case "raise the format":
                File.WriteAllText(path, text.Replace("\"format\":1", "\"format\":2", StringComparison.Ordinal));
                break;
        }
    }

    private static Task FailAtSecondFile(string name) => name.StartsWith("records/000002", StringComparison.Ordinal)
        ? throw new IOException("Input/output error")
        : Task.CompletedTask;
}

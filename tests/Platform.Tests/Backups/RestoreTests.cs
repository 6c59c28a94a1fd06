using System.Net.Http.Json;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Protocol;
using Platform.Protocol.Records;
using Platform.Serialization.Registry;
using Platform.Tests.Cli;
using static Platform.Tests.Backups.BackupCluster;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Backups;

/// <summary>The records, offsets and metadata that a restore writes.</summary>
[Trait("Suite", "Slow")]
public sealed class RestoreTests(CliFolder cli, ClusterPair clusters) : BackupTestBase(cli, clusters)
{
    [Fact]
    public async Task Records_keep_their_timestamps_and_headers_whatever_the_topic_allows_now()
    {
        await Source.CreateTopicAsync(Topic, 1, "max.message.bytes=4000000");
        RecordHeader[] headers = [new("h", "v"u8.ToArray())];
        await using (var producer = new KafkaProducer(ProducerOptions.From(Source.Client) with { MaxRequestSize = 4_000_000 }))
            await producer.SendAsync(Record(Topic, 0, new string('x', 3_000_000), timestamp: 1_000) with { Headers = headers });
        await SucceedAsync($"configs alter --topic {Topic} --set message.timestamp.type=LogAppendTime -b {Source.Servers}");
        await SendAsync("appended");
        await CreateAsync();

        await RestoreAsync("--config max.message.bytes=100 --config message.timestamp.before.max.ms=1 --config confluent.value.schema.validation=true");

        Assert.Equal(await Source.ReadAsync(Topic), await Target.ReadAsync(Topic));
    }

    [Fact, Requires(Need.Kcat)]
    public async Task Other_clients_skip_the_offsets_of_aborted_and_open_transactions()
    {
        await Source.CreateTopicAsync(Topic);
        await SendAsync("deleted");
        await Source.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(Topic, 0)] = 1 });
        await using var producer = Source.Producer(Topic);
        await producer.InitTransactionsAsync();
        foreach (var value in new[] { "aborted", "committed", "open" })
        {
            producer.BeginTransaction();
            await producer.SendAsync(Record(Topic, 0, value));
            await (value switch { "aborted" => producer.AbortTransactionAsync(), "committed" => producer.CommitTransactionAsync(), _ => Task.CompletedTask });
        }
        await CreateAsync();
        await producer.CommitTransactionAsync();
        await Eventually.TrueAsync(async () => (await Source.OffsetsAsync(Topic, OffsetSpec.Latest))[0] == 7);
        await CreateAsync();

        await RestoreAsync("--backup 1");
        await RestoreAsync($"--rename {Topic}={Topic}-later");

        Assert.Equal("3:committed 5:open", await Target.ValuesAsync($"{Topic}-later"));
        Assert.Equal([1], await Target.OffsetsAsync(Topic, OffsetSpec.Earliest));
        Assert.Equal([6], await Target.OffsetsAsync(Topic, OffsetSpec.Latest));
        foreach (var isolation in new[] { "isolation.level=read_committed", "isolation.level=read_uncommitted" })
            Assert.Equal("3:committed ", await RunProgramAsync("kcat", "-Ceq", "-b", Target.Servers, "-t", Topic, "-X", isolation, "-f", "%o:%s "));
    }

    [Fact]
    public async Task A_point_in_time_can_lie_within_a_batch_and_limits_group_offsets()
    {
        await Source.CreateTopicAsync(Topic);
        var time = DateTimeOffset.UtcNow.AddHours(-1).ToUnixTimeMilliseconds();
        await using (var producer = new KafkaProducer(ProducerOptions.From(Source.Client) with { LingerMs = 30_000, CompressionType = CompressionType.Zstd }))
        {
            foreach (var index in Enumerable.Range(0, 4))
                await producer.PostAsync(Record(Topic, 0, $"v{index}", timestamp: time + index), callback: null);
            await producer.FlushAsync();
        }
        await Source.Admin.AlterGroupOffsetsAsync(Topic, Offset(4)).ThrowIfAnyFailed();
        await CreateAsync();

        await RestoreAsync($"--until {time + 1}");

        Assert.Equal("0:v0 1:v1", await Target.ValuesAsync(Topic));
        Assert.Equal(2, Assert.Single(await Target.Admin.ListGroupOffsetsAsync(Topic)).Value.Offset);
    }

    [Fact]
    public async Task A_share_group_keeps_its_isolation_level()
    {
        await Source.CreateTopicAsync(Topic);
        await Source.Admin.AlterShareGroupOffsetsAsync(Topic, Offset(0)).ThrowIfAnyFailed();
        var group = new ConfigResource(ConfigResourceType.Group, Topic);
        await Source.Admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [group] = [AlterConfig.Set("share.isolation.level", "read_committed")],
        }).ThrowIfAnyFailed();
        await CreateAsync();

        await RestoreAsync($"--topic {Topic}");

        await Eventually.AssertAsync(async () => Assert.Contains((await Target.Admin.DescribeConfigsAsync([group]))[0].Entries,
            config => config is { Name: "share.isolation.level", Value: "read_committed" }));
    }

    [Fact]
    public async Task Group_offsets_and_acls_follow_a_renamed_topic_and_nothing_else_is_restored()
    {
        await Source.CreateTopicAsync(Topic);
        await SendAsync("a", "b");
        await Source.Admin.AlterGroupOffsetsAsync(Topic, Offset(1)).ThrowIfAnyFailed();
        await Source.Admin.AlterShareGroupOffsetsAsync($"{Topic}-queue", Offset(2)).ThrowIfAnyFailed();
        var denial = new AclBinding(AclResourceType.Topic, Topic, AclPatternType.Prefixed, "User:carol", "*", AclOperation.Read, AclPermission.Deny);
        await Source.Admin.CreateAclsAsync([denial, denial with { ResourceName = "unrelated" }]);
        await CreateAsync();
        var copy = new TopicPartition($"copy-of-{Topic}", 0);

        Assert.Contains("would restore backup 1: 1 topic, 2 groups, 1 ACL", (await RestoreAsync($"--topic {Topic} --dry-run")).Output);
        await RestoreAsync($"--topic {Topic} --rename {Topic}={copy.Topic}");

        Assert.False(await Target.HasTopicAsync(Topic));
        Assert.Equal(1, (await Target.Admin.ListGroupOffsetsAsync(Topic))[copy].Offset);
        Assert.Equal(2, (await Target.Admin.ListShareGroupOffsetsAsync($"{Topic}-queue"))[copy].Offset);
        Assert.Equal([denial with { ResourceName = copy.Topic, PatternType = AclPatternType.Literal }],
            await Target.Admin.DescribeAclsAsync(new AclBindingFilter(Principal: "User:carol")));
        await Source.Admin.DeleteAclsAsync([new AclBindingFilter(Principal: "User:carol")]);
    }

    [Fact]
    public async Task An_existing_topic_is_never_overwritten()
    {
        await Source.CreateTopicAsync(Topic);
        await SendAsync("saved");
        await CreateAsync();
        await Target.CreateTopicAsync(Topic);

        var result = await TryRestoreAsync();

        Assert.Equal(1, result.ExitCode);
        Assert.Contains($"these already exist: {Topic}. Use --rename", result.Errors);
        Assert.Equal("", await Target.ValuesAsync(Topic));
    }

    [Fact]
    public async Task An_existing_schema_id_is_never_overwritten()
    {
        await using var source = await StartAsync();
        await using var target = await StartAsync();
        using var saved = await source.StartRegistryAsync();
        using var other = await target.StartRegistryAsync();
        await saved.RegisterAsync("saved", new SchemaDraft("\"int\"", "AVRO", []));
        await other.RegisterAsync("other", new SchemaDraft("\"long\"", "AVRO", []));
        await source.CreateTopicAsync(Topic);
        await SucceedAsync($"backup create {Folder} -b {source.Servers}");

        var conflict = await RunAsync($"backup restore {Folder} -b {target.Servers}");

        Assert.Contains("schema id 1 of subject saved belongs to another schema, of subject other", conflict.Errors);
        Assert.False(await target.HasTopicAsync(Topic));
        await SucceedAsync($"backup restore {Folder} --without schemas -b {target.Servers}");
        Assert.Equal(["other"], await other.ListSubjectsAsync());
        // In the cluster that it came from, every schema of the backup exists already.
        var end = await source.OffsetsAsync("_schemas", OffsetSpec.Latest);
        await SucceedAsync($"backup restore {Folder} --topic {Topic} --rename {Topic}=copy -b {source.Servers}");
        Assert.Equal(end, await source.OffsetsAsync("_schemas", OffsetSpec.Latest));
    }

    [Fact]
    public async Task A_restored_topic_brings_back_deleted_subjects_but_no_global_or_deleted_config()
    {
        await using var cluster = await StartAsync();
        using var registry = await cluster.StartRegistryAsync();
        using var http = new HttpClient { BaseAddress = cluster.RegistryUrl };
        await registry.RegisterAsync("kept", new SchemaDraft("\"int\"", "AVRO", []));
        await registry.RegisterAsync("removed", new SchemaDraft("\"long\"", "AVRO", []));
        foreach (var path in new[] { "config", "config/kept", "config/removed" })
            (await http.PutAsJsonAsync(path, new { compatibility = "FULL" })).EnsureSuccessStatusCode();
        await cluster.CreateTopicAsync(Topic);
        await SucceedAsync($"backup create {Folder} -b {cluster.Servers}");
        foreach (var path in new[] { "config", "config/kept", "subjects/removed", "subjects/removed?permanent=true" })
            (await http.DeleteAsync(path)).EnsureSuccessStatusCode();

        var restored = await RunAsync($"backup restore {Folder} --topic {Topic} --rename {Topic}=copy -b {cluster.Servers}");

        Assert.EndsWith("configs of these subjects: removed\n", restored.Errors);
        await Eventually.TrueAsync(async () => (await http.GetStringAsync("config/removed?defaultToGlobal=true")).Contains("FULL", StringComparison.Ordinal));
        Assert.Contains("removed", await registry.ListSubjectsAsync());
        Assert.Contains("BACKWARD", await http.GetStringAsync("config/kept?defaultToGlobal=true"));
    }

    [Fact]
    public async Task Expired_records_and_configs_that_the_cluster_rejects_are_reported_first()
    {
        await Source.CreateTopicAsync(Topic);
        await Source.SendAsync(Record(Topic, 0, "old", timestamp: 1_000));
        await CreateAsync();

        var expired = await RestoreAsync("--config retention.ms=60000 --dry-run");
        var tiered = await TryRestoreAsync("--config remote.storage.enable=true");
        var replicas = await TryRestoreAsync("--replication-factor 2");

        Assert.Contains($"topic {Topic} has records older than its retention.ms of 60000", expired.Errors);
        Assert.Contains("remove it with --config NAME=", tiered.Errors);
        Assert.Contains("Use a lower --replication-factor", replicas.Errors);
        Assert.False(await Target.HasTopicAsync(Topic));
    }

    [Fact]
    public async Task Restoring_records_needs_the_alter_permission_on_the_cluster()
    {
        await Source.CreateTopicAsync(Topic);
        await SendAsync("a");
        await CreateAsync("--without acls");
        await using var target = await StartAsync(1, "super.users=User:root", "allow.everyone.if.no.acl.found=true");
        var all = new AclBinding(AclResourceType.Cluster, AclBinding.ClusterName, AclPatternType.Literal, "User:*", "*", AclOperation.All, AclPermission.Allow);
        await target.Admin.CreateAclsAsync([all, all with { Operation = AclOperation.Alter, Permission = AclPermission.Deny }]);

        var result = await RunAsync($"backup restore {Folder} -b {target.Servers}");

        Assert.Contains("a restore needs the Alter permission on the cluster", result.Errors);
        Assert.Equal([0], await target.OffsetsAsync(Topic, OffsetSpec.Latest));
    }

    [Fact]
    public async Task The_acls_in_the_manual_are_enough()
    {
        string[] withoutSuperUser = ["super.users=User:root", "allow.everyone.if.no.acl.found=true"];
        await using var source = await StartAsync(1, withoutSuperUser);
        await using var target = await StartAsync(1, withoutSuperUser);
        await source.CreateTopicAsync(Topic);
        await source.SendAsync(Record(Topic, 0, "a"), Record(Topic, 0, "b"));
        await source.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(Topic, 0)] = 1 });
        await source.Admin.AlterGroupOffsetsAsync(Topic, Offset(2)).ThrowIfAnyFailed();
        await SucceedAsync($"quotas alter --user alice --add producer_byte_rate=1048576 -b {source.Servers}");
        // The nodes have the same principal as the commands, and need ClusterAction.
        await source.Admin.CreateAclsAsync(
        [
            .. Allow(AclResourceType.Topic, "Read DescribeConfigs"), .. Allow(AclResourceType.Group, "Describe"),
            .. Allow(AclResourceType.TransactionalId, "Describe"), .. Allow(AclResourceType.Cluster, "ClusterAction Describe DescribeConfigs"),
        ]);
        await target.Admin.CreateAclsAsync(
        [
            .. Allow(AclResourceType.Topic, "Create Read Write Delete AlterConfigs"), .. Allow(AclResourceType.Group, "Read"),
            .. Allow(AclResourceType.Cluster, "ClusterAction Alter AlterConfigs DescribeConfigs"),
        ]);

        await SucceedAsync($"backup create {Folder} -b {source.Servers}");

        Assert.Contains("1 topic, 1 group, 7 ACLs, 1 quota", await SucceedAsync($"backup restore {Folder} -b {target.Servers}"));
        Assert.Equal("1:b", await target.ValuesAsync(Topic));
    }

    private static IEnumerable<AclBinding> Allow(AclResourceType type, string operations) => operations.Split(' ').Select(operation => new AclBinding(
        type, type == AclResourceType.Cluster ? AclBinding.ClusterName : "*", AclPatternType.Literal, "User:ANONYMOUS", "*",
        Enum.Parse<AclOperation>(operation), AclPermission.Allow));

    private Dictionary<TopicPartition, OffsetAndMetadata> Offset(long offset) => new() { [new(Topic, 0)] = new(offset) };
}

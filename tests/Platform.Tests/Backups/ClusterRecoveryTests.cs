using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Protocol;
using Platform.Serialization.Registry;
using Platform.Tests.Cli;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Backups;

/// <summary>A cluster under transactional load is backed up twice, destroyed, and restored onto clusters of other sizes.</summary>
[Trait("Suite", "Slow")]
public sealed class ClusterRecoveryTests(CliFolder cli) : IClassFixture<CliFolder>
{
    private const string Topic = "orders";
    private const int Partitions = 3;
    private const int Producers = 3;
    private const int AbortEvery = 4;

    private readonly string _folder = Path.Combine(cli.Folder, cli.NewName());
    private readonly int[] _lastCommitted = new int[Producers];
    private int[] _committedBeforeBackup = [];
    private List<StoredRecord> _records = [];
    private string _access = "";
    private string _schemas = "";
    private string _configs = "";

    [Fact]
    public async Task Three_nodes_under_transactional_load_are_restored_onto_one_node_and_onto_five()
    {
        await using (var source = await BackupCluster.StartAsync(3))
            await BackUpUnderLoadAsync(source);
        Assert.StartsWith("backup 2 is valid", await SucceedAsync($"backup verify {_folder}"));

        await using (var one = await BackupCluster.StartAsync(1))
        {
            var restore = await RunAsync($"backup restore {_folder} -b {one.Servers}");
            Assert.True(restore.ExitCode == 0, restore.Errors);
            Assert.Contains("Run 'platform users set NAME' for: alice", restore.Errors);
            using var laterRegistry = await one.StartRegistryAsync();
            await CheckAsync(one, laterRegistry, replicas: 1);
        }

        await using var five = await BackupCluster.StartAsync(5);
        using var runningRegistry = await five.StartRegistryAsync();
        await SucceedAsync($"backup restore {_folder} -b {five.Servers}");
        await CheckAsync(five, runningRegistry, replicas: 3);
    }

    private async Task BackUpUnderLoadAsync(BackupCluster source)
    {
        await source.CreateTopicAsync(Topic, Partitions, "min.insync.replicas=2", "retention.ms=86400000");
        using var registry = await source.StartRegistryAsync();
        await registry.RegisterAsync("deleted", Schema("int"));
        await registry.DeleteSubjectAsync("deleted");
        await registry.RegisterAsync("orders-value", Schema("string"));
        await SucceedAsync($"acls create --topic {Topic} --producer --allow-principal User:alice -b {source.Servers}");
        await SucceedAsync($"users set alice --password-file {cli.Write("wonder")} -b {source.Servers}");

        using var stop = new CancellationTokenSource();
        var load = Task.WhenAll(Enumerable.Range(0, Producers).Select(producer => Task.Run(() => ProduceAsync(source, producer, stop.Token))));
        await CommittedMoreAsync(load);
        var first = await RunAsync($"backup create {_folder} -b {source.Servers}");
        Assert.True(first.ExitCode == 0, first.Errors);
        Assert.Contains("no passwords. After a restore, these users need theirs again: alice", first.Errors);
        await registry.RegisterAsync("orders-key", Schema("long"));
        await source.Admin.CreateAclsAsync(
            [new(AclResourceType.Group, "team-", AclPatternType.Prefixed, "User:bob", "*", AclOperation.Read, AclPermission.Deny)]);
        await SucceedAsync($"quotas alter --user alice --add producer_byte_rate=1048576 -b {source.Servers}");
        await CommittedMoreAsync(load);
        _committedBeforeBackup = [.. _lastCommitted];
        var secondStartedMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await SucceedAsync($"backup create {_folder} -b {source.Servers}");
        await stop.CancelAsync();
        await load;

        _records = await source.ReadAsync(Topic, IsolationLevel.ReadCommitted);
        _access = await AccessAsync(source);
        _schemas = await SchemasAsync(registry);
        _configs = await source.OwnConfigsAsync(Topic);
        await Eventually.TrueAsync(async () => await LastBackupMsAsync(source) >= secondStartedMs);
    }

    private static async Task<long?> LastBackupMsAsync(BackupCluster cluster)
    {
        var defaults = (await cluster.Admin.DescribeConfigsAsync([ConfigResource.BrokerDefaults]))[0];
        var entry = defaults.Entries.FirstOrDefault(config => config.Name == "platform.backup.last.complete.ms");
        return long.TryParse(entry?.Value, out var timeMs) ? timeMs : null;
    }

    // Each transaction writes to every partition, and commits the offset after its record in partition 0 for its group.
    private async Task ProduceAsync(BackupCluster source, int index, CancellationToken stop)
    {
        await using var producer = source.Producer($"producer-{index}");
        await producer.InitTransactionsAsync(CancellationToken.None);
        for (var number = 1; !stop.IsCancellationRequested; number++)
        {
            producer.BeginTransaction();
            var sent = await Task.WhenAll(Enumerable.Range(0, Partitions).Select(partition =>
                producer.SendAsync(BackupCluster.Record(Topic, partition, $"{number}", key: $"{index}"), CancellationToken.None).AsTask()));
            var offsets = new Dictionary<TopicPartition, OffsetAndMetadata> { [sent[0].TopicPartition] = new(sent[0].Offset + 1, 0, $"{number}") };
            await producer.SendOffsetsToTransactionAsync(offsets, new ConsumerGroupMetadata($"group-{index}", -1, "", null), CancellationToken.None);
            if (number % AbortEvery == 0)
            {
                await producer.AbortTransactionAsync(CancellationToken.None);
                continue;
            }
            await producer.CommitTransactionAsync(CancellationToken.None);
            Volatile.Write(ref _lastCommitted[index], number);
        }
    }

    private async Task CommittedMoreAsync(Task load)
    {
        var goal = _lastCommitted.Max() + (2 * AbortEvery);
        await Eventually.TrueAsync(() => Task.FromResult(load.IsFaulted || _lastCommitted.Min() >= goal));
        if (load.IsFaulted)
            await load;
    }

    private async Task CheckAsync(BackupCluster target, SchemaRegistryClient registry, int replicas)
    {
        // Even without read_committed, a consumer sees only whole, committed transactions.
        var restored = await target.ReadAsync(Topic, IsolationLevel.ReadUncommitted);
        var lastRestored = restored.GroupBy(record => record.Key!).ToDictionary(group => group.Key, group => group.Max(Number));
        Assert.Equal(_records.Where(record => Number(record) <= lastRestored[record.Key!]), restored);
        for (var index = 0; index < Producers; index++)
        {
            Assert.InRange(lastRestored[$"{index}"], _committedBeforeBackup[index], int.MaxValue);
            var committed = Assert.Single(await target.Admin.ListGroupOffsetsAsync($"group-{index}")).Value;
            var consumed = Assert.Single(restored, record => record.Partition == 0 && record.Offset == committed.Offset - 1);
            Assert.Equal(($"{index}", committed.Metadata, -1), (consumed.Key, consumed.Value, committed.LeaderEpoch));
        }
        Assert.All((await target.Admin.DescribeTopicAsync(Topic)).Partitions, partition => Assert.Equal(replicas, partition.InSyncReplicas.Count));
        await Eventually.TrueAsync(async () => await target.OwnConfigsAsync(Topic) == _configs);
        Assert.Equal(_access, await AccessAsync(target));
        Assert.Null(await LastBackupMsAsync(target));
        await Eventually.TrueAsync(async () => await SchemasAsync(registry) == _schemas);
        Assert.Equal(4, await registry.RegisterAsync("new", Schema("double")));

        // The new cluster assigns the producer ids of the old one again.
        var end = (await target.OffsetsAsync(Topic, OffsetSpec.Latest))[0];
        await using var producer = target.Producer("producer-0");
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        Assert.Equal(end, (await producer.SendAsync(BackupCluster.Record(Topic, 0, "new"))).Offset);
        await producer.CommitTransactionAsync();
        Assert.Equal(restored.Count + 1, (await target.ReadAsync(Topic, IsolationLevel.ReadCommitted)).Count);
    }

    private static int Number(StoredRecord record) => int.Parse(record.Value!, System.Globalization.CultureInfo.InvariantCulture);

    private static SchemaDraft Schema(string type) => new($"\"{type}\"", "AVRO", []);

    private static async Task<string> AccessAsync(BackupCluster cluster) =>
        string.Join('\n', (await cluster.Admin.DescribeAclsAsync(new AclBindingFilter())).Select(acl => $"{acl}").Order())
        + await SucceedAsync($"quotas list -b {cluster.Servers}");

    private static async Task<string> SchemasAsync(SchemaRegistryClient registry) =>
        string.Join('\n', (await registry.ListLatestSchemasAsync(includeDeleted: true))
            .Select(schema => $"{schema.Subject} {schema.Id} {schema.Schema}").Order())
        + string.Join(' ', (await registry.ListSubjectsAsync()).Order());
}

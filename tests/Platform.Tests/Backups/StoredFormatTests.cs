using Platform.Client.Admin;
using Platform.Protocol;
using Platform.Serialization.Registry;
using Platform.Testing;
using Platform.Tests.Cli;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Backups;

/// <summary>Every release must restore the backups of earlier ones. Never change or regenerate the files in Format1.</summary>
[Collection(nameof(CliCluster))]
public sealed class StoredFormatTests
{
    [Fact]
    public async Task A_backup_of_format_1_is_restored()
    {
        var folder = Path.Combine(Repository.Root, "tests", "Platform.Tests", "Backups", "Format1");
        await using var cluster = await TestCluster.StartAsync();

        await SucceedAsync($"backup verify {folder} --backup 1");
        var result = await RunAsync($"backup restore {folder} -b {cluster.Servers}");

        Assert.Equal("warning: a backup contains no passwords. Run 'platform users set NAME' for: alice\n", result.Errors);
        Assert.Equal("1:plain 4:committed 0:committed", await cluster.ValuesAsync("orders"));
        Assert.Equal(1_700_000_000_000, (await cluster.ReadAsync("orders"))[0].Timestamp);
        Assert.Equal([7, 2], await cluster.OffsetsAsync("orders", OffsetSpec.Latest));
        Assert.Equal("retention.ms=-1", await cluster.OwnConfigsAsync("orders"));
        Assert.Equal(new OffsetAndMetadata(2, -1, "note"), (await cluster.Admin.ListGroupOffsetsAsync("billing"))[new TopicPartition("orders", 0)]);
        Assert.Equal(
            new AclBinding(AclResourceType.Topic, "orders", AclPatternType.Literal, "User:alice", "*", AclOperation.Read, AclPermission.Allow),
            Assert.Single(await cluster.Admin.DescribeAclsAsync(new AclBindingFilter())));
        Assert.Matches("user <default> +producer_byte_rate +1048576", await SucceedAsync($"quotas list -b {cluster.Servers}"));
        using var registry = await cluster.StartRegistryAsync();
        Assert.Equal(1, (await registry.GetSchemaAsync("orders-value")).Id);
    }

    [Fact]
    public async Task TEMPGEN()
    {
        var folder = Path.Combine(Repository.Root, "tests", "Platform.Tests", "Backups", "Format1");
        if (Directory.Exists(folder))
            return;
        await using var c = await TestCluster.StartAsync();
        await c.CreateTopicAsync("orders", 2, "retention.ms=-1");
        using var registry = await c.StartRegistryAsync();
        await registry.RegisterAsync("orders-value", new SchemaDraft("\"string\"", "AVRO", []));
        await c.SendAsync(TestCluster.Record("orders", 0, "deleted"), TestCluster.Record("orders", 0, "plain", timestamp: 1_700_000_000_000));
        await SucceedAsync($"backup create {folder} -b {c.Servers}");
        await c.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new("orders", 0)] = 1 });
        await using var p = c.Producer("shop");
        await p.InitTransactionsAsync();
        p.BeginTransaction();
        await p.SendAsync(TestCluster.Record("orders", 0, "aborted"));
        await p.AbortTransactionAsync();
        p.BeginTransaction();
        await p.SendAsync(TestCluster.Record("orders", 0, "committed"));
        await p.SendAsync(TestCluster.Record("orders", 1, "committed"));
        await p.CommitTransactionAsync();
        p.BeginTransaction();
        await p.SendAsync(TestCluster.Record("orders", 0, "open"));
        await c.Admin.AlterGroupOffsetsAsync("billing", new Dictionary<TopicPartition, OffsetAndMetadata> { [new("orders", 0)] = new(2, 0, "note") });
        await c.Admin.CreateAclsAsync([new AclBinding(AclResourceType.Topic, "orders", AclPatternType.Literal, "User:alice", "*", AclOperation.Read, AclPermission.Allow)]);
        await c.Admin.SetScramPasswordAsync("alice", "wonder");
        await SucceedAsync($"quotas alter --user <default> --add producer_byte_rate=1048576 -b {c.Servers}");
        await SucceedAsync($"backup create {folder} -b {c.Servers}");
        File.Delete(Path.Combine(folder, "lock"));
    }
}

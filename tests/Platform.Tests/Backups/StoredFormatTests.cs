using Platform.Client.Admin;
using Platform.Protocol;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Backups;

/// <summary>Every release must restore the backups of earlier ones. Never change or regenerate the files in Format1.</summary>
public sealed class StoredFormatTests
{
    [Fact]
    public async Task A_backup_of_format_1_is_restored()
    {
        var folder = Path.Combine(Repository.Root, "tests", "Platform.Tests", "Backups", "Format1");
        await using var cluster = await BackupCluster.StartAsync();

        await SucceedAsync("backup verify", folder, "--backup", "1");
        var result = await RunAsync("backup restore", folder, "-b", cluster.Servers);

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
}

using Platform.Client.Admin;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>The config <c>topic.config.sync.ms</c>.</summary>
[Trait("Suite", "Slow")]
public sealed class ConfigSyncTests(CliFolder cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    [Fact]
    public async Task A_change_waits_for_the_interval_except_for_retention_and_a_promotion()
    {
        await Source.CreateTopicAsync(Name, 1, "segment.ms=70001");
        await using var link = StartLink("topic.config.sync.ms=3600000");
        await UntilCopiedAsync("segment.ms=70001");

        await SetAsync("segment.ms", "70002");
        // A refresh that finds a later topic has seen the change, and the next one copies that topic's record.
        await Source.CreateTopicAsync(Name + "later");
        await Source.SendAsync(BackupCluster.Record(Name + "later", 0, "a"));
        await UntilEqualAsync(Name + "later");
        Assert.Contains("segment.ms=70001", await Target.OwnConfigsAsync(Name));

        await SetAsync("retention.ms", "700000000");
        await UntilCopiedAsync("retention.ms=700000000");

        await SetAsync("segment.ms", "70003");
        Assert.Equal(0, (await RunAsync("promote")).ExitCode);
        Assert.Contains("segment.ms=70003", await Target.OwnConfigsAsync(Name));
    }

    [Fact]
    public async Task A_change_is_copied_after_the_interval()
    {
        await Source.CreateTopicAsync(Name, 1, "segment.ms=70001");
        await using var link = StartLink("topic.config.sync.ms=2000");
        await UntilCopiedAsync("segment.ms=70001");

        await SetAsync("segment.ms", "70002");

        await UntilCopiedAsync("segment.ms=70002");
    }

    private Task UntilCopiedAsync(string config) => Eventually.TrueAsync(async () =>
        await Target.HasTopicAsync(Name) && (await Target.OwnConfigsAsync(Name)).Contains(config));

    private Task SetAsync(string config, string value) =>
        Source.Admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.Topic(Name)] = [AlterConfig.Set(config, value)],
        }).ThrowIfAnyFailed();
}

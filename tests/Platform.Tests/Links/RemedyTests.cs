using Platform.Client.Admin;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>Each test follows the advice in a problem of a link, and compares the mirror with its source.</summary>
[Trait("Suite", "Slow")]
public sealed class RemedyTests(CliFolder cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    [Theory]
    [InlineData("Delete it to copy it again", true)]
    [InlineData("add the partitions in the source too", false)]
    public async Task Both_remedies_for_a_mirror_with_extra_partitions_copy_all_records(string advice, bool deletes)
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("a");
        await using var link = StartLink();
        await UntilEqualAsync();
        await Target.Admin.CreatePartitionsAsync([new NewPartitions(Name, 2)]).ThrowIfAnyFailed();
        await UntilDescribedAsync(advice);
        await SendAsync("b");

        if (deletes)
            await Target.Admin.DeleteTopicsAsync([Name]).ThrowIfAnyFailed();
        else
            await Source.Admin.CreatePartitionsAsync([new NewPartitions(Name, 2)]).ThrowIfAnyFailed();

        await Eventually.SucceedAsync(() => UntilEqualAsync(), static error => error is Client.KafkaException);
        await Eventually.AssertAsync(async () => Assert.DoesNotContain(advice, (await RunAsync("describe")).Output));
    }

    [Fact]
    public async Task A_mirror_continues_without_a_rejected_config_once_that_is_excluded()
    {
        const string Exclude = "topic.config.sync.exclude=max.compaction.lag.ms";
        await Source.CreateTopicAsync(Name);
        await using (StartLink(Exclude))
        {
            await UntilEqualAsync();
            await SetAsync(Target, "max.compaction.lag.ms", "1000");
            await SetAsync(Source, "min.compaction.lag.ms", "5000");
            await UntilDescribedAsync("Add it to topic.config.sync.exclude");
            await SendAsync("a");
        }

        await using var link = StartLink($"{Exclude},min.compaction.lag.ms");

        await UntilEqualAsync();
        Assert.Contains("max.compaction.lag.ms=1000", await Target.OwnConfigsAsync(Name));
    }

    [Fact]
    public async Task A_rejected_config_is_reported_only_while_the_source_has_it()
    {
        const string Config = "max.compaction.lag.ms";
        const string Rejected = $"The config {Config}=1000 is not copied";
        await Source.CreateTopicAsync(Name);
        await using var link = StartLink("topic.config.sync.exclude=min.compaction.lag.ms");
        await UntilEqualAsync();
        await SetAsync(Target, "min.compaction.lag.ms", "5000");
        await SetAsync(Source, Config, "1000");
        await UntilDescribedAsync(Rejected);

        await Source.Admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.Topic(Name)] = [AlterConfig.Delete(Config)],
        }).ThrowIfAnyFailed();

        await Eventually.AssertAsync(async () => Assert.DoesNotContain(Rejected, (await RunAsync("describe")).Output));
        await SetAsync(Source, Config, "1000");
        await UntilDescribedAsync(Rejected);
    }

    [Fact]
    public async Task Another_link_copies_a_topic_that_appears_after_the_promotion()
    {
        var later = Name + "later";
        await Source.CreateTopicAsync(Name);
        await using var link = StartLink();
        await UntilEqualAsync();
        Assert.Equal(0, (await RunAsync("promote")).ExitCode);
        await Source.CreateTopicAsync(later);
        await Source.SendAsync(BackupCluster.Record(later, 0, "a"));
        await UntilDescribedAsync("Create another link for it");

        await using var another = new RunningLink(later, Source.Servers, Target.Client, [$"topics={later}"]);

        await UntilEqualAsync(later);
    }

    private Task SetAsync(BackupCluster cluster, string config, string value) =>
        cluster.Admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.Topic(Name)] = [AlterConfig.Set(config, value)],
        }).ThrowIfAnyFailed();
}

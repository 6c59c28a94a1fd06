using Platform.Client.Admin;
using Platform.Tests.Backups;
using Platform.Tests.Cli;
using static Platform.Tests.Backups.BackupCluster;

namespace Platform.Tests.Links;

/// <summary>`platform links promote`, `failover` and `pause`, and the way back.</summary>
[Trait("Suite", "Slow")]
public sealed class CutoverTests(CliFolder cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    [Fact]
    public async Task A_promotion_names_a_running_producer_and_later_copies_the_last_commit()
    {
        await Source.CreateTopicAsync(Name);
        await using var link = StartLink("consumer.offset.sync.ms=3600000");
        await UntilEqualAsync();

        var blocked = RunAsync("promote", "--timeout 10");
        await Eventually.TrueAsync(async () =>
        {
            await SendAsync("busy");
            return blocked.IsCompleted;
        });
        Assert.Equal(1, (await blocked).ExitCode);
        Assert.Contains("Producers still write to the source topic (client id", (await blocked).Errors);
        Assert.DoesNotContain("platform.mirror.request", await Target.OwnConfigsAsync(Name));

        await CommitAsync(Source, Name, 2);
        Assert.Equal(0, (await RunAsync("promote")).ExitCode);

        await UntilEqualAsync();
        Assert.Equal(2, await CommittedAsync(Name));
        await Target.SendAsync(Record(Name, 0, "moved"));
        await SendAsync("forgotten");
        await UntilDescribedAsync("The source has 1 offset beyond those that were copied");
        Assert.EndsWith(":moved", await Target.ValuesAsync(Name));
    }

    [Fact, Requires(Need.Kcat)]
    public async Task After_a_promotion_a_librdkafka_group_continues_and_old_avro_records_are_decoded()
    {
        using var sourceRegistry = await Source.StartRegistryAsync();
        using var targetRegistry = await Target.StartRegistryAsync();
        var source = $"--schema-registry {Source.RegistryUrl}";
        var schema = """{"type":"record","name":"Order","fields":[{"name":"id","type":"int"}]}""";
        await Source.CreateTopicAsync(Name);
        // The target would give its first schema the id 1.
        await CliCluster.SucceedAsync($"schemas register {Name}other {source}", Cli.Write("\"int\"", ".avsc"));
        await CliCluster.SucceedAsync($"schemas register {Name}-value {source}", Cli.Write(schema, ".avsc"));
        var orders = string.Concat(Enumerable.Range(1, 4).Select(id => $"{{\"id\":{id}}}\n"));
        var produced = await Cli.ProduceAsync($"{Name} -b {Source.Servers} {source} --subject {Name}-value", orders);
        Assert.True(produced.ExitCode == 0, produced.Errors);
        await using var link = StartLink(
            $"source.schema.registry.url={Source.RegistryUrl}", $"target.schema.registry.url={Target.RegistryUrl}");
        await UntilEqualAsync();
        Assert.Equal("0 1 ", await ConsumeAsync(Source));

        Assert.Equal(0, (await RunAsync("promote")).ExitCode);

        Assert.Equal("2 3 ", await ConsumeAsync(Target));
        var target = $"-b {Target.Servers} --schema-registry {Target.RegistryUrl}";
        Assert.Equal(orders, (await Cli.ConsumeAsync($"{Name} {target} --decode")).Output);

        Task<string> ConsumeAsync(BackupCluster cluster) => ClientScript.KcatAsync(
            null, "-b", cluster.Servers, "-X", "auto.offset.reset=earliest", "-qc", "2", "-f", "%o ", "-G", Name, Name);
    }

    [Fact]
    public async Task A_link_without_topics_and_a_mirror_with_extra_partitions_are_not_promoted()
    {
        await using var link = StartLink();
        await UntilDescribedAsync($"in the source matches {Name}*");
        Assert.Equal(1, (await RunAsync("promote")).ExitCode);
        await Source.CreateTopicAsync(Name);
        await UntilEqualAsync();

        await Target.Admin.CreatePartitionsAsync([new NewPartitions(Name, 2)]).ThrowIfAnyFailed();

        await UntilDescribedAsync("more partitions than its source");
        Assert.Equal(1, (await RunAsync("promote", "--timeout 8")).ExitCode);
    }

    [Fact]
    public async Task A_promotion_of_all_topics_leaves_none_behind_that_the_link_cannot_create()
    {
        await Source.CreateTopicAsync(Name);
        await using var link = StartLink();
        await UntilEqualAsync();
        // In metric names, the two topics would collide.
        await Target.CreateTopicAsync(Name + "a_b");
        await Source.CreateTopicAsync(Name + "a.b");

        await Eventually.AssertAsync(async () =>
            Assert.Contains("1 topic would stay behind", (await RunAsync("promote", "--dry-run")).Errors));

        Assert.Equal(1, (await RunAsync("promote")).ExitCode);
        Assert.Equal(1, (await RunAsync("promote", "--topic *")).ExitCode);
        Assert.Equal(0, (await RunAsync("promote", $"--topic {Name}")).ExitCode);
    }

    [Fact]
    public async Task A_failover_needs_no_task_and_reports_the_records_that_it_leaves_behind()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("copied");
        await using (StartLink())
        {
            await UntilEqualAsync();
            await RunAsync("pause");
            await Eventually.TrueAsync(async () =>
            {
                await SendAsync("maybe");
                return (await RunAsync("failover", "--dry-run")).Output.Contains(
                    "may be missing. At least", StringComparison.Ordinal);
            });
        }
        var before = await Target.ValuesAsync(Name);

        Assert.Contains("may be missing. At least", (await RunAsync("failover")).Output);

        await using var returned = StartLink();
        await Target.SendAsync(Record(Name, 0, "own"));
        await UntilDescribedAsync("STOPPED");
        Assert.Matches($@"^{before} \d+:own$", await Target.ValuesAsync(Name));
    }

    [Fact]
    public async Task A_failover_names_the_groups_that_can_repeat_records()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("counted", "counted again");
        await CommitAsync(Source, $"{Name}counts", 1);
        await using var link = StartLink();

        await Eventually.AssertAsync(async () => Assert.Contains(
            $"These groups can read some records again: {Name}counts. If one belongs to an exactly-once",
            (await RunAsync("failover", "--dry-run")).Output));
    }

    [Fact]
    public async Task A_failover_of_a_paused_topic_says_that_its_new_groups_have_no_offsets()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("copied");
        await using var link = StartLink();
        await UntilEqualAsync();
        var warning = $"if it first committed while these topics were not copied: {Name}";
        Assert.DoesNotContain(warning, (await RunAsync("failover", "--dry-run")).Output);

        await RunAsync("pause");

        await Eventually.AssertAsync(
            async () => Assert.Contains(warning, (await RunAsync("failover", "--dry-run")).Output));
    }

    [Fact]
    public async Task A_reversed_link_fails_a_topic_that_may_have_lost_a_tombstone_since_the_switch()
    {
        const int RetentionMs = 6000;
        await Source.CreateTopicAsync(Name, 1, "cleanup.policy=compact", "segment.ms=1",
            "min.cleanable.dirty.ratio=0", $"delete.retention.ms={RetentionMs}");
        await Source.SendAsync(Record(Name, 0, "value", key: "erased"));
        await using (StartLink())
            await UntilEqualAsync();
        Assert.Equal(0, (await RunAsync("failover")).ExitCode);
        await Target.SendAsync(Record(Name, 0, null, key: "erased"));
        await Eventually.TrueAsync(async () =>
        {
            await Target.SendAsync(Record(Name, 0, "value", key: "other"));
            return (await Target.ReadAsync(Name)).TrueForAll(record => record.Key != "erased");
        });

        await using var back = new RunningLink(Name, Target.Servers, Source.Client, $"topics={Name}", "reverse=true");

        await Eventually.AssertAsync(async () => Assert.Contains("longer than delete.retention.ms",
            (await CliCluster.RunAsync($"links describe {Name} -b {Source.Servers}")).Output));
    }

    [Fact]
    public async Task A_reversed_link_continues_an_unchanged_topic_and_rejects_one_that_has_grown()
    {
        var grown = Name + "grown";
        await Source.CreateTopicAsync(Name);
        await Source.CreateTopicAsync(grown);
        await SendAsync("first");
        await using var link = StartLink();
        await UntilEqualAsync();
        await UntilEqualAsync(grown);
        Assert.Equal(0, (await RunAsync("promote")).ExitCode);
        await Target.SendAsync(Record(Name, 0, "second"));
        await Source.SendAsync(Record(grown, 0, "stray"));

        await using var back = new RunningLink(Name, Target.Servers, Source.Client, $"topics={Name}*", "reverse=true");

        await Eventually.EqualAsync("0:first 1:second", () => Source.ValuesAsync(Name));
        var describe = $"links describe {Name} -b {Source.Servers}";
        await Eventually.AssertAsync(async () =>
            Assert.Contains($"{grown} is not reversed", (await CliCluster.RunAsync(describe)).Output));
        Assert.DoesNotContain($"{Name}: The source has", (await RunAsync("describe")).Output);
        await CliCluster.SucceedAsync($"links promote {Name} -b {Source.Servers}");
        await SendAsync("third");
        Assert.Equal([3], await Source.OffsetsAsync(Name, OffsetSpec.Latest));
    }

    [Fact]
    public async Task A_reversed_link_that_has_stopped_does_not_reverse_its_topic_after_the_way_back()
    {
        await Source.CreateTopicAsync(Name);
        await using var link = StartLink("reverse=true");
        await UntilEqualAsync();
        Assert.Equal(0, (await RunAsync("failover")).ExitCode);
        await Target.SendAsync(Record(Name, 0, "second"));
        await using var back = new RunningLink(Name, Target.Servers, Source.Client, $"topics={Name}", "reverse=true");
        await Eventually.EqualAsync("0:second", () => Source.ValuesAsync(Name));

        await CliCluster.SucceedAsync($"links failover {Name} -b {Source.Servers}");

        // The refresh that reports this topic has also seen the first one stop in the source.
        await Source.CreateTopicAsync(Name + "later");
        await UntilDescribedAsync("all topics of the link have stopped");
        Assert.Contains("platform.mirror.stopped=failover", await Target.OwnConfigsAsync(Name));
    }
}

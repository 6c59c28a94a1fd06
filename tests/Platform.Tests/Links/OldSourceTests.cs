using Platform.Client.Admin;
using Platform.Protocol;
using Platform.Protocol.Messages;
using Platform.Tests.Backups;
using Platform.Tests.Cli;
using static Platform.Tests.Backups.BackupCluster;

namespace Platform.Tests.Links;

/// <summary>A source that offers only the API versions of Kafka 2.8.</summary>
[Trait("Suite", "Slow")]
public sealed class OldSourceTests(CliCluster cli, ClusterPair clusters)
    : LinkTestBase(cli, clusters), IClassFixture<CliCluster>
{
    private static readonly string[] EagerCompaction =
        ["cleanup.policy=compact", "segment.ms=1", "min.cleanable.dirty.ratio=0"];

    [Fact]
    public async Task The_check_the_copy_and_the_promotion_work()
    {
        await using var old = new OldBrokerProxy(Source.Servers);
        await Source.CreateTopicAsync(Name, 1, "retention.ms=86400000");
        await SendAsync("first", "second");
        await CommitAsync(Source, Name, 1);
        var check = await CliCluster.SucceedAsync(
            $"links create {Name} --source {old.Servers} --topic {Name} --dry-run");
        Assert.Contains("would copy 1 topic", check);

        await using var link = LinkTo(old);
        await UntilEqualAsync();
        await SendAsync("third");
        var promotion = await RunAsync("promote", "--timeout 60");

        Assert.True(promotion.ExitCode == 0, promotion.Errors);
        Assert.DoesNotContain("warning", promotion.Errors, StringComparison.OrdinalIgnoreCase);
        await UntilEqualAsync();
        Assert.Equal(1, await CommittedAsync(Name));
        Assert.Contains("retention.ms=86400000", await Target.OwnConfigsAsync(Name));
        Assert.Equal(12, old.Versions[(short)ApiKey.Fetch]);
        Assert.Empty(old.Unsupported);
    }

    [Fact]
    public async Task A_new_topic_without_an_id_is_recognized_by_its_records_and_changes_nothing_in_the_mirror()
    {
        await using var old = new OldBrokerProxy(Source.Servers, hasTopicIds: false);
        await Source.CreateTopicAsync(Name);
        var check = await CliCluster.SucceedAsync(
            $"links create {Name} --source {old.Servers} --topic {Name} --dry-run");
        Assert.Contains("These topics have no ids", check);
        foreach (var value in new[] { "first", "second" })
        {
            await SendInTransactionAsync(value);
            await using (LinkTo(old))
                await UntilEqualAsync();
        }

        await Source.Admin.DeleteTopicsAsync([Name]).ThrowIfAnyFailed();
        await Source.CreateTopicAsync(Name, 1, "retention.ms=86400000");
        foreach (var value in new[] { "first", "other", "later" })
            await SendInTransactionAsync(value);
        await using var link = LinkTo(old);

        await UntilDescribedAsync("its records differ from offset 2 on");
        Assert.Equal("0:first 2:second", await Target.ValuesAsync(Name));
        Assert.DoesNotContain("86400000", await Target.OwnConfigsAsync(Name));
    }

    [Fact]
    public async Task A_compacted_topic_without_an_id_is_recognized_by_an_earlier_record()
    {
        await using var old = new OldBrokerProxy(Source.Servers, hasTopicIds: false);
        await Source.CreateTopicAsync(Name, 1, EagerCompaction);
        await Source.SendAsync(Record(Name, 0, "kept", key: "cold"), Record(Name, 0, "replaced", key: "hot"));
        await using (LinkTo(old))
            await UntilEqualAsync();

        await OverwriteUntilCompactedAsync("hot", offset: 1);
        await using var link = LinkTo(old);

        await Eventually.AssertAsync(async () => Assert.Equal(
            await Source.OffsetsAsync(Name, OffsetSpec.Latest), await Target.OffsetsAsync(Name, OffsetSpec.Latest)));
    }

    [Fact]
    public async Task A_compacted_topic_without_an_id_fails_if_no_record_is_left_to_compare()
    {
        await using var old = new OldBrokerProxy(Source.Servers, hasTopicIds: false);
        await Source.CreateTopicAsync(Name, 2, EagerCompaction);
        await Source.SendAsync(Record(Name, 0, "old", key: "gone"));
        await using (LinkTo(old))
            await UntilEqualAsync();

        await Source.Admin.DeleteTopicsAsync([Name]).ThrowIfAnyFailed();
        await Source.CreateTopicAsync(Name, 2, EagerCompaction);
        await Source.SendAsync(Record(Name, 1, "new", key: "other"));
        await OverwriteUntilCompactedAsync("hot", offset: 0);
        await using var link = LinkTo(old);

        await UntilDescribedAsync("may have been created again");
        Assert.Equal("0:old", await Target.ValuesAsync(Name));
    }

    [Fact]
    public async Task A_topic_without_an_id_that_has_lost_partitions_is_not_copied()
    {
        await using var old = new OldBrokerProxy(Source.Servers, hasTopicIds: false);
        await Source.CreateTopicAsync(Name, 2);
        await Source.SendAsync(Record(Name, 1, "old"));
        await using (LinkTo(old))
            await UntilEqualAsync();

        await Source.Admin.DeleteTopicsAsync([Name]).ThrowIfAnyFailed();
        await Source.CreateTopicAsync(Name);
        await SendAsync("new");
        await using var link = LinkTo(old);

        await UntilDescribedAsync("may have been created again");
        Assert.Equal("0:old", await Target.ValuesAsync(Name));
    }

    [Fact]
    public async Task An_expired_mirror_without_an_id_fails_instead_of_skipping_the_records_of_a_new_topic()
    {
        await using var old = new OldBrokerProxy(Source.Servers, hasTopicIds: false);
        await Source.CreateTopicAsync(Name);
        await SendAsync("expired");
        await using (LinkTo(old))
            await UntilEqualAsync();
        await Target.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [Partition] = 1 });

        await Source.Admin.DeleteTopicsAsync([Name]).ThrowIfAnyFailed();
        await Source.CreateTopicAsync(Name);
        await SendAsync("first", "second");
        await using var link = LinkTo(old);

        await UntilDescribedAsync("may have been created again");
        Assert.Equal("", await Target.ValuesAsync(Name));
    }

    [Fact]
    public async Task A_mirror_without_an_id_continues_if_its_records_have_expired_before_those_of_its_source()
    {
        const string ownRetention = "topic.config.sync.exclude=retention.ms";
        await using var old = new OldBrokerProxy(Source.Servers, hasTopicIds: false);
        await Source.CreateTopicAsync(Name, 1, "retention.ms=-1");
        var lastYear = DateTimeOffset.UtcNow.AddYears(-1).ToUnixTimeMilliseconds();
        await Source.SendAsync(Record(Name, 0, "expired", timestamp: lastYear));
        await using (LinkTo(old, ownRetention))
        {
            await Eventually.TrueAsync(async () =>
                await Target.HasTopicAsync(Name) && await Target.OffsetsAsync(Name, OffsetSpec.Latest) is [1]);
        }
        await Target.Admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.Topic(Name)] = [AlterConfig.Set("retention.ms", "86400000")],
        }).ThrowIfAnyFailed();
        await Target.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [Partition] = 1 });

        await SendAsync("recent");
        await using var link = LinkTo(old, ownRetention);

        await Eventually.EqualAsync("1:recent", () => Target.ValuesAsync(Name));
    }

    private RunningLink LinkTo(OldBrokerProxy source, params string[] configs) =>
        new(Name, source.Servers, Target.Client, [$"topics={Name}", .. configs]);

    private Task OverwriteUntilCompactedAsync(string key, long offset) => Eventually.TrueAsync(async () =>
    {
        await Source.SendAsync(Record(Name, 0, "later", key: key));
        return (await Source.ReadAsync(Name)).TrueForAll(record => (record.Partition, record.Offset) != (0, offset));
    });
}

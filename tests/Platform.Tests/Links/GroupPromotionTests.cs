using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Sharing;
using Platform.Operations.Copying;
using Platform.Protocol;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>A promotion waits for each group that would not continue at exactly its next record.</summary>
[Trait("Suite", "Slow")]
public sealed class GroupPromotionTests(CliFolder cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    [Fact]
    public async Task A_share_group_that_would_repeat_an_acknowledged_record_blocks_a_promotion_until_it_has_no_lag()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("released", "accepted");
        var start = new Dictionary<TopicPartition, OffsetAndMetadata> { [Partition] = new(0, -1, null) };
        await Source.Admin.AlterShareGroupOffsetsAsync(Name, start).ThrowIfAnyFailed();
        await AcceptOnlyAsync(1);
        await using var link = StartLink();
        await UntilEqualAsync();
        await Eventually.AssertAsync(async () => Assert.Contains(
            "can receive acknowledged records again", (await RunAsync("failover", "--dry-run")).Output));

        var promotion = RunAsync("promote");

        await UntilDescribedAsync("can receive acknowledged records again in the target. Let it consume all records");
        Assert.False(promotion.IsCompleted);
        await AcceptOnlyAsync(0);
        Assert.Equal(0, (await promotion).ExitCode);
        Assert.Equal(2, (await Target.Admin.ShareStartOffsetsAsync(Name, default))[Partition].Offset);
    }

    [Fact]
    public async Task A_member_in_the_source_that_has_not_committed_yet_blocks_a_promotion_until_it_has_stopped()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b");
        await using var link = StartLink();
        await UntilEqualAsync();
        Task<CommandResult> promotion;

        await using (var member = await JoinAsync(Source, Name))
        {
            promotion = RunAsync("promote");
            await UntilDescribedAsync("Their later commits are not copied. Stop them.");
            Assert.False(promotion.IsCompleted);
            await member.CommitAsync();
        }

        Assert.Equal(0, (await promotion).ExitCode);
        Assert.Equal(2, await CommittedAsync(Name));
    }

    [Fact]
    public async Task A_consumer_that_still_commits_in_the_source_without_being_a_member_blocks_a_promotion()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b", "c");
        await using var link = StartLink();
        await UntilEqualAsync();
        var offset = 0;

        var promotion = RunAsync("promote");
        await Eventually.AssertAsync(async () =>
        {
            offset = 1 - offset;
            await CommitAsync(Source, Name, offset);
            Assert.Contains("has lag, and may still commit in the source", (await RunAsync("describe")).Output);
        });
        await CommitAsync(Source, Name, 2);

        Assert.Equal(0, (await promotion).ExitCode);
        Assert.Equal(2, await CommittedAsync(Name));
    }

    [Fact]
    public async Task Members_that_read_another_topic_in_the_target_block_a_promotion_until_the_offset_is_copied()
    {
        var earlier = "moved-" + Name;
        await Target.CreateTopicAsync(earlier);
        await Target.SendAsync(BackupCluster.Record(earlier, 0, "x"));
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b");
        await using var link = StartLink();
        await UntilEqualAsync();
        Task<CommandResult> promotion;

        await using (await JoinAsync(Target, earlier))
        {
            await CommitAsync(Source, Name, 2);
            promotion = RunAsync("promote");
            await UntilDescribedAsync("Stop those members until the promotion has finished");
        }

        Assert.Equal(0, (await promotion).ExitCode);
        Assert.Equal(2, await CommittedAsync(Name));
    }

    [Theory]
    [InlineData("groups")]
    [InlineData("share-groups")]
    public async Task A_group_that_was_deleted_in_the_source_blocks_a_promotion_until_its_offsets_are_gone(string noun)
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b");
        await CliCluster.SucceedAsync($"{noun} reset-offsets {Name} --topic {Name} --to 1 -b {Source.Servers}");
        await using var link = StartLink();
        await Eventually.AssertAsync(async () => Assert.Matches(
            $"{Name} +0 +1 ", (await CliCluster.RunAsync($"{noun} describe {Name} -b {Target.Servers}")).Output));
        await CliCluster.SucceedAsync($"{noun} delete {Name} -b {Source.Servers}");

        var promotion = RunAsync("promote");

        await UntilDescribedAsync(
            $"as in the source, delete the target's offsets with 'platform {noun} delete-offsets'");
        Assert.False(promotion.IsCompleted);
        await CliCluster.SucceedAsync($"{noun} delete-offsets {Name} --topic {Name} -b {Target.Servers}");
        Assert.Equal(0, (await promotion).ExitCode);
    }

    [Fact]
    public async Task A_group_that_already_runs_in_the_target_does_not_block_a_promotion()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b", "c");
        await CommitAsync(Source, Name, 1);
        await using var link = StartLink();
        await Eventually.EqualAsync(1, () => CommittedAsync(Name));
        await CommitAsync(Target, Name, 2);
        await using var moved = await JoinAsync(Target, Name);

        var promotion = await RunAsync("promote");

        Assert.Equal(0, promotion.ExitCode);
        Assert.Contains($"The group {Name} has members in the target", promotion.Errors);
        Assert.Equal(2, await CommittedAsync(Name));
    }

    /// <summary>Returns a member of the group that has read the topic, but has committed nothing.</summary>
    private async Task<KafkaConsumer> JoinAsync(BackupCluster cluster, string topic)
    {
        var consumer = new KafkaConsumer(ConsumerOptions.From(cluster.Client) with
        {
            GroupId = Name,
            EnableAutoCommit = false,
            AutoOffsetReset = AutoOffsetReset.Earliest,
        });
        consumer.Subscribe([topic]);
        var end = (await cluster.OffsetsAsync(topic, OffsetSpec.Latest))[0];
        await Eventually.TrueAsync(async () =>
            (await consumer.PollAsync(TimeSpan.FromSeconds(1))).Any(record => record.Offset == end - 1));
        return consumer;
    }

    private async Task AcceptOnlyAsync(long offset)
    {
        await using var consumer = new KafkaShareConsumer(ConsumerOptions.From(Source.Client) with { GroupId = Name });
        consumer.Subscribe([Name]);
        await Eventually.TrueAsync(async () =>
        {
            var records = await consumer.PollAsync(TimeSpan.FromSeconds(1));
            foreach (var record in records)
            {
                var isWanted = record.Record.Offset == offset;
                consumer.Acknowledge(record, isWanted ? AcknowledgeType.Accept : AcknowledgeType.Release);
            }
            await consumer.CommitAsync();
            return records.Any(record => record.Record.Offset == offset);
        });
    }
}

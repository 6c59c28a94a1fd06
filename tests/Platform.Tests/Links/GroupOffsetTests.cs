using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Protocol;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>The offsets of groups in the target stay those of the source, also while the groups are idle.</summary>
[Trait("Suite", "Slow")]
public sealed class GroupOffsetTests(CliFolder cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    [Fact]
    public async Task An_offset_that_the_target_has_lost_is_copied_again()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b");
        await CommitAsync(Source, Name, 1);
        await using var link = StartLink();
        await Eventually.EqualAsync(1, () => CommittedAsync(Name));

        // The expiry after offsets.retention.minutes has the same effect.
        await Target.Admin.DeleteGroupsAsync([Name]).ThrowIfAnyFailed();

        await Eventually.EqualAsync(1, () => CommittedAsync(Name));
    }

    [Fact]
    public async Task A_reset_while_the_link_is_down_is_copied_unless_the_group_has_committed_in_the_target()
    {
        var moved = Name + "moved";
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b", "c", "d");
        await CommitAsync(Source, Name, 3);
        await CommitAsync(Source, moved, 3);
        await using (StartLink())
        {
            await Eventually.EqualAsync(3, () => CommittedAsync(Name));
            await Eventually.EqualAsync(3, () => CommittedAsync(moved));
        }

        await CommitAsync(Source, Name, 1);
        await CommitAsync(Source, moved, 1);
        await CommitAsync(Target, moved, 4);
        await using var link = StartLink();

        var finding = $"The group {moved} keeps the offsets";
        await Eventually.EqualAsync(1, () => CommittedAsync(Name));
        await Eventually.AssertAsync(
            async () => Assert.Contains(finding, (await RunAsync("failover", "--dry-run")).Output));
        var blocked = RunAsync("promote");
        await UntilDescribedAsync("To promote anyway, use --allow-inexact-offsets");
        Assert.False(blocked.IsCompleted);
        var allowed = await RunAsync("promote", "--allow-inexact-offsets");
        Assert.Equal((0, 0), (allowed.ExitCode, (await blocked).ExitCode));
        Assert.Contains(finding, allowed.Errors);
        Assert.Equal(1, await CommittedAsync(Name));
        Assert.Equal(4, await CommittedAsync(moved));
    }

    [Fact]
    public async Task A_new_mirror_topic_is_reported_until_the_offsets_of_its_groups_are_copied()
    {
        const string Finding = "The offsets of its groups have not been copied yet.";
        await Source.CreateTopicAsync($"{Name}first");
        await using var link = StartLink("consumer.offset.sync.ms=3600000");
        await UntilEqualAsync($"{Name}first");
        await Source.CreateTopicAsync(Name);
        await SendAsync("a");
        await CommitAsync(Source, Name, 1);

        await UntilDescribedAsync(Finding);

        var promotion = await RunAsync("promote");
        Assert.Equal(1, await CommittedAsync(Name));
        Assert.DoesNotContain(Finding, promotion.Output + promotion.Errors);
    }

    [Fact]
    public async Task A_restarted_link_does_not_move_a_consumer_that_commits_in_the_target_without_being_a_member()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b", "c", "d");
        await CommitAsync(Source, Name, 1);
        await using (StartLink())
            await Eventually.EqualAsync(1, () => CommittedAsync(Name));

        await CommitAsync(Target, Name, 2);
        await CommitAsync(Source, Name, 4);
        await using var link = StartLink();

        await UntilDescribedAsync("a consumer may still commit in the target");
        Assert.Equal(2, await CommittedAsync(Name));
    }

    [Fact]
    public async Task A_consumer_that_commits_in_the_target_without_being_a_member_is_not_moved_forward()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b", "c", "d");
        await CommitAsync(Source, Name, 1);
        await using var link = StartLink();
        await Eventually.EqualAsync(1, () => CommittedAsync(Name));

        await CommitAsync(Target, Name, 2);
        await CommitAsync(Source, Name, 4);

        // The second group is copied only after a whole sync has seen both commits.
        foreach (var group in new[] { Name + "first", Name + "second" })
        {
            await CommitAsync(Source, group, 4);
            await Eventually.EqualAsync(4, () => CommittedAsync(group));
        }
        Assert.Equal(2, await CommittedAsync(Name));
    }

    [Fact]
    public async Task The_start_offset_of_a_share_group_follows_in_both_directions()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("a", "b", "c", "d");
        await using var link = StartLink();

        foreach (var offset in new long[] { 3, 1 })
        {
            var offsets = new Dictionary<TopicPartition, OffsetAndMetadata> { [Partition] = new(offset, -1, null) };
            await Source.Admin.AlterShareGroupOffsetsAsync(Name, offsets).ThrowIfAnyFailed();
            await Eventually.TrueAsync(async () =>
                (await Target.Admin.ListGroupsAsync()).Any(group => group.GroupId == Name)
                && (await Target.Admin.ShareStartOffsetsAsync(Name, default))
                .Any(one => one.Key == Partition && one.Value.Offset == offset));
        }
        Assert.Equal(0, (await RunAsync("promote")).ExitCode);
    }
}

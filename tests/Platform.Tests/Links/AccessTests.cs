using Platform.Client.Admin;
using Platform.Protocol;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>The ACLs of the target during and after a move.</summary>
[Trait("Suite", "Slow")]
public sealed class AccessTests(CliFolder cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    [Fact]
    public async Task A_promotion_copies_the_latest_acls()
    {
        await Source.CreateTopicAsync(Name);
        await using var link = StartLink("metadata.sync.ms=3600000");
        await UntilEqualAsync();
        await Source.Admin.CreateAclsAsync([Read(Name)]);

        Assert.Equal(0, (await RunAsync("promote")).ExitCode);

        Assert.Equal([Read(Name)], await AclsAsync());
    }

    [Fact]
    public async Task An_application_that_has_moved_keeps_its_acls_when_the_source_is_cleaned_up()
    {
        var waiting = Name + "waiting";
        AclBinding[] kept = [Read(Name), Read(Name) with { ResourceType = AclResourceType.Group }];
        await Source.CreateTopicAsync(Name);
        await Source.CreateTopicAsync(waiting);
        await Source.Admin.CreateAclsAsync([.. kept, Read(waiting)]);
        await using var link = StartLink();
        await UntilEqualAsync(waiting);
        await Eventually.EqualAsync(3, async () => (await AclsAsync()).Count);
        Assert.Equal(0, (await RunAsync("promote", $"--topic {Name}")).ExitCode);

        await Source.Admin.DeleteAclsAsync([new AclBindingFilter(Principal: $"User:{Name}")]);

        await Eventually.TrueAsync(async () => !(await AclsAsync()).Contains(Read(waiting)));
        Assert.Equal(kept.ToHashSet(), (await AclsAsync()).ToHashSet());
        await UntilDescribedAsync("was removed in the source");
    }

    [Fact]
    public async Task An_acl_that_the_target_revokes_does_not_return_before_an_opposite_link_can_revoke_its_copy()
    {
        await Source.CreateTopicAsync(Name);
        await Target.Admin.CreateAclsAsync([Read(Name)]);
        await Source.Admin.CreateAclsAsync([Read(Name)]);
        await using var link = StartLink();
        await UntilNextSyncAsync("first");

        await Target.Admin.DeleteAclsAsync([new AclBindingFilter(AclResourceType.Topic, Name)]);
        await UntilNextSyncAsync("second");

        Assert.DoesNotContain(Read(Name), await AclsAsync());
    }

    [Fact]
    public async Task A_copied_prefix_is_narrowed_when_the_target_gets_a_matching_topic_of_its_own()
    {
        var prefix = Read(Name) with { PatternType = AclPatternType.Prefixed };
        await Source.CreateTopicAsync(Name);
        await Source.Admin.CreateAclsAsync([prefix]);
        await using var link = StartLink();
        await Eventually.AssertAsync(async () => Assert.Equal([prefix], await AclsAsync()));

        await Target.CreateTopicAsync(Name + "own");

        await Eventually.AssertAsync(async () => Assert.Equal([Read(Name)], await AclsAsync()));
    }

    [Fact]
    public async Task An_acl_that_is_not_copied_is_reported_only_if_the_target_lacks_it()
    {
        var ofCluster = Read("kafka-cluster") with { ResourceType = AclResourceType.Cluster };
        var missing = ofCluster with { Operation = AclOperation.Describe };
        var present = ofCluster with { Operation = AclOperation.DescribeConfigs };
        await Source.CreateTopicAsync(Name);
        await Source.Admin.CreateAclsAsync([missing, present]);
        await Target.Admin.CreateAclsAsync([present]);

        await using var link = StartLink();

        await UntilDescribedAsync($"{missing}");
        Assert.DoesNotContain($"{present}", (await RunAsync("describe")).Output);
    }

    [Fact]
    public async Task A_reversed_link_reports_an_acl_that_may_have_been_revoked_in_its_source()
    {
        var revoked = Read(Name) with { Operation = AclOperation.Write };
        await Source.CreateTopicAsync(Name);
        await Source.Admin.CreateAclsAsync([Read(Name)]);
        await Target.Admin.CreateAclsAsync([Read(Name), revoked]);

        await using var link = StartLink("reverse=true");

        await UntilDescribedAsync($"Delete those that were revoked in the source: {revoked}");
        Assert.DoesNotContain($"{Read(Name)}", (await RunAsync("describe")).Output);
    }

    private async Task UntilNextSyncAsync(string group)
    {
        var acl = Read(group) with { ResourceType = AclResourceType.Group };
        await Source.Admin.CreateAclsAsync([acl]);
        await Eventually.TrueAsync(async () => (await AclsAsync()).Contains(acl));
    }

    private AclBinding Read(string topic) => new(
        AclResourceType.Topic, topic, AclPatternType.Literal, $"User:{Name}", "*", AclOperation.Read,
        AclPermission.Allow);

    private Task<IReadOnlyList<AclBinding>> AclsAsync() =>
        Target.Admin.DescribeAclsAsync(new AclBindingFilter(Principal: $"User:{Name}"));
}

using Platform.Client.Admin;
using Platform.Connectors.Links;
using Platform.Operations.Copying;
using Platform.Operations.Services;
using Platform.Protocol;

namespace Platform.Tests.Links;

/// <summary>A link changes access and limits only for what it mirrors.</summary>
public sealed class AccessScopeTests
{
    private static readonly string[] Mirrored = ["shop-orders", "shop-users"];

    [Theory]
    [InlineData("shop-orders", "payments", "shop-orders")]
    [InlineData("payments", "payments", "")]
    [InlineData("excluded", "payments", "")]
    [InlineData("future", "payments", "future")]
    [InlineData("shop-*", "payments", "shop-*")]
    [InlineData("shop-*", "shop-payments", "shop-orders shop-users")]
    [InlineData("*", "payments", "shop-orders shop-users")]
    [InlineData("*", "_schemas", "*")]
    [InlineData("connect-*", "connect-configs", "")]
    [InlineData("shop-users", "shop-users", "")]
    public void A_topic_acl_never_reaches_a_topic_of_the_target(string pattern, string targetTopic, string expected)
    {
        var copies = ScopeWith(targetTopic).CopiesOf([Allow("shop", AclResourceType.Topic, pattern)]);

        var wanted = expected.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(wanted.Select(name => Allow("shop", AclResourceType.Topic, name)), copies);
    }

    [Fact]
    public void A_target_with_its_own_applications_gets_only_the_groups_of_principals_that_move()
    {
        AclBinding[] moving = [Allow("shop", AclResourceType.Topic, "shop-*"), Allow("shop", AclResourceType.Group, "*")];
        var staying = Allow("intern", AclResourceType.Group, "*");

        Assert.Equal(moving, ScopeWith("payments").CopiesOf([.. moving, staying]));
        Assert.Equal([.. moving, staying], ScopeWith("_schemas").CopiesOf([.. moving, staying]));
    }

    [Theory]
    [InlineData("user", "shop", "payments", false)]
    [InlineData("user", "finance", "payments", true)]
    [InlineData("user", null, "payments", true)]
    [InlineData("client-id", null, "payments", true)]
    [InlineData("client-id", "till", "payments", false)]
    [InlineData("user", null, "_schemas", false)]
    public void A_quota_must_not_limit_the_clients_of_the_target(
        string type, string? name, string targetTopic, bool limits)
    {
        var entity = new Dictionary<string, string?> { [type] = name };

        Assert.Equal(limits, ScopeWith(targetTopic).LimitsOtherClients(entity, new HashSet<string> { "User:finance" }));
    }

    [Theory]
    [InlineData("analyst", "_connect-*", true)]
    [InlineData("analyst", "_rest_queues", false)]
    [InlineData("platform-connect", "_connect-configs", false)]
    public void A_user_who_may_not_read_a_service_topic_may_not_read_its_copy(string user, string denied, bool isCopied)
    {
        var standby = new StandbyTopic(TopicKinds.ConnectConfigs, "move", "_connect-configs");
        var scope = new AccessScope(Mirrored, ["_connect-configs"], _ => true) { Standbys = [standby] };

        var copies = scope.CopiesOf([Deny(denied)]);

        Assert.Equal(isCopied, copies.Contains(Deny(standby.Name)));

        AclBinding Deny(string topic) =>
            Allow(user, AclResourceType.Topic, topic) with { Permission = AclPermission.Deny };
    }

    private static AccessScope ScopeWith(string targetTopic) => new(Mirrored, [targetTopic], name => name != "excluded");

    private static AclBinding Allow(string user, AclResourceType type, string pattern)
    {
        var isPrefix = pattern.Length > 1 && pattern.EndsWith('*');
        return new(type, isPrefix ? pattern[..^1] : pattern, isPrefix ? AclPatternType.Prefixed : AclPatternType.Literal,
            $"User:{user}", "*", AclOperation.Read, AclPermission.Allow);
    }
}

using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Connectors.Links;

/// <summary>
/// Decides which ACLs and quotas a link copies, so that it changes access only to what it mirrors. It does no I/O.
/// </summary>
/// <param name="mirrored">The topics that the link mirrors, or is about to.</param>
/// <param name="others">The target's other topics.</param>
/// <param name="selectsFutureTopic">Whether the link would mirror a new topic of this name or prefix.</param>
internal sealed class AccessScope(
    IEnumerable<string> mirrored, IReadOnlyCollection<string> others, Func<string, bool> selectsFutureTopic)
{
    private readonly string[] _mirrored = [.. mirrored.Except(others).Order(StringComparer.Ordinal)];
    private readonly string[] _others = [.. others.Order(StringComparer.Ordinal)];

    /// <summary>Whether the target has applications of its own. Every cluster has service topics.</summary>
    private readonly bool _isShared = !others.All(ServiceCatalog.Defaults.IsOfServer);

    /// <summary>The link's copies of service topics, including those that it is about to create.</summary>
    public IReadOnlyCollection<StandbyTopic> Standbys { get; init; } = [];

    /// <summary>The ACLs that the target needs for those of the source.</summary>
    public List<AclBinding> CopiesOf(IReadOnlyCollection<AclBinding> acls)
    {
        var ofTopics = acls.Where(acl => acl.ResourceType == AclResourceType.Topic).SelectMany(CopiesOfTopicAcl)
            .Distinct().ToList();
        var principals = ofTopics.Select(acl => acl.Principal).ToHashSet();
        var hasAnyPrincipal = principals.Contains($"User:{AclBinding.Wildcard}");
        var rest = acls.Where(acl => acl.ResourceType != AclResourceType.Topic && !GrantsAdministration(acl))
            .Where(acl => !_isShared || hasAnyPrincipal || principals.Contains(acl.Principal));
        // A copied wildcard must not give a principal the secrets that the source denies it.
        return [.. ofTopics, .. rest, .. Standbys.SelectMany(standby => DenialsOf(standby, acls))];
    }

    /// <summary>The accounts of the target's services have their own ACLs for the copies.</summary>
    public static IEnumerable<AclBinding> DenialsOf(StandbyTopic standby, IEnumerable<AclBinding> acls) => standby
        .DenialsFor(acls).Where(acl => ServiceAccount.All.All(account => acl.Principal != $"User:{account.User}"));

    /// <summary>Whether an ACL applies to a topic that the target has of its own.</summary>
    public bool ReachesOtherTopic(AclBinding acl) =>
        acl.ResourceType == AclResourceType.Topic && (IsWildcard(acl) ? _isShared : Covered(acl, _others).Any());

    /// <summary>Whether a quota would limit the target's own clients.</summary>
    /// <param name="entity">The quota's entity, in which null is the default.</param>
    /// <param name="ownPrincipals">The principals for which the target has ACLs that the source lacks.</param>
    public bool LimitsOtherClients(IReadOnlyDictionary<string, string?> entity, IReadOnlySet<string> ownPrincipals)
    {
        if (!_isShared)
            return false;
        return entity.GetValueOrDefault("user") is { } user
            ? ownPrincipals.Contains($"User:{user}")
            : entity.Values.All(name => name is null);
    }

    private static bool GrantsAdministration(AclBinding acl) =>
        acl.ResourceType == AclResourceType.Cluster && acl.Operation != AclOperation.IdempotentWrite;

    private static bool IsWildcard(AclBinding acl) =>
        acl is { PatternType: AclPatternType.Literal, ResourceName: AclBinding.Wildcard };

    private static IEnumerable<string> Covered(AclBinding acl, string[] sorted)
    {
        if (IsWildcard(acl))
            return sorted;
        var index = Array.BinarySearch(sorted, acl.ResourceName, StringComparer.Ordinal);
        if (acl.PatternType == AclPatternType.Literal)
            return index < 0 ? [] : [acl.ResourceName];
        return sorted.Skip(index < 0 ? ~index : index)
            .TakeWhile(topic => topic.StartsWith(acl.ResourceName, StringComparison.Ordinal));
    }

    private IEnumerable<AclBinding> CopiesOfTopicAcl(AclBinding acl)
    {
        var covered = Covered(acl, _mirrored);
        if (ReachesOtherTopic(acl))
            return covered.Select(topic => acl with { ResourceName = topic, PatternType = AclPatternType.Literal });
        return covered.Any() || selectsFutureTopic(acl.ResourceName) ? [acl] : [];
    }
}

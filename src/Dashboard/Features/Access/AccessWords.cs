using Platform.Cluster.Security;

namespace Platform.Dashboard.Features.Access;

/// <summary>Describes ACLs as text.</summary>
internal static class AccessWords
{
    /// <summary>The resource types that ACLs can name, as options of a select.</summary>
    public static IReadOnlyList<(string Value, string Text)> ResourceTypes { get; } =
        [.. Enum.GetValues<AclResourceType>().Where(type => SupportedOperations.Of(type).Count > 0).Select(type => ($"{type}", Words.Sentence(Kind(type))))];

    /// <summary>For example, "Allow Read on topic orders for User:alice."</summary>
    public static string InWords(AclBinding rule) =>
        $"{rule.Permission} {rule.Operation} on {Resource(rule)} for {rule.Principal}{(rule.Host == AclBinding.Wildcard ? "" : $" from {rule.Host}")}.";

    /// <summary>A name as it stands in rules: people write it without its kind.</summary>
    public static string Principal(string name) => name.Contains(':', StringComparison.Ordinal) ? name.Trim() : $"User:{name.Trim()}";

    /// <summary>What a rule is about, such as "topics with prefix invoices-".</summary>
    public static string Resource(AclBinding rule) => rule switch
    {
        { ResourceType: AclResourceType.Cluster } => "the cluster",
        { PatternType: AclPatternType.Prefixed } => $"{Kind(rule.ResourceType)}s with prefix {rule.ResourceName}",
        { ResourceName: AclBinding.Wildcard } => $"all {Kind(rule.ResourceType)}s",
        _ => $"{Kind(rule.ResourceType)} {rule.ResourceName}",
    };

    public static string Kind(AclResourceType type) => type switch
    {
        AclResourceType.TransactionalId => "transactional ID",
        AclResourceType.DelegationToken => "delegation token",
        _ => type.ToString().ToLowerInvariant(),
    };

    /// <summary>What changes for people when rules go, and what stays possible by others.</summary>
    public static IReadOnlyList<string> Consequences(AccessRules now, IReadOnlyList<AclBinding> gone)
    {
        var then = now.Without(gone);
        return [.. gone.SelectMany(rule => Affected(rule).Select(operation => Consequence(now, then, rule, operation))).OfType<string>().Distinct()];
    }

    private static IEnumerable<AclOperation> Affected(AclBinding rule) =>
        rule.Operation == AclOperation.All ? SupportedOperations.Of(rule.ResourceType) : [rule.Operation];

    // A rule for many names, people or hosts is tried with one of them.
    private static string? Consequence(AccessRules now, AccessRules then, AclBinding rule, AclOperation operation)
    {
        var host = rule.Host == AclBinding.Wildcard ? "0.0.0.0" : rule.Host.Split('/')[0];
        bool May(AccessRules rules) => rules.Decide(rule.Principal, host, operation, rule.ResourceType, rule.ResourceName).IsAllowed;
        var access = $"{operation} access to {Resource(rule)}";
        return (May(now), May(then)) switch
        {
            (true, false) => $"{rule.Principal} loses {access}.",
            (false, true) => $"{rule.Principal} gains {access}.",
            _ => null,
        };
    }
}

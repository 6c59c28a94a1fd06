using System.Collections.Immutable;
using Platform.Cluster.Configuration;
using Platform.Cluster.Metadata;
using Platform.Cluster.Security;
using Platform.Dashboard.Actions;
using Platform.Dashboard.Shared;
using ConfigResource = Platform.Client.Admin.ConfigResource;

namespace Platform.Dashboard.Features.Access;

/// <summary>Who may do what in the cluster.</summary>
/// <param name="IsOn">False when no broker asks for rules: everybody may do everything.</param>
/// <param name="Rules">The rules.</param>
/// <param name="SuperUsers">Whom no rule binds; null when brokers do not tell.</param>
/// <param name="AllowsEveryoneWithoutRules">True when everybody may use what no rule is about.</param>
public sealed record AccessRules(bool IsOn, IReadOnlyList<AclBinding> Rules, IReadOnlySet<string>? SuperUsers, bool AllowsEveryoneWithoutRules)
{
    private readonly Lazy<StandardAuthorizer> _authorizer = new(() => Authorizer(Rules, SuperUsers, AllowsEveryoneWithoutRules));

    /// <summary>May somebody do something? Decided as brokers do.</summary>
    public AccessDecision Decide(string principal, string host, AclOperation operation, AclResourceType type, string name) =>
        _authorizer.Value.Decide(principal, host, operation, type, name);

    /// <summary>The same without some of the rules.</summary>
    public AccessRules Without(IReadOnlyCollection<AclBinding> gone) => new(IsOn, [.. Rules.Except(gone)], SuperUsers, AllowsEveryoneWithoutRules);

    /// <summary>Asks the cluster.</summary>
    public static async Task<AccessRules> ReadAsync(AdminClient admin, CancellationToken cancellation)
    {
        try
        {
            var rules = await admin.DescribeAclsAsync(new AclBindingFilter(), cancellation);
            var settings = await SettingsAsync(admin, cancellation);
            var super = settings.GetValueOrDefault(BrokerConfigs.SuperUsers.Name);
            return new AccessRules(true, rules, super is null ? null : Cluster.Configuration.SuperUsers.Parse(super, out _),
                settings.GetValueOrDefault(BrokerConfigs.AllowEveryoneIfNoAclFound.Name) == "true");
        }
        catch (KafkaException off) when (off.Code == ErrorCode.SecurityDisabled)
        {
            return new AccessRules(false, [], null, true);
        }
    }

    // All nodes must have them alike: the first answers for all.
    private static async Task<Dictionary<string, string?>> SettingsAsync(AdminClient admin, CancellationToken cancellation)
    {
        var brokers = (await admin.DescribeClusterAsync(cancellation)).Brokers;
        var described = await admin.DescribeConfigsAsync([ConfigResource.Broker(brokers[0].Id)], cancellation: cancellation);
        return described[0].Entries.ToDictionary(entry => entry.Name, entry => entry.Value);
    }

    private static StandardAuthorizer Authorizer(IEnumerable<AclBinding> rules, IReadOnlySet<string>? superUsers, bool allowsEveryoneWithoutRules)
    {
        var image = new AclsImage(rules.ToImmutableSortedDictionary(_ => Uuid.Random(), rule => rule));
        return new StandardAuthorizer(new AclIndex(image), superUsers ?? ImmutableHashSet<string>.Empty, allowsEveryoneWithoutRules);
    }
}

/// <summary>The rules as all viewers see them.</summary>
internal sealed class AccessWatch(DashboardOptions options)
{
    public SharedAnswer<AccessRules> Rules { get; } = new(options.TimeProvider, TimeSpan.FromSeconds(5), "describe the ACLs", AccessRules.ReadAsync);
}

/// <summary>What can be done with access rules.</summary>
internal static class AccessCommands
{
    public static Task<string?> AddRulesAsync(this ClusterCommands commands, IReadOnlyList<AclBinding> rules) =>
        commands.ChangeAsync(Change.Cluster, Told(rules), "add ACLs", (admin, cancellation) =>
            admin.CreateAclsAsync(rules, cancellation));

    public static Task<string?> DeleteRulesAsync(this ClusterCommands commands, IReadOnlyList<AclBinding> rules) =>
        commands.ChangeAsync(Change.Cluster, Told(rules), "delete ACLs", (admin, cancellation) =>
            admin.DeleteAclsAsync([.. rules.Select(Exactly)], cancellation));

    private static string Told(IReadOnlyList<AclBinding> rules)
    {
        const int most = 10;
        return string.Join(' ', rules.Take(most).Select(AccessWords.InWords)) + (rules.Count > most ? $" And {rules.Count - most} more." : "");
    }

    private static AclBindingFilter Exactly(AclBinding rule) =>
        new(rule.ResourceType, rule.ResourceName, rule.PatternType, rule.Principal, rule.Host, rule.Operation, rule.Permission);
}

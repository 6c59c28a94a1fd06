using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Security.Sasl;
using Platform.Operations;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Connectors.Links;

/// <summary>Finds the users who could not authenticate to the target. No API reads a password or a key.</summary>
internal static class LoginCheck
{
    /// <summary>Returns one difference for all such users, or none.</summary>
    /// <param name="settings">The link.</param>
    /// <param name="source">The source cluster.</param>
    /// <param name="target">The target cluster.</param>
    /// <param name="acls">The ACLs that the link copies, whose principals use the mirror topics.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    public static async Task<IReadOnlyList<Difference>> FindMissingAsync(
        LinkSettings settings, AdminClient source, AdminClient target, IEnumerable<AclBinding> acls,
        CancellationToken cancellation)
    {
        var principals = acls
            .Where(acl => acl is { ResourceType: AclResourceType.Topic, Permission: AclPermission.Allow })
            .Select(acl => acl.Principal).ToHashSet();
        if (principals.Count == 0 || !settings.Config.Get(ClusterLinkConnector.ChecksLogins))
            return [];
        Dictionary<string, string> logins, existing;
        try
        {
            logins = await ReadLoginsAsync(source, cancellation);
            existing = await ReadLoginsAsync(target, cancellation);
        }
        catch (KafkaException error) when (!error.IsRetriable)
        {
            // Hosted services and older brokers do not list their users. The link's exclusions say so.
            return [];
        }
        var own = (settings.Source.Security?.Credential as PasswordCredential)?.User;
        var missing = logins.Values.Where(user => principals.Contains($"User:{user}"))
            .Except(ServiceAccount.All.Select(account => account.User).Append(logins.GetValueOrDefault(own ?? "")))
            .OfType<string>().Except(existing.Values).Order(StringComparer.Ordinal).ToList();
        if (missing.Count == 0)
            return [];
        var text = $"These users have no password or API key in the target: {Words.Names(missing)}. Run 'platform "
            + $"users set' or 'platform api-keys create' there, or set {ClusterLinkConnector.ChecksLogins.Name}=false.";
        return [new(DifferenceKind.User, text) { Resource = missing.Count == 1 ? missing[0] : null }];
    }

    /// <summary>The user of each login name, which is the user's own or the id of an API key.</summary>
    private static async Task<Dictionary<string, string>> ReadLoginsAsync(
        AdminClient cluster, CancellationToken cancellation)
    {
        var users = await cluster.DescribeScramUsersAsync(cancellation);
        var logins = users.ToDictionary(user => user.Name, user => user.Name);
        foreach (var key in await ApiKeyListing.ReadAsync(cluster, owner: null, cancellation))
            logins[key.Id] = key.Owner;
        return logins;
    }
}

using Platform.Client.Admin;
using Platform.Client.Security.Sasl;
using Platform.Operations;
using Platform.Operations.Services;

namespace Platform.Connectors.Links;

/// <summary>Finds the users who could not authenticate to the target. No API reads a password or a key.</summary>
internal static class LoginCheck
{
    /// <summary>Returns the problem, or null.</summary>
    /// <param name="state">The task.</param>
    /// <param name="acls">The ACLs that the link copies, whose principals use the mirror topics.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    public static async Task<string?> FindMissingAsync(
        LinkState state, IEnumerable<AclBinding> acls, CancellationToken cancellation)
    {
        var principals = acls
            .Where(acl => acl is { ResourceType: AclResourceType.Topic, Permission: AclPermission.Allow })
            .Select(acl => acl.Principal).ToHashSet();
        if (principals.Count == 0)
            return null;
        var logins = await ReadLoginsAsync(state.Source, cancellation);
        var own = (state.Settings.Source.Security?.Credential as PasswordCredential)?.User;
        var missing = logins.Values.Where(user => principals.Contains($"User:{user}"))
            .Except(ServiceAccount.All.Select(account => account.User).Append(logins.GetValueOrDefault(own ?? "")))
            .OfType<string>().Except((await ReadLoginsAsync(state.Target, cancellation)).Values)
            .Order(StringComparer.Ordinal).ToList();
        if (missing.Count == 0)
            return null;
        return $"These users have no password or API key in the target: {Words.Names(missing)}. Run 'platform users "
            + $"set' or 'platform api-keys create' there, or set {ClusterLinkConnector.ChecksLogins.Name}=false.";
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

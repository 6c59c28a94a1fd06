namespace Platform.Operations.Admin;

/// <summary>A change of the quotas of a user, a client id, both together, or an IP address.</summary>
internal sealed record QuotaAlteration(
    string? User, string? ClientId, string? Ip, IReadOnlyDictionary<string, double> Set,
    IReadOnlyCollection<string> Remove)
{
    /// <summary>Stands for all entities of a type that have no quota of their own.</summary>
    public const string DefaultName = "<default>";

    public const string UserType = "user";
    public const string ClientIdType = "client-id";
    public const string IpType = "ip";

    /// <summary>The names by entity type, as the protocol has them: null is the default.</summary>
    public IReadOnlyDictionary<string, string?> Entity =>
        new (string Type, string? Name)[] { (UserType, User), (ClientIdType, ClientId), (IpType, Ip) }
            .Where(static part => part.Name is not null)
            .ToDictionary(static part => part.Type, static part => part.Name == DefaultName ? null : part.Name);

    /// <summary>The new values by quota name; null removes a quota.</summary>
    public IReadOnlyDictionary<string, double?> Values
    {
        get
        {
            var values = Set.ToDictionary(static quota => quota.Key, static quota => (double?)quota.Value);
            foreach (var name in Remove)
                values[name] = null;
            return values;
        }
    }

    /// <summary>The controller validates the names and values, and applies all of them or none.</summary>
    /// <exception cref="OperationException">The entity or the change is missing.</exception>
    public Task RunAsync(AdminClient admin, bool isDryRun, CancellationToken cancellation)
    {
        if (Entity.Count == 0)
            throw OperationException.Invalid("a quota needs an entity: specify a user, a client id, both, or an IP");
        if (Values.Count == 0)
            throw OperationException.Invalid("specify a quota to set or to remove");
        return admin.SendQuotaChangesAsync(Entity, Values, isDryRun, cancellation);
    }
}

namespace Platform.Operations.Admin;

/// <summary>Manages delegation tokens by id, because their secrets must not appear in URLs and process lists.</summary>
internal static class DelegationTokens
{
    private const double MaxHours = 1_000_000;

    /// <summary>A null owner is the caller, and null hours are the maximum that the cluster allows.</summary>
    public static Task<DelegationToken> CreateAsync(AdminClient admin, string? owner, IReadOnlyList<string>? renewers,
        double? hours, CancellationToken cancellation) =>
        admin.CreateDelegationTokenAsync(
            owner is null ? null : UserOf(owner), renewers?.Select(UserOf), LifetimeOf(hours), cancellation);

    /// <summary>Returns the token with its new expiry.</summary>
    public static async Task<DelegationToken> RenewAsync(
        AdminClient admin, string id, double? hours, CancellationToken cancellation)
    {
        var lifetime = LifetimeOf(hours);
        var token = await FindAsync(admin, id, cancellation);
        return token with { ExpiresAt = await admin.RenewDelegationTokenAsync(token.Hmac, lifetime, cancellation) };
    }

    public static async Task DeleteAsync(AdminClient admin, string id, CancellationToken cancellation)
    {
        var token = await FindAsync(admin, id, cancellation);
        await admin.ExpireDelegationTokenAsync(token.Hmac, cancellation: cancellation);
    }

    // Lists show principals, which users then paste.
    private static string UserOf(string name) => name.StartsWith("User:", StringComparison.Ordinal) ? name["User:".Length..] : name;

    private static TimeSpan? LifetimeOf(double? hours) => hours switch
    {
        null => null,
        > 0 and <= MaxHours => TimeSpan.FromHours(hours.Value),
        _ => throw OperationException.Invalid($"hours must be a positive number up to {MaxHours}, such as 24 or 0.5"),
    };

    private static async Task<DelegationToken> FindAsync(AdminClient admin, string id, CancellationToken cancellation) =>
        (await admin.DescribeDelegationTokensAsync(cancellation)).FirstOrDefault(token => token.Id == id)
        ?? throw new OperationException(
            Rejection.NotFound, $"token '{id}' does not exist, or you are not authorized to describe it");
}

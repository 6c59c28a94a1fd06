namespace Platform.Commands;

/// <summary>`platform tokens`: short-lived logins that act for a user (KIP-48).</summary>
internal static class TokensCommand
{
    private static readonly Argument<string> Id = new("id") { Description = "Id of the token, as shown by `platform tokens list`." };

    private static readonly Option<string?> Owner = new("--owner") { Description = "Owner of the token. Default: the authenticated user." };

    private static readonly Option<string[]> Renewer = new("--renewer") { Description = "User that may renew the token; may be repeated." };

    private static readonly Option<double?> Hours = new("--hours")
    {
        Description = "Lifetime of the token in hours. Default: the maximum that the cluster allows.",
    };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("tokens", "List, create, renew and expire delegation tokens.")
    {
        ClientCommand.ForAdmin("list", "List the tokens that you are authorized to describe.", ListAsync),
        ClientCommand.ForAdmin("create", "Create a token, and print the client configs that use it.", CreateAsync, Owner, Renewer, Hours),
        ClientCommand.ForAdmin("renew", "Renew a token.", RenewAsync, Id, Hours),
        ClientCommand.ForAdmin("delete", "Expire a token immediately.", DeleteAsync, Id),
    };

    private static TimeSpan? Lifetime(ParseResult parsed) => parsed.GetValue(Hours) switch
    {
        null => null,
        > 0 and <= 1_000_000 and var hours => TimeSpan.FromHours(hours),
        _ => throw new CommandException("--hours must be a positive number, such as 24 or 0.5"),
    };

    private static async Task ListAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation) =>
        output.Rows(await admin.DescribeDelegationTokensAsync(cancellation), ("TOKEN", token => token.Id), ("OWNER", token => token.Owner),
            ("RENEWERS", token => string.Join(", ", token.Renewers)), ("EXPIRES", token => $"{token.ExpiresAt:u}"), ("ENDS", token => $"{token.EndsAt:u}"));

    private static async Task CreateAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var token = await admin.CreateDelegationTokenAsync(
            parsed.GetValue(Owner), parsed.GetValue(Renewer), Lifetime(parsed), cancellation);
        var password = Convert.ToBase64String(token.Hmac.Span);
        output.Done($"""
            # {token.Owner} until {token.ExpiresAt:u}; it can be renewed until {token.EndsAt:u}
            sasl.mechanism=SCRAM-SHA-512
            sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="{token.Id}" password="{password}" tokenauth="true";
            """, new { token.Id, Password = password, token.Owner, token.ExpiresAt, token.EndsAt });
    }

    private static async Task RenewAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var token = await FindAsync(admin, parsed, cancellation);
        var end = await admin.RenewDelegationTokenAsync(token.Hmac, Lifetime(parsed), cancellation);
        output.Done($"{token.Id} is valid until {end:u}", new { token.Id, ExpiresAt = end });
    }

    private static async Task DeleteAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var token = await FindAsync(admin, parsed, cancellation);
        await admin.ExpireDelegationTokenAsync(token.Hmac, cancellation: cancellation);
        output.Done($"{token.Id} is deleted; its open connections are closed when they reauthenticate", new { token.Id });
    }

    // Requests need the secret, which must not stand in the list of processes.
    private static async Task<DelegationToken> FindAsync(AdminClient admin, ParseResult parsed, CancellationToken cancellation)
    {
        var id = parsed.GetValue(Id)!;
        return (await admin.DescribeDelegationTokensAsync(cancellation)).FirstOrDefault(token => token.Id == id)
            ?? throw new CommandException($"token '{id}' does not exist, or you are not authorized to describe it; `platform tokens list` shows your tokens");
    }
}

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

    private static async Task ListAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation) =>
        output.Rows(await admin.DescribeDelegationTokensAsync(cancellation), ("TOKEN", token => token.Id), ("OWNER", token => token.Owner),
            ("RENEWERS", token => string.Join(", ", token.Renewers)), ("EXPIRES", token => $"{token.ExpiresAt:u}"), ("ENDS", token => $"{token.EndsAt:u}"));

    private static async Task CreateAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var token = await DelegationTokens.CreateAsync(
            admin, parsed.GetValue(Owner), parsed.GetValue(Renewer), parsed.GetValue(Hours), cancellation);
        var password = Convert.ToBase64String(token.Hmac.Span);
        output.Done($"""
            # {token.Owner} until {token.ExpiresAt:u}; it can be renewed until {token.EndsAt:u}
            sasl.mechanism=SCRAM-SHA-512
            sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="{token.Id}" password="{password}" tokenauth="true";
            """, new { token.Id, Password = password, token.Owner, token.ExpiresAt, token.EndsAt });
    }

    private static async Task RenewAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var token = await DelegationTokens.RenewAsync(admin, parsed.GetValue(Id)!, parsed.GetValue(Hours), cancellation);
        output.Done($"{token.Id} is valid until {token.ExpiresAt:u}", new { token.Id, token.ExpiresAt });
    }

    private static async Task DeleteAsync(AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var id = parsed.GetValue(Id)!;
        await DelegationTokens.DeleteAsync(admin, id, cancellation);
        output.Done($"{id} is deleted; its open connections are closed when they reauthenticate", new { Id = id });
    }
}

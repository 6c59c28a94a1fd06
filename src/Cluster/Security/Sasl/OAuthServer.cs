namespace Platform.Cluster.Security.Sasl;

/// <summary>OAUTHBEARER (RFC 7628): the client sends a token of a provider that both sides trust.</summary>
/// <param name="judge">Says whom a token names, or nothing when it will not do. Why not is for the server's log, not for the client.</param>
/// <param name="isRaw">True where tokens come without Kafka's headers (SaslHandshake v0), so that nothing but tokens can say an error.</param>
public sealed class OAuthServer(Func<string, TokenVerdict> judge, bool isRaw) : ISaslServer
{
    private const char Separator = '\u0001';
    private const string Refusal = """{"status":"invalid_token"}""";

    // With this SASL extension a client asks for the user that its token names. The REST proxy identifies callers by it.
    private const string PrincipalExtension = "platformPrincipal=";

    private bool _ended;

    /// <inheritdoc/>
    public SaslStep Step(ReadOnlySpan<byte> token)
    {
        // In raw form the client acknowledges the error before it is refused.
        if (_ended)
            return SaslStep.Failed(Refusal);
        _ended = true;
        try
        {
            return Check(SaslText.Read(token).Split(Separator));
        }
        catch (SaslRefusal refusal)
        {
            return SaslStep.Failed(refusal.Message);
        }
    }

    private SaslStep Check(string[] parts)
    {
        if (parts is not [var header, .. var pairs, "", ""] || header.Split(',') is not ["n", var authorizationId, ""])
            throw new SaslRefusal("the OAUTHBEARER message must have the format n,,^Aauth=Bearer TOKEN^A^A");
        var bearer = Array.Find(pairs, pair => pair.StartsWith("auth=Bearer ", StringComparison.OrdinalIgnoreCase))
            ?? throw new SaslRefusal("OAUTHBEARER needs auth=Bearer TOKEN");
        var verdict = judge(bearer["auth=Bearer ".Length..].Trim());
        if (verdict.Principal is not { Length: > 0 } principal)
            return isRaw ? SaslStep.Continue(SaslText.Write(Refusal)) : SaslStep.Failed(Refusal);
        var reply = pairs.Contains($"{PrincipalExtension}true") ? SaslText.Write(PrincipalExtension + principal) : [];
        return authorizationId.Length == 0 || authorizationId == $"a={principal}"
            ? SaslStep.Done(principal, reply, verdict.EndsAtMs)
            : SaslStep.Failed("the authorization id must be empty or match the token's user; impersonation is not supported");
    }
}

using System.Security.Cryptography;

namespace Platform.Cluster.Security.Sasl;

/// <summary>PLAIN (RFC 4616): the client sends <c>[authorization id] NUL user NUL password</c>. Safe only over TLS.</summary>
/// <param name="passwords">The password of a user; null when there is none of that name.</param>
public sealed class PlainServer(Func<string, string?> passwords) : ISaslServer
{
    private bool _ended;

    /// <inheritdoc/>
    public SaslStep Step(ReadOnlySpan<byte> token)
    {
        if (_ended)
            return SaslStep.Failed("unexpected token: the PLAIN exchange is already complete");
        _ended = true;
        try
        {
            return Check(SaslText.Read(token).Split('\0'));
        }
        catch (SaslRefusal refusal)
        {
            return SaslStep.Failed(refusal.Message);
        }
    }

    private SaslStep Check(string[] parts)
    {
        if (parts is not [var authorizationId, var user, var password])
            throw new SaslRefusal($"a PLAIN token must have three parts separated by NUL (authorization id, user, password), but has {parts.Length}");
        if (user.Length == 0 || password.Length == 0)
            throw new SaslRefusal($"the {(user.Length == 0 ? "user" : "password")} in the PLAIN token is empty");
        if (!Matches(password, passwords(user)))
            return SaslStep.Failed(SaslStep.WrongCredentials);
        return authorizationId.Length == 0 || authorizationId == user
            ? SaslStep.Done(user, [])
            : SaslStep.Failed("the authorization id must be empty or match the user name; impersonation is not supported");
    }

    // Hashes have one length, so that the time tells neither the password's nor whether there is a user.
    private static bool Matches(string password, string? expected) =>
        CryptographicOperations.FixedTimeEquals(Hash(password), Hash(expected ?? "")) && expected is { Length: > 0 };

    private static byte[] Hash(string text) => SHA256.HashData(SaslText.Write(text));
}

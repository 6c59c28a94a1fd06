using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Platform.Testing;

/// <summary>Writes tokens as an OAuth provider does, whose keys brokers read.</summary>
public sealed class TokenProvider
{
    /// <summary>Who it says it is.</summary>
    public const string Issuer = "https://id.example";

    /// <summary>Whom its tokens are for.</summary>
    public const string Audience = "kafka";

    private readonly RSA _key = RSA.Create(2048);

    /// <summary>Its public key, as providers publish it.</summary>
    public string Keys => $$"""
        {"keys":[{"kty":"RSA","alg":"RS256","use":"sig","kid":"one","n":"{{Base64Url.EncodeToString(_key.ExportParameters(false).Modulus)}}","e":"AQAB"}]}
        """;

    /// <summary>A token that is good for ten minutes.</summary>
    public string Token(string user, string issuer = Issuer)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var signed = Encoded("""{"alg":"RS256","kid":"one"}""") + "."
            + Encoded($$"""{"iss":"{{issuer}}","aud":"{{Audience}}","sub":"{{user}}","scope":"all","iat":{{now}},"exp":{{now + 600}}}""");
        return $"{signed}.{Base64Url.EncodeToString(_key.SignData(Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1))}";
    }

    private static string Encoded(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));
}

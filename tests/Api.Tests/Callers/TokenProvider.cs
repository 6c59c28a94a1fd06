using System.Buffers.Text;
using System.Security.Cryptography;

namespace Platform.Api.Tests.Callers;

/// <summary>Makes tokens as an OAuth provider does, and publishes its key in a file.</summary>
internal sealed class TokenProvider : IDisposable
{
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly string _file = Path.GetTempFileName();

    public TokenProvider()
    {
        var point = _key.ExportParameters(includePrivateParameters: false).Q;
        File.WriteAllText(_file, $$"""
            {"keys":[{"kty":"EC","crv":"P-256","kid":"one","x":"{{Base64Url.EncodeToString(point.X)}}","y":"{{Base64Url.EncodeToString(point.Y)}}"}]}
            """);
    }

    /// <summary>Settings of a broker that takes the tokens.</summary>
    public Dictionary<string, string> Settings => new()
    {
        ["sasl.oauthbearer.jwks.endpoint.url"] = new Uri(_file).AbsoluteUri,
        ["sasl.oauthbearer.expected.issuer"] = "https://id.example",
        ["sasl.oauthbearer.expected.audience"] = "kafka",
    };

    /// <summary>A token for a user; each is another one.</summary>
    public string Issue(string user, string audience = "kafka", string? extraClaim = null)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var claims = new Dictionary<string, object>
        {
            ["iss"] = "https://id.example",
            ["aud"] = audience,
            ["sub"] = user,
            ["iat"] = now,
            ["exp"] = now + 600,
            ["jti"] = Guid.NewGuid(),
        };
        if (extraClaim is not null)
            claims[extraClaim] = Guid.NewGuid();
        var content = $"{Part("""{"alg":"ES256","typ":"JWT","kid":"one"}""")}.{Part(JsonSerializer.Serialize(claims))}";
        return $"{content}.{Base64Url.EncodeToString(_key.SignData(Encoding.ASCII.GetBytes(content), HashAlgorithmName.SHA256))}";
    }

    public void Dispose()
    {
        _key.Dispose();
        File.Delete(_file);
    }

    private static string Part(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));
}

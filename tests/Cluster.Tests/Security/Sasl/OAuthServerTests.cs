using System.Security.Cryptography;
using System.Text;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Platform.Cluster.Security.Sasl;

namespace Platform.Cluster.Tests.Security.Sasl;

/// <summary>Logins with tokens of a provider; ^ stands for the sign between the parts.</summary>
public sealed class OAuthServerTests
{
    private const string Issuer = "https://id.example";
    private static readonly DateTime Now = new(2026, 1, 1, 12, 0, 0, DateTimeKind.Utc);
    private static readonly RsaSecurityKey Rsa = new(RSA.Create(2048)) { KeyId = "rsa" };
    private static readonly ECDsaSecurityKey Elliptic = new(ECDsa.Create(ECCurve.NamedCurves.nistP256)) { KeyId = "ec" };
    private static readonly JwtValidator Validator = new(Issuer, ["kafka", "others"]);

    [Fact]
    public void A_token_of_the_provider_opens_a_session_that_ends_with_it()
    {
        foreach (var credentials in new SigningCredentials[] { new(Rsa, "RS256"), new(Elliptic, "ES256") })
        {
            var step = Login($"n,,^auth=Bearer {Token(credentials)}^^");

            Assert.Equal((SaslState.Done, "alice"), (step.State, step.Principal));
            Assert.Equal(new DateTimeOffset(Now.AddMinutes(5)).ToUnixTimeMilliseconds(), step.EndsAtMs);
        }
    }

    [Fact, Against(Attempt.ForgedToken)]
    public void Tokens_that_prove_nothing_are_refused_and_only_the_log_says_why()
    {
        var good = new SigningCredentials(Rsa, "RS256");
        var shared = new SymmetricSecurityKey(Encoding.UTF8.GetBytes(Rsa.Rsa.ExportRSAPublicKeyPem())) { KeyId = "rsa" };
        var (other, unknown) = (new RsaSecurityKey(RSA.Create(2048)) { KeyId = "rsa" }, new RsaSecurityKey(RSA.Create(2048)) { KeyId = "new" });
        var tokens = new Dictionary<string, string>
        {
            ["alg none"] = Token(null),
            ["HMAC with the public key"] = Token(new(shared, "HS256")),
            ["another key under a known name"] = Token(new(other, "RS256")),
            ["a key that is not known"] = Token(new(unknown, "RS256")),
            ["another issuer"] = Token(good, issuer: "https://elsewhere.example"),
            ["another audience"] = Token(good, audience: "web"),
            ["expired"] = Token(good, expires: Now.AddSeconds(-31)),
            ["no user"] = Token(good, user: null),
            ["rubbish"] = "a.b.c",
        };

        foreach (var (what, token) in tokens)
        {
            var verdict = Validator.Validate(token, [Rsa, Elliptic], Milliseconds(Now));
            Assert.True(verdict is { Principal: null, Problem.Length: > 0 }, what);
            Assert.Equal(what == "a key that is not known" ? "new" : null, verdict.UnknownKey);
            Assert.Equal("""{"status":"invalid_token"}""", Login($"n,,^auth=Bearer {token}^^").Error);
        }
    }

    [Fact]
    public void A_clock_may_differ_by_half_a_minute() =>
        Assert.Equal("alice", Validator.Validate(Token(new(Rsa, "RS256"), expires: Now.AddSeconds(-29)), [Rsa], Milliseconds(Now)).Principal);

    [Fact]
    public void Where_only_tokens_can_say_it_the_client_acknowledges_the_refusal()
    {
        var server = new OAuthServer(_ => new(null, null, "refused"), isRaw: true);

        var told = server.Step(Bytes("n,,^auth=Bearer x^^"));
        var ended = server.Step([1]);

        Assert.Equal((SaslState.Continue, """{"status":"invalid_token"}"""), (told.State, Encoding.UTF8.GetString(told.Reply)));
        Assert.Equal(SaslState.Failed, ended.State);
    }

    [Theory]
    [InlineData("n,a=alice,^auth=Bearer x^key=value^^", null)]
    [InlineData("n,a=bob,^auth=Bearer x^^", "impersonation is not supported")]
    [InlineData("n,,^key=value^^", "needs auth=Bearer TOKEN")]
    [InlineData("y,,^auth=Bearer x^^", "format n,,^Aauth")]
    [InlineData("n,,^auth=Bearer x", "format n,,^Aauth")]
    [InlineData("", "format n,,^Aauth")]
    public void The_frame_around_a_token_is_checked(string frame, string? reason)
    {
        var step = new OAuthServer(_ => new("alice", 1), isRaw: false).Step(Bytes(frame));

        Assert.Equal(reason is null ? SaslState.Done : SaslState.Failed, step.State);
        Assert.Contains(reason ?? "", step.Error ?? "");
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("platformPrincipal=true^", "platformPrincipal=alice")]
    public void Only_a_client_that_asks_receives_its_user(string extension, string reply)
    {
        var step = Login($"n,,^auth=Bearer {Token(new(Rsa, "RS256"))}^{extension}^");

        Assert.Equal((SaslState.Done, reply), (step.State, Encoding.UTF8.GetString(step.Reply)));
    }

    [Fact]
    public void Keys_are_read_as_providers_publish_them()
    {
        var key = JsonWebKeyConverter.ConvertFromECDsaSecurityKey(Elliptic);
        var json = $$"""{"keys":[{"kty":"EC","crv":"P-256","kid":"ec","use":"sig","x":"{{key.X}}","y":"{{key.Y}}"}]}""";

        Assert.Equal("alice", Validator.Validate(Token(new(Elliptic, "ES256")), Jwks.Parse(json), Milliseconds(Now)).Principal);
        Assert.Throws<FormatException>(() => Jwks.Parse("""{"keys":[]}"""));
        Assert.Throws<FormatException>(() => Jwks.Parse("<html>"));
    }

    private static SaslStep Login(string frame) =>
        new OAuthServer(token => Validator.Validate(token, [Rsa, Elliptic], Milliseconds(Now)), isRaw: false).Step(Bytes(frame));

    private static string Token(
        SigningCredentials? credentials, string? user = "alice", string issuer = Issuer, string audience = "kafka", DateTime? expires = null) =>
        new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(new SecurityTokenDescriptor
        {
            Issuer = issuer,
            Audience = audience,
            IssuedAt = Now.AddMinutes(-5),
            Expires = expires ?? Now.AddMinutes(5),
            Claims = user is null ? [] : new Dictionary<string, object> { ["sub"] = user },
            SigningCredentials = credentials,
        });

    private static byte[] Bytes(string frame) => Encoding.UTF8.GetBytes(frame.Replace('^', '\u0001'));

    private static long Milliseconds(DateTime time) => new DateTimeOffset(time).ToUnixTimeMilliseconds();
}

using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Platform.Broker.Tests.Security.Authentication;

/// <summary>Nodes and clients that use an identity provider whose certificate comes from a private CA.</summary>
public sealed class IdentityProviderTests : IAsyncLifetime
{
    private const string Module = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required";

    private readonly RsaSecurityKey _key = new(RSA.Create(2048)) { KeyId = "one" };
    private readonly string _truststore = Path.GetTempFileName().WithSlashes();
    private readonly TaskCompletionSource _keysRequested = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _keysReleased = Task.CompletedTask;
    private WebApplication _provider = null!;

    private string Url => _provider.Urls.First();

    private string Jaas => $"{Module} clientId=node clientSecret=secret ssl.truststore.type=PEM ssl.truststore.location=\"{_truststore}\";";

    public async Task InitializeAsync()
    {
        var authority = new TestAuthority();
        await File.WriteAllTextAsync(_truststore, authority.Certificate.ExportCertificatePem());
        var certificate = TestAuthority.ForTls(authority.Issue("CN=id", host: "127.0.0.1"));
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
            kestrel.Listen(System.Net.IPAddress.Loopback, 0, listener => listener.UseHttps(certificate)));
        _provider = builder.Build();
        _provider.MapGet("/keys", KeysAsync);
        _provider.MapPost("/token", () => Results.Text($$"""{"access_token":"{{Token()}}","expires_in":300}"""));
        await _provider.StartAsync();
    }

    public async Task DisposeAsync()
    {
        await _provider.DisposeAsync();
        File.Delete(_truststore);
    }

    [Fact]
    public async Task Nodes_authenticate_to_each_other_with_tokens()
    {
        await using var cluster = await TestCluster.StartAsync(["controller", "broker"], NodeConfigs());
        await using var admin = cluster.Admin();

        await admin.CreateTopicsAsync([new NewTopic("orders", 1, 1)]).ThrowIfAnyFailed();
    }

    [Fact]
    public async Task A_listener_is_ready_only_when_a_slow_provider_has_sent_its_keys()
    {
        var release = new TaskCompletionSource();
        _keysReleased = release.Task;
        await using var listener = Listen(Jaas);

        await _keysRequested.Task.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.False(listener.Ready.IsCompleted);
        release.SetResult();
        await listener.Ready;

        using var client = new WireClient(await WireClient.ConnectAsync(listener.Port));
        await client.AskAsync(new SaslHandshakeRequest { Mechanism = "OAUTHBEARER" }, 1);
        var message = System.Text.Encoding.UTF8.GetBytes($"n,,\u0001auth=Bearer {Token()}\u0001\u0001");
        Assert.Equal(ErrorCode.None, (await client.AskAsync(new SaslAuthenticateRequest { AuthBytes = message }, 2)).ErrorCode);
    }

    [Fact]
    public async Task Without_its_CA_the_provider_is_not_trusted_and_the_log_says_what_to_set()
    {
        await using var listener = Listen($"{Module};");

        await listener.Log.UntilAsync("add the option ssl.truststore.location");

        Assert.False(_keysRequested.Task.IsCompleted);
    }

    private ProtectedListener Listen(string jaas) => new($"""
        sasl.enabled.mechanisms=OAUTHBEARER
        sasl.oauthbearer.jwks.endpoint.url={Url}/keys
        listener.name.client.oauthbearer.sasl.jaas.config={jaas}
        """, usesTls: false, usesSasl: true);

    private Dictionary<string, string> NodeConfigs() => new()
    {
        ["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
        ["sasl.enabled.mechanisms"] = "OAUTHBEARER",
        ["sasl.mechanism.controller.protocol"] = "OAUTHBEARER",
        ["sasl.oauthbearer.jwks.endpoint.url"] = $"{Url}/keys",
        ["sasl.oauthbearer.token.endpoint.url"] = $"{Url}/token",
        ["sasl.oauthbearer.expected.issuer"] = "id",
        ["sasl.oauthbearer.expected.audience"] = "kafka",
        ["listener.name.controller.oauthbearer.sasl.jaas.config"] = Jaas,
    };

    private async Task<string> KeysAsync()
    {
        _keysRequested.TrySetResult();
        await _keysReleased;
        var modulus = Base64UrlEncoder.Encode(_key.Rsa.ExportParameters(includePrivateParameters: false).Modulus);
        return $$"""{"keys":[{"kty":"RSA","kid":"one","n":"{{modulus}}","e":"AQAB"}]}""";
    }

    private string Token() => new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
    {
        Issuer = "id",
        Audience = "kafka",
        Claims = new Dictionary<string, object> { ["sub"] = "node" },
        SigningCredentials = new SigningCredentials(_key, SecurityAlgorithms.RsaSha256),
    });
}

using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json.Nodes;

namespace Platform.Api.Tests.SchemaRegistry.Kms;

/// <summary>azure-kms, with Microsoft's libraries against a stand-in that speaks the protocols of Key Vault and of the
/// directory that gives the token.</summary>
public sealed class AzureKmsTests : IAsyncLifetime
{
    private const string Version = "00112233445566778899aabbccddeeff";
    private const string Id = "https://shop.vault.azure.net/keys/orders";
    private readonly RSA _key = RSA.Create(2048);
    private bool _refuses;
    private StandInServer _azure = null!;

    public async Task InitializeAsync() => _azure = await StandInServer.StartAsync(Answer);

    public async Task DisposeAsync()
    {
        await _azure.DisposeAsync();
        _key.Dispose();
    }

    [Fact]
    public async Task A_key_is_encrypted_by_rsa_and_decrypted_by_the_service()
    {
        using var calls = new KmsCalls(_azure.Options());
        var kek = Kek($"{Id}/{Version}");

        var encrypted = await calls.EncryptAsync(kek);

        Assert.Equal(KmsCalls.Material, _key.Decrypt(encrypted, RSAEncryptionPadding.OaepSHA256));
        Assert.Equal(KmsCalls.Material, await calls.DecryptAsync(kek, encrypted));
        Assert.Contains($"POST shop.vault.azure.net/keys/orders/{Version}/decrypt", _azure.Seen);
    }

    [Fact]
    public async Task The_version_of_the_key_is_kept_with_what_it_encrypted_when_that_is_wanted()
    {
        using var calls = new KmsCalls(_azure.Options());
        var encrypted = await calls.EncryptAsync(Kek(Id, ("encrypt.azure.key.version.save", "true")));

        var decrypted = await calls.DecryptAsync(Kek(Id), encrypted);

        Assert.StartsWith($"azure:v1:{Version}:", Encoding.Latin1.GetString(encrypted), StringComparison.Ordinal);
        Assert.Equal(KmsCalls.Material, decrypted);
        Assert.Contains($"POST shop.vault.azure.net/keys/orders/{Version}/decrypt", _azure.Seen);
    }

    [Fact]
    public async Task A_refusal_says_what_the_service_said()
    {
        using var calls = new KmsCalls(_azure.Options());
        _refuses = true;

        var (code, text) = await calls.RefusalAsync(Kek(Id));

        Assert.Equal(40370, code);
        Assert.Contains("403 Forbidden: told by the test", text, StringComparison.Ordinal);
        Assert.EndsWith("Give the registry's identity the role Key Vault Crypto User.", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://vault.azure.net.attacker.example/keys/orders")]
    [InlineData("http://shop.vault.azure.net/keys/orders")]
    [InlineData("https://shop.vault.azure.net/secrets/orders")]
    [InlineData("orders")]
    public async Task Nothing_is_sent_to_an_address_that_is_no_key_vault(string id)
    {
        using var calls = new KmsCalls(_azure.Options());

        var (code, text) = await calls.RefusalAsync(Kek(id));

        Assert.Equal(50070, code);
        Assert.Contains("this is not the URL of a Key Vault key", text, StringComparison.Ordinal);
        Assert.Empty(_azure.Seen);
    }

    private static Platform.Api.SchemaRegistry.Keys.StoredKek Kek(string id, params (string, string)[] more) =>
        KmsCalls.Kek("azure-kms", id, [("tenant.id", "shop-tenant"), ("client.id", "registry"), ("client.secret", "secret"), .. more]);

    private StandInAnswer Answer(StandInRequest request)
    {
        if (request.Host == "login.microsoftonline.com")
            return new(Directory(request));
        if (request.Headers.Authorization != "Bearer token")
            return new([], 401, """Bearer authorization="https://login.microsoftonline.com/shop-tenant", resource="https://vault.azure.net" """);
        if (_refuses)
            return new(new() { ["error"] = new JsonObject { ["code"] = "Forbidden", ["message"] = "told by the test" } }, 403);
        var kid = $"{Id}/{Version}";
        if (request.Method == "GET")
            return new(new() { ["key"] = PublicKey(kid) });
        var value = Base64Url.DecodeFromChars(request.Json.GetProperty("value").GetString());
        var result = request.Path.EndsWith("/encrypt", StringComparison.Ordinal)
            ? _key.Encrypt(value, RSAEncryptionPadding.OaepSHA256) : _key.Decrypt(value, RSAEncryptionPadding.OaepSHA256);
        return new(new() { ["kid"] = kid, ["value"] = Base64Url.EncodeToString(result) });
    }

    private static JsonObject Directory(StandInRequest request)
    {
        const string authority = "https://login.microsoftonline.com/shop-tenant";
        if (request.Path.EndsWith("/token", StringComparison.Ordinal))
            return new() { ["access_token"] = "token", ["expires_in"] = 3600, ["token_type"] = "Bearer" };
        return new()
        {
            ["tenant_discovery_endpoint"] = authority + "/v2.0/.well-known/openid-configuration",
            ["metadata"] = new JsonArray(),
            ["token_endpoint"] = authority + "/oauth2/v2.0/token",
            ["authorization_endpoint"] = authority + "/oauth2/v2.0/authorize",
            ["issuer"] = authority + "/v2.0",
        };
    }

    private JsonObject PublicKey(string kid)
    {
        var key = _key.ExportParameters(includePrivateParameters: false);
        return new()
        {
            ["kid"] = kid,
            ["kty"] = "RSA",
            ["key_ops"] = new JsonArray("encrypt", "decrypt"),
            ["n"] = Base64Url.EncodeToString(key.Modulus),
            ["e"] = Base64Url.EncodeToString(key.Exponent),
        };
    }
}

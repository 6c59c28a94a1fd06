using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Web;

namespace Platform.Api.Tests.SchemaRegistry.Kms;

/// <summary>gcp-kms, with Google's library for the token, against a stand-in that speaks the protocols of both services.</summary>
public sealed class GoogleKmsTests : IAsyncLifetime
{
    private const string Id = "projects/shop/locations/global/keyRings/ring/cryptoKeys/orders";
    private readonly RSA _account = RSA.Create(2048);
    private StandInServer _google = null!;

    public async Task InitializeAsync() => _google = await StandInServer.StartAsync(Answer);

    public async Task DisposeAsync()
    {
        await _google.DisposeAsync();
        _account.Dispose();
    }

    [Fact]
    public async Task A_key_is_encrypted_and_decrypted_by_a_service_account()
    {
        using var calls = new KmsCalls(_google.Options());
        var kek = Kek(Id + "/cryptoKeyVersions/2", _account);

        var encrypted = await calls.EncryptAsync(kek);

        Assert.Equal(KmsCalls.Material, await calls.DecryptAsync(kek, encrypted));
        Assert.Equal([
            "POST oauth2.googleapis.com/token",
            $"POST cloudkms.googleapis.com/v1/{Id}/cryptoKeyVersions/2:encrypt",
            $"POST cloudkms.googleapis.com/v1/{Id}:decrypt",
        ], _google.Seen);
    }

    [Fact]
    public async Task An_account_whose_key_is_not_known_gets_no_token()
    {
        using var calls = new KmsCalls(_google.Options());
        using var other = RSA.Create(2048);

        var (code, text) = await calls.RefusalAsync(Kek(Id, other));

        Assert.Equal(50070, code);
        Assert.Contains("invalid_grant", text, StringComparison.Ordinal);
        Assert.Contains("Set client.email and private.key in kmsProps", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_key_has_a_full_name()
    {
        using var calls = new KmsCalls(_google.Options());

        var (code, text) = await calls.RefusalAsync(Kek("projects/shop/../x:encrypt?", _account));

        Assert.Equal(50070, code);
        Assert.Contains("this is not the resource name of a key", text, StringComparison.Ordinal);
    }

    private static Platform.Api.SchemaRegistry.Keys.StoredKek Kek(string id, RSA account) => KmsCalls.Kek("gcp-kms", id,
        ("client.email", "registry@shop"), ("client.id", "1"), ("private.key.id", "k1"), ("private.key", account.ExportPkcs8PrivateKeyPem()));

    private StandInAnswer Answer(StandInRequest request)
    {
        if (request.Host == "oauth2.googleapis.com")
        {
            return IsOfTheAccount(HttpUtility.ParseQueryString(request.Body)["assertion"]!)
                ? new(new() { ["access_token"] = "token", ["expires_in"] = 3600, ["token_type"] = "Bearer" })
                : new(new() { ["error"] = "invalid_grant" }, 400);
        }
        Assert.Equal("Bearer token", request.Headers.Authorization);
        return request.Path.EndsWith(":encrypt", StringComparison.Ordinal)
            ? new(new JsonObject { ["ciphertext"] = Convert.ToBase64String([.. request.Bytes("plaintext").Reverse()]) })
            : new(new JsonObject { ["plaintext"] = Convert.ToBase64String([.. request.Bytes("ciphertext").Reverse()]) });
    }

    private bool IsOfTheAccount(string assertion)
    {
        var parts = assertion.Split('.');
        var claims = JsonElement.Parse(System.Buffers.Text.Base64Url.DecodeFromChars(parts[1]));
        return claims.GetProperty("iss").GetString() == "registry@shop"
            && claims.GetProperty("scope").GetString() == "https://www.googleapis.com/auth/cloudkms"
            && _account.VerifyData(Encoding.ASCII.GetBytes($"{parts[0]}.{parts[1]}"), System.Buffers.Text.Base64Url.DecodeFromChars(parts[2]),
                HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
    }
}

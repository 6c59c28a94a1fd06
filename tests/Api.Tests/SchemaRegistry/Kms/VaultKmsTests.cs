using System.Text.Json.Nodes;

namespace Platform.Api.Tests.SchemaRegistry.Kms;

/// <summary>hcvault, against a stand-in that speaks the protocol of Vault's transit engine.</summary>
public sealed class VaultKmsTests : IAsyncLifetime
{
    private const string Key = "http://vault.test:8200/teams/transit/keys/orders";
    private readonly HashSet<string> _tokens = ["good"];
    private StandInServer _vault = null!;

    public async Task InitializeAsync() => _vault = await StandInServer.StartAsync(Answer);

    public Task DisposeAsync() => _vault.DisposeAsync().AsTask();

    [Fact]
    public async Task A_key_is_encrypted_to_vaults_own_text_and_back()
    {
        using var calls = new KmsCalls(Trusting());
        var kek = KmsCalls.Kek("hcvault", Key, ("token.id", "good"), ("namespace", "ns"));

        var encrypted = await calls.EncryptAsync(kek);

        Assert.StartsWith("vault:v1:", Encoding.UTF8.GetString(encrypted), StringComparison.Ordinal);
        Assert.Equal(KmsCalls.Material, await calls.DecryptAsync(kek, encrypted));
        Assert.Equal(["POST vault.test/v1/teams/transit/encrypt/orders", "POST vault.test/v1/teams/transit/decrypt/orders"], _vault.Seen);
    }

    [Fact]
    public async Task The_token_may_be_in_the_environment()
    {
        using var calls = new KmsCalls(Trusting(("VAULT_TOKEN", "good"), ("VAULT_NAMESPACE", "ns")));

        Assert.NotEmpty(await calls.EncryptAsync(KmsCalls.Kek("hcvault", "hcvault://" + Key)));
    }

    [Fact]
    public async Task A_role_logs_in_once_and_again_when_its_token_expired()
    {
        using var calls = new KmsCalls(Trusting());
        var kek = KmsCalls.Kek("hcvault", Key, ("approle.role.id", "role"), ("approle.secret.id", "role-secret"), ("namespace", "ns"));

        await calls.EncryptAsync(kek);
        await calls.EncryptAsync(kek);
        _tokens.Clear();
        await calls.EncryptAsync(kek);

        Assert.Equal(2, _vault.Seen.Count(request => request == "POST vault.test/v1/auth/approle/login"));
    }

    [Fact]
    public async Task A_refusal_says_what_vault_said_and_hides_the_token()
    {
        using var calls = new KmsCalls(Trusting());

        var (code, text) = await calls.RefusalAsync(KmsCalls.Kek("hcvault", Key, ("token.id", "stolen"), ("namespace", "ns")));

        Assert.Equal((40370, $"hcvault failed to encrypt with '{Key}' for the key 'kek': it returned 403: "
            + """{"errors":["permission denied to ***"]}. Allow the registry to encrypt and decrypt with this key, or set other credentials."""),
            (code, text));
    }

    [Theory]
    [InlineData("http://metadata.internal/latest/keys/x", "the registry is not allowed to call Vault at http://metadata.internal")]
    [InlineData("https://vault.test:8200/transit/keys/x", "the registry is not allowed to call Vault at https://vault.test:8200")]
    [InlineData("http://u:p@vault.test:8200/transit/keys/x", "this is not the URL of a key")]
    [InlineData("http://vault.test:8200/sys/health", "this is not the URL of a key")]
    [InlineData("file:///etc/keys/x", "this is not the URL of a key")]
    public async Task Nothing_is_sent_to_an_address_that_the_operator_did_not_name(string id, string said)
    {
        using var calls = new KmsCalls(Trusting(("VAULT_TOKEN", "good")));

        var (code, text) = await calls.RefusalAsync(KmsCalls.Kek("hcvault", id, ("token.id", "good")));

        Assert.Equal(50070, code);
        Assert.Contains(said, text, StringComparison.Ordinal);
        Assert.Empty(_vault.Seen);
    }

    private KmsOptions Trusting(params (string, string)[] environment) =>
        _vault.Options([("VAULT_TRUSTED_ADDRESSES", "https://other.test, http://VAULT.test:8200/"), .. environment]);

    // Encrypts by turning bytes over: that what comes back is the same is all that the registry can see.
    private StandInAnswer Answer(StandInRequest request)
    {
        if (request.Path == "/v1/auth/approle/login")
        {
            _tokens.Add("of-the-role");
            return request.Json.GetProperty("role_id").GetString() == "role" && request.Json.GetProperty("secret_id").GetString() == "role-secret"
                ? new(new() { ["auth"] = new JsonObject { ["client_token"] = "of-the-role" } }) : Refusal("invalid role");
        }
        var token = request.Headers["X-Vault-Token"].ToString();
        if (!_tokens.Contains(token) || request.Headers["X-Vault-Namespace"] != "ns")
            return Refusal("permission denied to " + token);
        if (request.Path.Contains("/encrypt/", StringComparison.Ordinal))
            return Data("ciphertext", "vault:v1:" + Convert.ToBase64String([.. request.Bytes("plaintext").Reverse()]));
        var encrypted = request.Json.GetProperty("ciphertext").GetString()!["vault:v1:".Length..];
        return Data("plaintext", Convert.ToBase64String([.. Convert.FromBase64String(encrypted).Reverse()]));
    }

    private static StandInAnswer Data(string name, string value) => new(new() { ["data"] = new JsonObject { [name] = value } });

    private static StandInAnswer Refusal(string error) => new(new() { ["errors"] = new JsonArray(error) }, 403);
}

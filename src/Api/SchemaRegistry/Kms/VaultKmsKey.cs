using System.Text;
using System.Text.Json.Nodes;

namespace Platform.Api.SchemaRegistry.Kms;

/// <summary>
/// hcvault: a key of the transit engine of HashiCorp Vault, called by plain HTTP: two posts need no library. What it
/// encrypts is Vault's own text (vault:v1:…).
/// </summary>
internal sealed class VaultKmsKey : IKmsKey
{
    private const string AddressVariable = "VAULT_ADDR";
    private const string TrustedVariable = "VAULT_TRUSTED_ADDRESSES";
    private readonly KmsKeyAddress _address;
    private readonly HttpClient _http;
    private readonly Uri _vault;
    private readonly string _engine;
    private readonly string _name;

    // Of a role: the token that it got last.
    private volatile string? _roleToken;

    private VaultKmsKey(KmsKeyAddress address, HttpClient http, Uri key, string[] path)
    {
        (_address, _http, _vault) = (address, http, new Uri(key.GetLeftPart(UriPartial.Authority)));
        (_engine, _name) = (string.Join('/', path[..^2]), path[^1]);
    }

    public static VaultKmsKey Open(KmsKeyAddress address, HttpClient http)
    {
        var text = address.Id.Contains("://", StringComparison.Ordinal) ? address.Id : "https://" + address.Id;
        if (!Uri.TryCreate(text, UriKind.Absolute, out var key) || key.Scheme is not ("http" or "https")
            || key.UserInfo.Length > 0 || key.Query.Length > 0
            || key.AbsolutePath.Trim('/').Split('/') is not [_, .., "keys", _] path)
            throw new KmsException("this is not the URL of a key", "Use http(s)://host:port/transit/keys/name as kmsKeyId");
        return IsTrusted(key, address.Options) ? new VaultKmsKey(address, http, key, path) : throw new KmsException(
            $"the registry is not allowed to call Vault at {key.GetLeftPart(UriPartial.Authority)}",
            $"Add the URL to {AddressVariable} or {TrustedVariable} in the registry's environment");
    }

    // Who may write keys chooses the address: without this they could make the registry call anything inside its network, and
    // send its token there.
    private static bool IsTrusted(Uri key, KmsOptions options) => new[] { AddressVariable, TrustedVariable }
        .SelectMany(variable => (options.Environment(variable) ?? "").Split(',', StringSplitOptions.TrimEntries))
        .Any(trusted => Uri.TryCreate(trusted, UriKind.Absolute, out var vault)
            && Uri.Compare(vault, key, UriComponents.SchemeAndServer, UriFormat.Unescaped, StringComparison.OrdinalIgnoreCase) == 0);

    public async Task<byte[]> EncryptAsync(byte[] plaintext, CancellationToken cancellation) => Encoding.UTF8.GetBytes(
        await CallAsync("encrypt", new() { ["plaintext"] = Convert.ToBase64String(plaintext) }, "ciphertext", cancellation));

    public async Task<byte[]> DecryptAsync(byte[] ciphertext, CancellationToken cancellation) => Convert.FromBase64String(
        await CallAsync("decrypt", new() { ["ciphertext"] = Encoding.UTF8.GetString(ciphertext) }, "plaintext", cancellation));

    private async Task<string> CallAsync(string verb, JsonObject body, string wanted, CancellationToken cancellation)
    {
        var role = Role();
        var known = role is null ? null : _roleToken;
        var token = role is null ? _address.Setting(KmsProperties.VaultToken, "VAULT_TOKEN")
            : known ?? await LogInAsync(role, cancellation);
        try
        {
            return await PostAsync($"{_engine}/{verb}/{_name}", token, body, ["data", wanted], cancellation);
        }
        catch (KmsException error) when (error.IsDenied && known is not null)
        {
            // Tokens of roles expire.
            return await PostAsync(
                $"{_engine}/{verb}/{_name}", await LogInAsync(role!, cancellation), body, ["data", wanted], cancellation);
        }
    }

    // A token that is set for the key goes before a role that is set for the registry.
    private JsonObject? Role()
    {
        var ambient = _address.Setting(KmsProperties.VaultToken) is null;
        return _address.Setting(KmsProperties.VaultRoleId, ambient ? "VAULT_APPROLE_ROLE_ID" : null) is { } id
            && _address.Setting(KmsProperties.VaultSecretId, ambient ? "VAULT_APPROLE_SECRET_ID" : null) is { } secret
            ? new JsonObject { ["role_id"] = id, ["secret_id"] = secret } : null;
    }

    private async Task<string> LogInAsync(JsonObject role, CancellationToken cancellation) =>
        _roleToken = await PostAsync("auth/approle/login", token: null, role, ["auth", "client_token"], cancellation);

    private Task<string> PostAsync(
        string path, string? token, JsonObject body, string[] wanted, CancellationToken cancellation) =>
        KmsHttp.PostAsync(_http, new Uri(_vault, "/v1/" + path), new Dictionary<string, string?>
        {
            ["X-Vault-Token"] = token,
            ["X-Vault-Namespace"] = _address.Setting(KmsProperties.VaultNamespace, "VAULT_NAMESPACE"),
        }, body, wanted, cancellation);
}

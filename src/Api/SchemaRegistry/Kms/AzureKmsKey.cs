using System.Text;
using Azure;
using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Identity;
using Azure.Security.KeyVault.Keys.Cryptography;

namespace Platform.Api.SchemaRegistry.Kms;

/// <summary>
/// azure-kms: an RSA key of Azure Key Vault. What it encrypts does not tell the version of the key, so that a key whose id
/// names none may have it put in front: azure:v1:, the version, a colon.
/// </summary>
internal sealed class AzureKmsKey : IKmsKey
{
    private const string VersionMark = "azure:v1:";
    private const int VersionChars = 32;
    private const int HeaderBytes = 9 + VersionChars + 1;

    private static readonly string[] VaultDomains =
    [
        ".vault.azure.net", ".vault.azure.cn", ".vault.usgovcloudapi.net",
        ".managedhsm.azure.net", ".managedhsm.azure.cn", ".managedhsm.usgovcloudapi.net",
    ];

    private readonly Uri _key;
    private readonly bool _savesVersion;
    private readonly TokenCredential _credential;
    private readonly HttpPipelineTransport _transport;

    private AzureKmsKey(Uri key, KmsKeyAddress address)
    {
        _key = key;
        _savesVersion = address.Setting(KmsProperties.AzureSaveKeyVersion) == "true";
        _transport = new HttpClientTransport(address.Options.Transport());
        _credential = Credential(address, _transport);
    }

    public static AzureKmsKey Open(KmsKeyAddress address) =>
        Uri.TryCreate(address.Id, UriKind.Absolute, out var key) && key.Scheme == Uri.UriSchemeHttps && key.IsDefaultPort
        && key.UserInfo.Length == 0 && VaultDomains.Any(domain => key.Host.EndsWith(domain, StringComparison.OrdinalIgnoreCase))
        && key.AbsolutePath.Trim('/').Split('/') is ["keys", _] or ["keys", _, _]
            ? new AzureKmsKey(key, address)
            : throw new KmsException("this is not the URL of a Key Vault key",
                "Use https://<vault>.vault.azure.net/keys/<name>/<version> as kmsKeyId");

    public Task<byte[]> EncryptAsync(byte[] plaintext, CancellationToken cancellation) => CallAsync(async () =>
    {
        var encrypted = await Client(_key).EncryptAsync(EncryptionAlgorithm.RsaOaep256, plaintext, cancellation);
        return _savesVersion ? [.. Encoding.ASCII.GetBytes(Header(encrypted.KeyId)), .. encrypted.Ciphertext] : encrypted.Ciphertext;
    });

    public Task<byte[]> DecryptAsync(byte[] ciphertext, CancellationToken cancellation) => CallAsync(async () =>
    {
        var version = Version(ciphertext);
        var key = version is null ? _key : new Uri(_key, $"/keys/{_key.AbsolutePath.Trim('/').Split('/')[1]}/{version}");
        var encrypted = version is null ? ciphertext : ciphertext[HeaderBytes..];
        return (await Client(key).DecryptAsync(EncryptionAlgorithm.RsaOaep256, encrypted, cancellation)).Plaintext;
    });

    private CryptographyClient Client(Uri key) => new(key, _credential, new CryptographyClientOptions { Transport = _transport });

    private static TokenCredential Credential(KmsKeyAddress address, HttpPipelineTransport transport) =>
        address.Setting(KmsProperties.AzureTenantId) is { } tenant && address.Setting(KmsProperties.ClientId) is { } client
        && address.Setting(KmsProperties.AzureClientSecret) is { } secret
            ? new ClientSecretCredential(tenant, client, secret, new ClientSecretCredentialOptions { Transport = transport })
            : new DefaultAzureCredential(new DefaultAzureCredentialOptions { Transport = transport });

    private static string Header(string keyId) => keyId.Split('/')[^1] is { Length: VersionChars } version && version.All(char.IsAsciiHexDigit)
        ? $"{VersionMark}{version}:"
        : throw new KmsException("the response does not contain the key version", $"Unset {KmsProperties.AzureSaveKeyVersion}");

    // What follows the mark goes into an address, so that only a version will do.
    private static string? Version(byte[] ciphertext)
    {
        var header = Encoding.Latin1.GetString(ciphertext.AsSpan(0, Math.Min(HeaderBytes, ciphertext.Length)));
        return header.Length == HeaderBytes && header.StartsWith(VersionMark, StringComparison.Ordinal) && header[^1] == ':'
            && header[VersionMark.Length..^1] is var version && version.All(char.IsAsciiHexDigit) ? version : null;
    }

    private static async Task<byte[]> CallAsync(Func<Task<byte[]>> call)
    {
        try
        {
            return await call();
        }
        catch (RequestFailedException error)
        {
            var isDenied = error.Status is StatusCodes.Status401Unauthorized or StatusCodes.Status403Forbidden;
            throw new KmsException($"{error.Status} {error.ErrorCode}", isDenied
                ? "Give the registry's identity the role Key Vault Crypto User" : "Check the key id", isDenied, error.Message.Split('\n')[0]);
        }
        catch (AuthenticationFailedException error)
        {
            throw new KmsException("the registry could not get an Azure access token",
                "Set tenant.id, client.id and client.secret in kmsProps, or give the registry an identity", quote: error.Message);
        }
    }
}

using System.Security.Cryptography;
using System.Text;
using Platform.Api.Kafka;
using Platform.Client.Security.Sasl;

namespace Platform.Api.RestProxy;

/// <summary>Encrypts a caller's credentials so that every proxy of the cluster, and nothing else, can use them.</summary>
internal sealed class ProxyCipher(ApiOptions options, ClusterGateway gateway)
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int KeyBytes = 32;
    private const int KeyIterations = 210_000;

    private byte[]? _key;

    /// <summary>False if the proxy has neither webhook.encryption.key nor a password.</summary>
    public bool HasKey => Secret is not null;

    private string? Secret => options.WebhookEncryptionKey is { Length: > 0 } configured
        ? configured
        : (options.Security?.Credential as PasswordCredential)?.Password;

    /// <summary>Returns the nonce, the tag and the ciphertext. Only the same purpose can decrypt them.</summary>
    public async Task<byte[]> EncryptAsync(string plain, string purpose)
    {
        using var aes = new AesGcm(await KeyAsync(), TagBytes);
        var text = Encoding.UTF8.GetBytes(plain);
        var nonce = RandomNumberGenerator.GetBytes(NonceBytes);
        var tag = new byte[TagBytes];
        aes.Encrypt(nonce, text, text, tag, Encoding.UTF8.GetBytes(purpose));
        return [.. nonce, .. tag, .. text];
    }

    /// <summary>Returns null for another key or purpose, and for changed bytes.</summary>
    public async Task<string?> DecryptAsync(byte[] stored, string purpose)
    {
        if (!HasKey || stored.Length < NonceBytes + TagBytes)
            return null;
        using var aes = new AesGcm(await KeyAsync(), TagBytes);
        var text = stored[(NonceBytes + TagBytes)..];
        try
        {
            aes.Decrypt(stored.AsSpan(0, NonceBytes), text, stored.AsSpan(NonceBytes, TagBytes), text, Encoding.UTF8.GetBytes(purpose));
            return Encoding.UTF8.GetString(text);
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    private async ValueTask<byte[]> KeyAsync()
    {
        if (_key is not null)
            return _key;
        var secret = Secret ?? throw new InvalidOperationException("The caller must check HasKey.");
        var salt = Encoding.UTF8.GetBytes(await gateway.ClusterIdAsync(CancellationToken.None));
        return _key = Rfc2898DeriveBytes.Pbkdf2(secret, salt, KeyIterations, HashAlgorithmName.SHA512, KeyBytes);
    }
}

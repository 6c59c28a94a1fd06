using System.Security.Cryptography;
using System.Text;

namespace Platform.Api.SchemaRegistry.Kms;

/// <summary>
/// local-kms: no service but a secret text, for trying things out. The key is derived from it, and what it encrypts is in
/// the layout of Tink's AES-GCM without a prefix: nonce, ciphertext, tag.
/// </summary>
internal sealed class LocalKmsKey : IKmsKey
{
    private const int KeyBytes = 16;
    private static readonly int NonceBytes = AesGcm.NonceByteSizes.MaxSize;
    private static readonly int TagBytes = AesGcm.TagByteSizes.MaxSize;
    private readonly byte[] _key;

    private LocalKmsKey(string secret) => _key = HKDF.DeriveKey(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(secret), KeyBytes);

    public static LocalKmsKey Open(KmsKeyAddress address) =>
        new(address.Setting(KmsProperties.LocalSecret, "LOCAL_SECRET") ?? throw new KmsException("there is no secret",
            $"Set '{KmsProperties.LocalSecret}' in kmsProps, or LOCAL_SECRET in the registry's environment"));

    public Task<byte[]> EncryptAsync(byte[] plaintext, CancellationToken cancellation)
    {
        var result = new byte[NonceBytes + plaintext.Length + TagBytes];
        var nonce = result.AsSpan(0, NonceBytes);
        RandomNumberGenerator.Fill(nonce);
        using var aes = new AesGcm(_key, TagBytes);
        aes.Encrypt(nonce, plaintext, result.AsSpan(NonceBytes, plaintext.Length), result.AsSpan(^TagBytes..));
        return Task.FromResult(result);
    }

    public Task<byte[]> DecryptAsync(byte[] ciphertext, CancellationToken cancellation)
    {
        try
        {
            var result = new byte[Math.Max(0, ciphertext.Length - NonceBytes - TagBytes)];
            using var aes = new AesGcm(_key, TagBytes);
            aes.Decrypt(ciphertext.AsSpan(0, NonceBytes), ciphertext.AsSpan(NonceBytes, result.Length), ciphertext.AsSpan(^TagBytes..), result);
            return Task.FromResult(result);
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException)
        {
            throw new KmsException("the key was encrypted with another secret, or is corrupt", "Set the secret that it was encrypted with");
        }
    }
}

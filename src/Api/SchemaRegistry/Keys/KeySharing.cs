using System.Security.Cryptography;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.SchemaRegistry.Storage;

namespace Platform.Api.SchemaRegistry.Keys;

/// <summary>
/// Data encryption keys under a key encryption key that clients share with the registry: it makes them, and decrypts them for
/// clients, who need no access to the key management service then.
/// </summary>
internal sealed class KeySharing(KeyStore keys, KeyManagement services, RegistryReader registry)
{
    /// <summary>Tries whether the registry may encrypt and decrypt by a key. Throws 40370, 42271 and 50070.</summary>
    public Task TestAsync(StoredKek kek, CancellationToken cancellation) => kek.Shared
        ? EncryptAsync(kek, TinkKey.Generate(KeyChecks.DefaultAlgorithm), cancellation)
        : throw KeyProblems.Invalid("shared", "is false, so the registry cannot use this key");

    /// <summary>Makes a key, or encrypts the one that is known anew: by what the service uses now. Throws 40370 and 50070.</summary>
    public async Task<StoredDek> MakeAsync(StoredKek kek, StoredDek dek, StoredDek? known, CancellationToken cancellation)
    {
        var material = known is null ? TinkKey.Generate(dek.Algorithm) : await DecryptAsync(kek, known, cancellation);
        var encrypted = await EncryptAsync(kek, material, cancellation);
        return dek with { EncryptedKeyMaterial = Convert.ToBase64String(encrypted) };
    }

    /// <summary>What clients are told of a key: decrypted when they share the key that encrypts it. Throws 40370 and 50070.</summary>
    public async Task<Dek> TellAsync(StoredDek dek, CancellationToken cancellation) =>
        keys.Kek(dek.KekName) is { Shared: true } kek
            ? dek.ToDek() with { KeyMaterial = Convert.ToBase64String(await DecryptAsync(kek, dek, cancellation)) }
            : dek.ToDek();

    /// <summary>As <see cref="TellAsync"/> for a key that was just created: who imports keys has them already.</summary>
    public Task<Dek> TellCreatedAsync(StoredDek dek, CancellationToken cancellation) =>
        registry.EffectiveMode(dek.Subject) == RegistryMode.IMPORT ? Task.FromResult(dek.ToDek()) : TellAsync(dek, cancellation);

    // A key that cannot be decrypted again would lose what is written with it, so that this is tried before anything is kept.
    private async Task<byte[]> EncryptAsync(StoredKek kek, byte[] material, CancellationToken cancellation)
    {
        var encrypted = await services.EncryptAsync(kek, material, cancellation);
        var back = await services.DecryptAsync(kek, encrypted, cancellation);
        return CryptographicOperations.FixedTimeEquals(material, back) ? encrypted : throw KeyProblems.NotReadBack(kek);
    }

    private Task<byte[]> DecryptAsync(StoredKek kek, StoredDek dek, CancellationToken cancellation) =>
        dek.EncryptedKeyMaterial is { } material
            ? services.DecryptAsync(kek, Convert.FromBase64String(material), cancellation)
            : throw KeyProblems.NoMaterial(dek.Id);
}

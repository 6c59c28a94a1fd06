namespace Platform.Api.SchemaRegistry.Keys;

/// <summary>A reference to a key encryption key in a key management service (KMS).</summary>
/// <param name="Name">The name of the key.</param>
/// <param name="KmsType">The service, such as aws-kms.</param>
/// <param name="KmsKeyId">The id of the key in the KMS.</param>
/// <param name="KmsProps">Additional properties for the KMS. Credentials are returned only if the key is not shared.</param>
/// <param name="Doc">A description of the key.</param>
/// <param name="Shared">Whether the registry may use the key, in addition to clients.</param>
/// <param name="Ts">The time of the last change, in milliseconds since 1970.</param>
/// <param name="Deleted">True if the key is soft-deleted, and absent otherwise.</param>
internal sealed record Kek(
    string Name, string KmsType, string KmsKeyId, IReadOnlyDictionary<string, string> KmsProps, string? Doc,
    bool Shared, long Ts, bool? Deleted);

/// <summary>A data encryption key, encrypted with a key encryption key. Access to the key encryption key allows decrypting the fields that this
/// key protects.</summary>
/// <param name="KekName">The name of the key encryption key.</param>
/// <param name="Subject">The subject whose data it encrypts.</param>
/// <param name="Version">The version, which starts at 1 and increases with each rotation.</param>
/// <param name="Algorithm">AES128_GCM, AES256_GCM or AES256_SIV.</param>
/// <param name="EncryptedKeyMaterial">The key, encrypted, in base64.</param>
/// <param name="Ts">The time of the last change, in milliseconds since 1970.</param>
/// <param name="Deleted">True if the key is soft-deleted, and absent otherwise.</param>
/// <param name="KeyMaterial">The unencrypted key in base64. Present only if the key encryption key is shared.</param>
internal sealed record Dek(
    string KekName, string Subject, int Version, string Algorithm, string? EncryptedKeyMaterial, long Ts, bool? Deleted,
    string? KeyMaterial = null);

/// <summary>A key encryption key to register.</summary>
internal sealed record CreateKekRequest(
    string? Name, string? KmsType, string? KmsKeyId, IReadOnlyDictionary<string, string?>? KmsProps = null,
    string? Doc = null, bool Shared = false, bool Deleted = false);

/// <summary>Changes to a key encryption key. An absent field is unchanged.</summary>
internal sealed record UpdateKekRequest(
    IReadOnlyDictionary<string, string?>? KmsProps = null, string? Doc = null, bool? Shared = null);

/// <summary>A data encryption key to store.</summary>
internal sealed record CreateDekRequest(
    string? Subject, int? Version = null, string? Algorithm = null, string? EncryptedKeyMaterial = null,
    bool Deleted = false);

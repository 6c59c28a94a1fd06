using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Kms;

namespace Platform.Api.SchemaRegistry.Keys;

/// <summary>Errors about keys, with Confluent's codes.</summary>
internal static class KeyProblems
{
    public static ProblemException NotFound(string name) => new(40470, $"Key '{name}' not found");

    public static ProblemException NotSoftDeleted(string name) =>
        new(40471, $"Key '{name}' was not deleted first before being permanently deleted");

    public static ProblemException SoftDeleted(string name) => new(40472, $"Key '{name}' must be undeleted first");

    public static ProblemException AlreadyExists(string name) =>
        new(40971, $"Key '{name}' already exists; use a different value");

    public static ProblemException TooMany(int max) => new(40972,
        string.Create(CultureInfo.InvariantCulture, $"A maximum of {max} keys already exist"));

    public static ProblemException Invalid(string field, string reason) => new(42271, $"Invalid key: {field} {reason}");

    public static ProblemException Referenced(string name) =>
        new(42272, $"Key '{name}' still encrypts data encryption keys: delete them first");

    /// <summary>A key management service did not encrypt or decrypt for the registry.</summary>
    public static ProblemException KmsFailed(StoredKek kek, string verb, string said, KmsException failure) =>
        new(failure.IsDenied ? 40370 : 50070,
            $"{kek.KmsType} failed to {verb} with '{kek.KmsKeyId}' for the key '{kek.Name}': {said}. {failure.Advice}.");

    /// <summary>What was encrypted did not come back the same.</summary>
    public static ProblemException NotReadBack(StoredKek kek) => new(50070,
        $"{kek.KmsType} with '{kek.KmsKeyId}' did not decrypt the key '{kek.Name}' to its original value. Nothing was stored; check the key in the KMS.");

    /// <summary>There is nothing to decrypt: the record in the topic was written by somebody else.</summary>
    public static ProblemException NoMaterial(DekId dek) => new(50070,
        $"The key of '{dek.Subject}' under '{dek.KekName}' has no encryptedKeyMaterial to decrypt. Delete it and create it again.");
}

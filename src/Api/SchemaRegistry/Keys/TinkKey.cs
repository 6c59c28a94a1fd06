using System.Security.Cryptography;

namespace Platform.Api.SchemaRegistry.Keys;

/// <summary>
/// Key material as clients take it: a protobuf message of Google's Tink, AesGcmKey or AesSivKey, of which only the field with
/// the key's bytes is there (its version is 0, and so left out).
/// </summary>
internal static class TinkKey
{
    /// <summary>A new random key for an algorithm of <see cref="KeyChecks"/>.</summary>
    public static byte[] Generate(string algorithm)
    {
        var (field, bytes) = algorithm switch
        {
            "AES128_GCM" => (3, 16),
            "AES256_GCM" => (3, 32),
            // Two keys: one for the synthetic nonce, one for the data.
            "AES256_SIV" => (2, 64),
            _ => throw new ArgumentOutOfRangeException(nameof(algorithm), algorithm, "not a data encryption key algorithm"),
        };
        const int lengthDelimited = 2;
        return [(byte)(field << 3 | lengthDelimited), (byte)bytes, .. RandomNumberGenerator.GetBytes(bytes)];
    }
}

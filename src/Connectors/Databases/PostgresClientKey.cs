using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text;
using Npgsql;

namespace Platform.Connectors.Databases;

/// <summary>Adapts the key files of the Java driver, DER PKCS #8 and PKCS #12, to Npgsql.</summary>
/// <remarks>A replication connection takes its key only from a file, so this class writes a temporary one.</remarks>
internal static class PostgresClientKey
{
    private const int PasswordLength = 64;

    // The password is random, so one iteration is enough.
    private static readonly PbeParameters Encryption =
        new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1);

    /// <summary>Changes the builder if necessary. Dispose the result after the last connection was opened.</summary>
    /// <exception cref="ConfigException">The key is invalid.</exception>
    public static IDisposable? Adapt(NpgsqlConnectionStringBuilder builder, ConfigKey config)
    {
        if (builder.SslKey is not { } path || builder.SslMode == SslMode.Disable || !File.Exists(path))
            return null;
        var content = File.ReadAllBytes(path);
        if (Path.GetExtension(path).ToUpperInvariant() is ".P12" or ".PFX")
        {
            var store = WriteTemporary(content, ".pfx");
            builder.SslCertificate = store.Name;
            builder.SslKey = null;
            return store;
        }
        if (PemEncoding.TryFindUtf8(content, out _))
            return null;

        // A killed worker leaves the file behind, so it is encrypted with a password that is only in memory.
        var password = RandomNumberGenerator.GetHexString(PasswordLength);
        var pem = ToPem(RSA.Create, content, builder.SslPassword, password)
            ?? ToPem(ECDsa.Create, content, builder.SslPassword, password)
            ?? throw config.Invalid(path, "It is not an RSA or EC key in PEM or PKCS #8 form, or has another password");
        var file = WriteTemporary(Encoding.ASCII.GetBytes(pem), ".pem");
        builder.SslKey = file.Name;
        builder.SslPassword = password;
        return file;
    }

    private static string? ToPem(Func<AsymmetricAlgorithm> create, byte[] der, string? password, string newPassword)
    {
        using var key = create();
        try
        {
            // A plain key starts with its version, and an encrypted one with its algorithm.
            if (new AsnReader(der, AsnEncodingRules.BER).ReadSequence().PeekTag() == Asn1Tag.Integer)
                key.ImportPkcs8PrivateKey(der, out _);
            else
                key.ImportEncryptedPkcs8PrivateKey(password, der, out _);
            return key.ExportEncryptedPkcs8PrivateKeyPem(newPassword, Encryption);
        }
        catch (Exception error) when (error is CryptographicException or AsnContentException)
        {
            return null;
        }
    }

    private static TemporaryFile WriteTemporary(byte[] content, string extension)
    {
        // Only the worker's user can enter this directory.
        var directory = Directory.CreateTempSubdirectory("platform-key-");
        var file = new TemporaryFile(directory, Path.Combine(directory.FullName, "key" + extension));
        File.WriteAllBytes(file.Name, content);
        return file;
    }

    private sealed record TemporaryFile(DirectoryInfo Folder, string Name) : IDisposable
    {
        public void Dispose()
        {
            if (Directory.Exists(Folder.FullName))
                Folder.Delete(recursive: true);
        }
    }
}

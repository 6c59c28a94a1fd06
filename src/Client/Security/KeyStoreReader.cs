using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Platform.Client.Security;

/// <summary>Reads key stores and trust stores as people have them. Their content says what they are: names and declared types are
/// often wrong, since keytool writes PKCS12 into files that end in .jks.</summary>
internal static class KeyStoreReader
{
    private const uint JceksMagic = 0xCECECECE;
    private const byte DerSequence = 0x30;
    private const string KeyEnd = "PRIVATE KEY-----";

    // The default limits protect against stores from strangers. These stores come from the operator.
    private static readonly Pkcs12LoaderLimits Pkcs12Limits = new(Pkcs12LoaderLimits.Defaults)
    {
        MacIterationLimit = null,
        IndividualKdfIterationLimit = null,
        TotalKdfIterationLimit = null,
        MaxCertificates = null,
        MaxKeys = null,
    };

    /// <summary>Reads a store of any kind.</summary>
    /// <exception cref="FormatException">It cannot be read; the message says why, and what helps.</exception>
    public static StoreContent Read(ReadOnlySpan<byte> store, StoreSecrets secrets)
    {
        var magic = store.Length < 4 ? 0 : BinaryPrimitives.ReadUInt32BigEndian(store);
        if (magic == JavaKeyStore.Magic)
            return JavaKeyStore.Read(store, secrets);
        if (magic == JceksMagic)
            throw new FormatException("JCEKS stores are not supported; convert the file with keytool -importkeystore -deststoretype PKCS12");
        if (IsPem(store))
            return ReadPem(PemText.Normalize(PemText.Decode(store)), secrets);
        return store is [DerSequence, ..] ? ReadPkcs12(store, secrets.Store)
            : throw new FormatException("the file is not in PEM, PKCS12 or JKS format");
    }

    /// <summary>True for text with certificates or keys.</summary>
    public static bool IsPem(ReadOnlySpan<byte> store) => PemText.Decode(store).Contains("-----BEGIN", StringComparison.Ordinal);

    /// <summary>Finds the certificate that a private key belongs to, and puts them together.</summary>
    public static StoreContent Join(X509Certificate2Collection certificates, string keyPem, string? password)
    {
        foreach (var certificate in certificates)
            if (TryJoin(certificate, keyPem, password) is { } own)
                return new(OperatingSystem.IsWindows() ? WithStoredKey(own) : own, [.. certificates.Where(other => other != certificate)]);
        throw new FormatException(certificates.Count == 0 ? "there is a private key, but no certificate for it"
            : password is null ? "the private key matches none of the certificates"
            : "the private key matches none of the certificates, its password (ssl.key.password) is wrong, or its encryption is not supported. "
                + "To convert it, use openssl pkcs8 -topk8 -v2 aes-256-cbc");
    }

    /// <summary>Reloads a certificate from PKCS12. On Windows that moves its key from the memory of this process, where
    /// Schannel cannot use it, to a key container that is deleted with the certificate.</summary>
    public static X509Certificate2 WithStoredKey(X509Certificate2 certificate)
    {
        using (certificate)
        {
            var password = RandomNumberGenerator.GetHexString(32);
            return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12, password), password);
        }
    }

    private static StoreContent ReadPem(string text, StoreSecrets secrets)
    {
        var password = secrets.Key;
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(text);
        if (!secrets.ReadsKey || !text.Contains(KeyEnd, StringComparison.Ordinal))
            return certificates.Count > 0 ? new(null, certificates) : throw new FormatException("there is no certificate in this PEM text");
        if (text.Contains("Proc-Type:", StringComparison.Ordinal))
            throw new FormatException("the private key uses OpenSSL's legacy encryption; convert it with openssl pkcs8 -topk8");
        var isEncrypted = text.Contains("ENCRYPTED " + KeyEnd, StringComparison.Ordinal);
        if (isEncrypted && password is null)
            throw new FormatException("the private key is encrypted: ssl.key.password is missing");
        return Join(certificates, text, isEncrypted ? password : null);
    }

    private static X509Certificate2? TryJoin(X509Certificate2 certificate, string keyPem, string? password)
    {
        try
        {
            return password is null ? X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), keyPem)
                : X509Certificate2.CreateFromEncryptedPem(certificate.ExportCertificatePem(), keyPem, password);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    private static StoreContent ReadPkcs12(ReadOnlySpan<byte> store, string? password)
    {
        try
        {
            var certificates = X509CertificateLoader.LoadPkcs12Collection(store, password, loaderLimits: Pkcs12Limits);
            var own = certificates.FirstOrDefault(certificate => certificate.HasPrivateKey);
            return new(own, [.. certificates.Where(certificate => certificate != own)]);
        }
        catch (CryptographicException e)
        {
            throw new FormatException(password is null ? "this PKCS12 store needs its password" : "this PKCS12 store is corrupt, or its password is wrong", e);
        }
    }
}

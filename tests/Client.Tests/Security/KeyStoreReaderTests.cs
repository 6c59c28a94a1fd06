using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Platform.Client.Security;

namespace Platform.Client.Tests.Security;

/// <summary>Stores of every kind that people have.</summary>
public sealed class KeyStoreReaderTests
{
    private static readonly TestAuthority Authority = new();
    private static readonly X509Certificate2 Own = Authority.Issue("CN=alice");
    private static readonly string Chain = $"{Own.ExportCertificatePem()}\n{Authority.Certificate.ExportCertificatePem()}";

    [Fact]
    public void PEM_has_certificates_and_a_key_in_any_order()
    {
        var key = Own.GetECDsaPrivateKey()!;

        foreach (var text in new[] { $"{key.ExportPkcs8PrivateKeyPem()}\n{Chain}", $"{Chain}\r\n{key.ExportECPrivateKeyPem()}",
            $"{Authority.Certificate.ExportCertificatePem()}\n{Own.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}" })
            IsAlice(Read(text));
    }

    [Fact]
    public void PEM_may_stand_in_one_line_as_in_properties_files() =>
        IsAlice(Read($"{Own.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()} {Chain}".ReplaceLineEndings(" ")));

    [Fact]
    public void PEM_may_hold_an_RSA_key_in_its_older_form()
    {
        using var key = RSA.Create(2048);

        var store = Read($"{key.ExportRSAPrivateKeyPem()}\n{Authority.Issue("CN=alice", key: key).ExportCertificatePem()}");

        Assert.Equal("CN=alice", store.Own!.Subject);
    }

    [Fact]
    public void An_encrypted_key_needs_its_own_password()
    {
        var parameters = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1000);
        var text = $"{Own.GetECDsaPrivateKey()!.ExportEncryptedPkcs8PrivateKeyPem("hush", parameters)}\n{Chain}";

        IsAlice(Read(text, key: "hush"));
        Refused(text, "ssl.key.password is missing");
        Refused(text, "openssl pkcs8 -topk8", key: "wrong");
    }

    [Theory]
    [InlineData("-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\nAAAA\n-----END RSA PRIVATE KEY-----", "openssl pkcs8")]
    [InlineData("-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----", "no certificate")]
    [InlineData("\u00CE\u00CE\u00CE\u00CE", "JCEKS")]
    [InlineData("\u00FE\u00ED\u00FE\u00ED\0\0\0\u0002", "JKS store is corrupt")]
    [InlineData("0\u0080", "needs its password")]
    [InlineData("alice=secret", "not in PEM, PKCS12 or JKS format")]
    [InlineData("", "not in PEM, PKCS12 or JKS format")]
    public void What_cannot_be_read_is_named(string store, string reason) => Refused(store, reason);

    [Fact]
    public void A_key_without_its_certificate_is_refused()
    {
        var key = Own.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem();

        Refused(key, "no certificate for it");
        Refused($"{key}\n{Authority.Certificate.ExportCertificatePem()}", "matches none of the certificates");
    }

    [Fact]
    public void PKCS12_has_the_certificate_with_the_key_and_others()
    {
        var store = new X509Certificate2Collection { X509CertificateLoader.LoadCertificate(Authority.Certificate.RawData), Own }
            .Export(X509ContentType.Pkcs12, "hush")!;

        IsAlice(KeyStoreReader.Read(store, new("hush", null)));
        Assert.Contains("password is wrong", Assert.Throws<FormatException>(() => KeyStoreReader.Read(store, new("wrong", null))).Message);
    }

    [Fact]
    public void A_trust_store_of_keytool_has_certificates_alone()
    {
        var store = KeyStoreReader.Read(JavaStores.TrustPkcs12, new("secret", null));

        Assert.Null(store.Own);
        Assert.Equal("CN=other", Assert.Single(store.Others).Subject);
    }

    [Fact]
    public void JKS_has_a_key_with_a_password_of_its_own()
    {
        var store = KeyStoreReader.Read(JavaStores.Jks, new("stöore", "kéyssword"));

        Assert.Equal("CN=me, O=Ä", store.Own!.Subject);
        Assert.Equal("CN=other", Assert.Single(store.Others).Subject);
        Assert.True(store.Own.HasPrivateKey);
    }

    [Fact]
    public void A_keystore_serves_as_a_truststore_without_the_password_of_its_key()
    {
        var store = KeyStoreReader.Read(JavaStores.Jks, new("stöore", null) { ReadsKey = false });

        Assert.Equal(["CN=me, O=Ä", "CN=other"], store.Others.Select(certificate => certificate.Subject).Order());
    }

    [Theory]
    [InlineData("wrong", "kéyssword", "its password is wrong")]
    [InlineData("stöore", null, "(ssl.key.password) is wrong")]
    [InlineData(null, null, "needs a password")]
    public void Wrong_passwords_of_JKS_are_told_apart(string? store, string? key, string reason) => Assert.Contains(reason,
        Assert.Throws<FormatException>(() => KeyStoreReader.Read(JavaStores.Jks, new(store, key))).Message);

    [Fact]
    public void JKS_that_ends_early_is_damaged_wherever_that_is()
    {
        for (var length = 4; length < JavaStores.Jks.Length; length++)
        {
            var part = JavaStores.Jks[..length];
            Assert.Throws<FormatException>(() => KeyStoreReader.Read(part, new(null, "kéyssword")));
        }
    }

    private static void IsAlice(StoreContent store)
    {
        Assert.Equal("CN=alice", store.Own!.Subject);
        Assert.True(store.Own.HasPrivateKey);
        Assert.Equal([Authority.Certificate.Subject], store.Others.Select(other => other.Subject));
    }

    private static void Refused(string store, string reason, string? key = null)
    {
        var message = Assert.Throws<FormatException>(() => Read(store, key)).Message;

        Assert.Contains(reason, message);
        Assert.DoesNotContain("secret", message);
    }

    private static StoreContent Read(string text, string? key = null) => KeyStoreReader.Read(Encoding.Latin1.GetBytes(text), new(null, key));
}

using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Platform.Client.Security;

namespace Platform.Client.Tests.Security;

/// <summary>Stores as other systems and tools write them.</summary>
public sealed class StoreFormatTests
{
    private static readonly X509Certificate2 Own = new TestAuthority().Issue("CN=alice");
    private static readonly string[] Blocks = [Own.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem(), Own.ExportCertificatePem(), NewCa(), NewCa()];

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void PEM_may_have_a_byte_order_mark_and_Windows_line_endings(string encoding) =>
        AssertComplete(Encoding.GetEncoding(encoding).GetBytes($"\uFEFF{string.Join('\n', Blocks)}".ReplaceLineEndings("\r\n")));

    [Fact]
    public void PEM_may_be_concatenated_from_files_with_byte_order_marks() =>
        AssertComplete(Encoding.UTF8.GetBytes(string.Concat(Blocks.Select(block => $"\uFEFF{block}"))));

    [Fact]
    public void PEM_may_have_lost_all_line_breaks() => AssertComplete(Encoding.UTF8.GetBytes(string.Concat(Blocks).ReplaceLineEndings("")));

    [Fact]
    public void PKCS12_may_have_many_iterations()
    {
        var parameters = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 310_000);

        Assert.True(KeyStoreReader.Read(Own.ExportPkcs12(parameters, "hush"), new("hush", null)).Own!.HasPrivateKey);
    }

    [Fact]
    public void PKCS12_may_have_many_certificates()
    {
        X509Certificate2Collection authorities = [.. Enumerable.Range(0, 201).Select(_ => X509Certificate2.CreateFromPem(NewCa()))];

        Assert.Equal(201, KeyStoreReader.Read(authorities.Export(X509ContentType.Pkcs12, "hush"), new("hush", null)).Others.Count);
    }

    [Fact]
    public void A_certificate_that_is_reloaded_for_Schannel_keeps_its_key()
    {
        using var reloaded = KeyStoreReader.WithStoredKey(X509Certificate2.CreateFromPem(Blocks[1], Blocks[0]));

        var signature = reloaded.GetECDsaPrivateKey()!.SignData(Own.RawData, HashAlgorithmName.SHA256);

        Assert.True(Own.GetECDsaPublicKey()!.VerifyData(Own.RawData, signature, HashAlgorithmName.SHA256));
    }

    private static string NewCa() => new TestAuthority().Certificate.ExportCertificatePem();

    private static void AssertComplete(byte[] file)
    {
        var store = KeyStoreReader.Read(file, new(null, null));
        Assert.Equal(("CN=alice", 2), (store.Own!.Subject, store.Others.Count));
    }
}

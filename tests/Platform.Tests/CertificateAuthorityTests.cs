using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Platform.Commands;
using Platform.Hosting;

namespace Platform.Tests;

/// <summary>`platform certificates create`, in a directory of the test.</summary>
public sealed class CertificateAuthorityTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("platform-certificates-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Client_configs_name_the_store_types_and_escape_paths_for_Java()
    {
        Assert.Equal(0, Create("jörg"));

        var lines = File.ReadAllLines(PathOf("jörg.properties"));

        Assert.Contains("ssl.keystore.type=PEM", lines);
        Assert.Contains("ssl.truststore.type=PEM", lines);
        Assert.Contains(lines, line => line.EndsWith(@"j\u00F6rg.pem", StringComparison.Ordinal));
        Assert.Empty(Client.ClientSecurity.FromProperties(PathOf("jörg.properties")).Warnings);
    }

    [Fact]
    public void One_authority_signs_whoever_is_added_later()
    {
        Assert.Equal(0, Create("kafka-1"));
        Assert.Equal(0, Create("kafka-2", "127.0.0.2"));

        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.CustomTrustStore.Add(X509CertificateLoader.LoadCertificateFromFile(PathOf("ca.pem")));
        foreach (var name in new[] { "kafka-1", "kafka-2", "127.0.0.2" })
        {
            using var certificate = X509Certificate2.CreateFromPemFile(PathOf($"{name}.pem"));
            Assert.True(chain.Build(certificate), name);
            Assert.True(certificate.HasPrivateKey && certificate.MatchesHostname(name), name);
        }
    }

    [Fact, Requires(Need.Unix)]
    [UnsupportedOSPlatform("windows")]
    public void What_is_there_is_kept_and_keys_are_for_their_owner_only()
    {
        Create("node");
        var before = File.ReadAllText(PathOf("node.pem"));

        Create("node");

        Assert.Equal(before, File.ReadAllText(PathOf("node.pem")));
        foreach (var secret in new[] { "node.pem", "ca.key" })
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(PathOf(secret)));
    }

    [Fact]
    public void A_certificate_names_the_key_of_its_CA_as_strict_verification_requires()
    {
        Create("node");

        using var authority = X509CertificateLoader.LoadCertificateFromFile(PathOf("ca.pem"));
        using var node = X509Certificate2.CreateFromPemFile(PathOf("node.pem"));
        Assert.Equal(
            authority.Extensions.OfType<X509SubjectKeyIdentifierExtension>().Single().SubjectKeyIdentifierBytes.ToArray(),
            node.Extensions.OfType<X509AuthorityKeyIdentifierExtension>().Single().KeyIdentifier!.Value.ToArray());
    }

    [Fact]
    public void A_CA_without_a_key_identifier_still_signs()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Platform", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var authority = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddYears(2));
        File.WriteAllText(PathOf("ca.pem"), authority.ExportCertificatePem());
        File.WriteAllText(PathOf("ca.key"), key.ExportPkcs8PrivateKeyPem());

        Assert.Equal(0, Create("node"));
    }

    [Fact]
    public void PEM_files_end_with_a_line_break_so_that_they_can_be_concatenated()
    {
        Create("node");

        Assert.All(["ca.pem", "ca.key", "node.pem"], file => Assert.EndsWith("-----\n", File.ReadAllText(PathOf(file))));
    }

    [Fact]
    public void An_expired_certificate_is_an_error_and_is_not_overwritten()
    {
        var past = new FakeClock(DateTimeOffset.UtcNow.AddDays(-10).ToUnixTimeMilliseconds());
        var expired = CertificateAuthority.Open(_directory, past).Issue("node", days: 1);
        File.WriteAllText(PathOf("node.pem"), expired);

        Assert.Equal(1, Create("node"));
        Assert.Equal(expired, File.ReadAllText(PathOf("node.pem")));
    }

    [Theory]
    [InlineData("../node")]
    [InlineData("ca")]
    public void A_name_that_is_no_name_of_a_file_is_refused(string name)
    {
        Assert.Equal(2, Create(name));
        Assert.Empty(Directory.GetFiles(_directory));
    }

    private int Create(params string[] names) =>
        CommandLine.Create().Parse(["certificates", "create", "--directory", _directory, .. names]).Invoke();

    private string PathOf(string file) => Path.Combine(_directory, file);
}

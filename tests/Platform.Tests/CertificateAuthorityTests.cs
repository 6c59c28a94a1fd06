using System.Runtime.Versioning;
using System.Security.Cryptography.X509Certificates;
using Platform.Commands;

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

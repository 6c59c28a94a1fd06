using System.Security.Cryptography.X509Certificates;
using Platform.Client.Security;

namespace Platform.Client.Tests.Security;

/// <summary>Certificates that are replaced on disk while they are in use.</summary>
public sealed class CertificateSourceTests : IDisposable
{
    private readonly FakeClock _time = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("certificates");
    private readonly List<CertificateChange> _changes = [];
    private readonly TestAuthority _authority;

    public CertificateSourceTests() => _authority = new(now: _time.GetUtcNow());

    [Fact, Against(Attempt.ReplacedCertificate)]
    public void A_new_certificate_counts_ten_seconds_later()
    {
        var source = Source(Save("CN=old"));
        Save("CN=new");

        Assert.Equal("CN=old", Subject(source));
        _time.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal("CN=new", Subject(source));
        Assert.Null(Assert.Single(_changes).Error);
    }

    [Fact, Against(Attempt.UnreadableCertificate)]
    public void A_file_that_cannot_be_read_leaves_the_old_certificate_until_it_is_mended()
    {
        var path = Save("CN=old");
        var source = Source(path);

        File.WriteAllText(path, "half a cert");
        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal("CN=old", Subject(source));
        Save("CN=new");
        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal("CN=new", Subject(source));

        Assert.Collection(_changes, broken => Assert.Contains(path, broken.Error), mended => Assert.Null(mended.Error));
    }

    [Fact]
    public void A_certificate_that_has_expired_does_not_replace_one_that_has_not()
    {
        var source = Source(Save("CN=old"));

        Save("CN=expired", TimeSpan.FromMinutes(-1));
        _time.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal("CN=old", Subject(source));
        Assert.Contains("expired at", Assert.Single(_changes).Error);
    }

    [Fact, Requires(Need.Unix)]
    public void A_link_to_a_folder_that_is_swapped_counts_as_a_new_file()
    {
        var (first, second) = (_folder.CreateSubdirectory("first"), _folder.CreateSubdirectory("second"));
        File.Move(Save("CN=old"), Path.Combine(first.FullName, "tls.pem"));
        File.Move(Save("CN=new"), Path.Combine(second.FullName, "tls.pem"));
        var data = Path.Combine(_folder.FullName, "data");
        File.CreateSymbolicLink(data, first.FullName);
        File.CreateSymbolicLink(Path.Combine(_folder.FullName, "link.pem"), "data/tls.pem");
        var source = Source(Path.Combine(_folder.FullName, "link.pem"));

        File.Delete(data);
        File.CreateSymbolicLink(data, second.FullName);
        _time.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal("CN=new", Subject(source));
    }

    [Fact]
    public void A_new_file_with_the_old_size_and_time_is_noticed()
    {
        string SavePadded(string subject)
        {
            var path = Save(subject);
            File.WriteAllText(path, File.ReadAllText(path).PadRight(4096));
            File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch);
            return path;
        }
        var source = Source(SavePadded("CN=old"));

        SavePadded("CN=new");
        _time.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal("CN=new", Subject(source));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private CertificateSource Source(string path) =>
        new(StoreSettings.OwnKey(name => name == "ssl.keystore.location" ? path : null), null, _time, _changes.Add);

    private string Save(string subject, TimeSpan? lifetime = null)
    {
        var path = Path.Combine(_folder.FullName, "own.pem");
        var certificate = _authority.Issue(subject, lifetime: lifetime);
        File.WriteAllText(path, $"{certificate.ExportCertificatePem()}\n{certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}");
        return path;
    }

    private static string Subject(CertificateSource source) => source.Current.Own!.TargetCertificate.Subject;
}

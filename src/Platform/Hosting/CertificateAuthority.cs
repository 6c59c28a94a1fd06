using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Platform.Hosting;

/// <summary>An authority of one's own in a directory: <c>ca.pem</c> is what others trust, <c>ca.key</c> signs and stays here.</summary>
internal sealed class CertificateAuthority
{
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";
    private const int YearsOfAuthority = 10;
    private readonly X509Certificate2 _certificate;
    private readonly DateTimeOffset _now;

    private CertificateAuthority(X509Certificate2 certificate, DateTimeOffset now) => (_certificate, _now) = (certificate, now);

    /// <summary>The authority of a directory, made now if there is none.</summary>
    /// <exception cref="CryptographicException">Its files are no certificate and key.</exception>
    public static CertificateAuthority Open(string directory, TimeProvider time)
    {
        var (certificate, key, now) = (Path.Combine(directory, "ca.pem"), Path.Combine(directory, "ca.key"), time.GetUtcNow());
        if (File.Exists(certificate))
            return new(X509Certificate2.CreateFromPemFile(certificate, key), now);
        using var own = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Platform", own, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        // Strict verification, which is Python's default, requires the key identifiers of RFC 5280.
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        var made = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(YearsOfAuthority));
        // With the final line break, PEM files can be concatenated.
        WriteSecret(key, $"{own.ExportPkcs8PrivateKeyPem()}\n");
        File.WriteAllText(certificate, $"{made.ExportCertificatePem()}\n");
        return new(made, now);
    }

    /// <summary>A certificate with its key as PEM text, for both ends of connections.</summary>
    /// <param name="name">Whom it names: a host, which others may then connect to, or somebody who connects.</param>
    /// <param name="days">How long it is good.</param>
    /// <param name="hosts">Further hosts under which it is reached.</param>
    public string Issue(string name, int days, params string[] hosts)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        var request = new CertificateRequest(subject.Build(), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerUse), new Oid(ClientUse)], false));
        request.CertificateExtensions.Add(Hosts([name, .. hosts]));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, false));
        // The CA of an earlier release has no key identifier.
        if (_certificate.Extensions.OfType<X509SubjectKeyIdentifierExtension>().FirstOrDefault() is { } issuer)
            request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(issuer));
        using var made = request.Create(_certificate, _now.AddHours(-1), _now.AddDays(days), RandomNumberGenerator.GetBytes(16));
        return $"{made.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    /// <summary>Writes a file that only its owner may read.</summary>
    public static void WriteSecret(string path, string text)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using var writer = new StreamWriter(path, options);
        writer.Write(text);
    }

    // Whoever is on the same machine reaches a node as localhost, too.
    private static X509Extension Hosts(string[] names)
    {
        var hosts = new SubjectAlternativeNameBuilder();
        foreach (var name in names)
            if (IPAddress.TryParse(name, out var address))
                hosts.AddIpAddress(address);
            else if (Uri.CheckHostName(name) == UriHostNameType.Dns)
                hosts.AddDnsName(name);
        hosts.AddDnsName("localhost");
        hosts.AddIpAddress(IPAddress.Loopback);
        return hosts.Build();
    }
}

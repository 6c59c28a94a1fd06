using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Platform.Testing;

/// <summary>An authority for one test, which signs certificates that are good from an hour ago.</summary>
public sealed class TestAuthority
{
    private const string ServerUse = "1.3.6.1.5.5.7.3.1";
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";
    private readonly DateTimeOffset _now;

    /// <summary>A new one, which nobody trusts yet.</summary>
    public TestAuthority(string name = "CN=Test authority", DateTimeOffset? now = null)
    {
        _now = now ?? DateTimeOffset.UtcNow;
        var request = new CertificateRequest(name, ECDsa.Create(ECCurve.NamedCurves.nistP256), HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        Certificate = request.CreateSelfSigned(_now.AddDays(-1), _now.AddYears(10));
    }

    /// <summary>What others have to trust.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>A certificate with its key.</summary>
    /// <param name="subject">Whom it names, such as CN=alice.</param>
    /// <param name="host">The host that it is for.</param>
    /// <param name="lifetime">How long it is good; a month when null, and negative for one that expired.</param>
    /// <param name="key">Its key; an elliptic one when null.</param>
    /// <param name="isForClients">True for both ends of a connection, false for the server's alone.</param>
    public X509Certificate2 Issue(string subject, string host = "localhost", TimeSpan? lifetime = null, RSA? key = null, bool isForClients = true)
    {
        var curve = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = key is null ? new CertificateRequest(subject, curve, HashAlgorithmName.SHA256)
            : new CertificateRequest(subject, key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        OidCollection uses = isForClients ? [new Oid(ServerUse), new Oid(ClientUse)] : [new Oid(ServerUse)];
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(uses, false));
        request.CertificateExtensions.Add(Names(host));
        var signature = X509SignatureGenerator.CreateForECDsa(Certificate.GetECDsaPrivateKey()!);
        using var certificate = request.Create(Certificate.SubjectName, signature,
            _now.AddHours(-1), _now + (lifetime ?? TimeSpan.FromDays(30)), RandomNumberGenerator.GetBytes(8));
        return key is null ? certificate.CopyWithPrivateKey(curve) : certificate.CopyWithPrivateKey(key);
    }

    /// <summary>The certificate in a form that SslStream accepts: Windows cannot use an ephemeral key.</summary>
    public static X509Certificate2 ForTls(X509Certificate2 certificate) => OperatingSystem.IsWindows()
        ? X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12, "test"), "test")
        : certificate;

    private static X509Extension Names(string host)
    {
        var names = new SubjectAlternativeNameBuilder();
        if (IPAddress.TryParse(host, out var address))
            names.AddIpAddress(address);
        else
            names.AddDnsName(host);
        return names.Build();
    }
}

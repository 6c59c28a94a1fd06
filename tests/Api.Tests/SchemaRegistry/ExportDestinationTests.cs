using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;
using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Exporters;

namespace Platform.Api.Tests.SchemaRegistry;

/// <summary>Where an exporter sends to, and as whom.</summary>
public sealed class ExportDestinationTests
{
    [Fact]
    public async Task A_destination_that_asks_for_a_certificate_is_shown_that_of_the_exporter()
    {
        using var serverKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var server = SelfSigned("CN=registry", serverKey);
        using var clientKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var client = SelfSigned("CN=exporter", clientKey);
        string? shown = null;
        await using var registry = Registry(server, certificate => shown = certificate.Subject);
        await registry.StartAsync();

        using var destination = new ExportDestination(new Dictionary<string, string>
        {
            [DestinationConfig.Url] = registry.Urls.Single(),
            [DestinationConfig.TrustedCertificates] = server.ExportCertificatePem(),
            [DestinationConfig.ClientCertificate] = client.ExportCertificatePem(),
            [DestinationConfig.ClientKey] = clientKey.ExportEncryptedPkcs8PrivateKeyPem(
                "letmein", new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1_000)),
            [DestinationConfig.ClientKeyPassword] = "letmein",
        }, new ExporterOptions());
        await destination.GreetAsync(CancellationToken.None);

        Assert.Equal("CN=exporter", shown);
    }

    [Theory]
    [InlineData("*", "http://169.254.169.254", true)]
    [InlineData("registry.example", "https://REGISTRY.example:8081", true)]
    [InlineData("*.example", "http://eu.example,http://127.0.0.1:1", false)]
    [InlineData("10.0.0.7", "http://10.0.0.7@10.0.0.8", false)]
    public async Task Exporters_send_only_where_the_operator_lets_them(string allowed, string urls, bool isAllowed)
    {
        var config = new Dictionary<string, string> { [DestinationConfig.Url] = urls };
        var options = new ExporterOptions { AllowedHosts = [allowed], RequestTimeout = TimeSpan.FromMilliseconds(1) };
        using var older = new ExportDestination(config, options);

        var refused = Record.Exception(() => ExporterChecks.Checked(new ExporterReference("e", Config: config), ".auto", options));
        var stopped = isAllowed ? null : await Record.ExceptionAsync(() => older.GreetAsync(CancellationToken.None));

        Assert.Equal(isAllowed ? null : 40951, (refused as ProblemException)?.ErrorCode);
        Assert.Equal(!isAllowed, stopped is ExportException { InnerException: null });
    }

    private static X509Certificate2 SelfSigned(string name, ECDsa key)
    {
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddMinutes(-5), DateTimeOffset.UtcNow.AddDays(1));
    }

    // Answers everything with 200, to whoever shows a certificate.
    private static WebApplication Registry(X509Certificate2 own, Action<X509Certificate2> onClient)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listener => listener.UseHttps(
            new HttpsConnectionAdapterOptions
            {
                ServerCertificate = TestAuthority.ForTls(own),
                ClientCertificateMode = ClientCertificateMode.RequireCertificate,
                ClientCertificateValidation = (certificate, _, _) =>
                {
                    onClient(certificate);
                    return true;
                },
            })));
        var app = builder.Build();
        app.Run(_ => Task.CompletedTask);
        return app;
    }
}

using System.Security.Authentication;
using Platform.Client.Security;

namespace Platform.Client.Tests.Security;

/// <summary>TLS versions and cipher suites as they are written for Kafka.</summary>
public sealed class TlsChoicesTests
{
    private const SslProtocols Both = SslProtocols.Tls12 | SslProtocols.Tls13;

    [Theory]
    [InlineData("ssl.cipher.suites=", Both)]
    [InlineData("ssl.enabled.protocols=", Both)]
    [InlineData("ssl.protocol=SSL", Both)]
    [InlineData("ssl.protocol=TLSv1.2 ", SslProtocols.Tls12)]
    [InlineData("ssl.protocol=TLSv1.2;ssl.enabled.protocols=TLSv1.3", SslProtocols.Tls13)]
    [InlineData("ssl.enabled.protocols=TLSv1.2, TLSv1.1,TLSv1,SSLv2Hello", SslProtocols.Tls12)]
    public void Only_safe_versions_that_have_a_cipher_suite_are_enabled(string configs, SslProtocols expected) =>
        Assert.Equal(expected, Read(configs).Protocols);

    [Theory, Requires(Need.Unix)]
    [InlineData("ssl.cipher.suites=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,TLS_EMPTY_RENEGOTIATION_INFO_SCSV", SslProtocols.Tls12)]
    [InlineData("ssl.cipher.suites=TLS_AES_256_GCM_SHA384", SslProtocols.Tls13)]
    [InlineData("ssl.cipher.suites=TLS_AES_256_GCM_SHA384,SSL_RSA_WITH_3DES_EDE_CBC_SHA", Both)]
    public void Cipher_suites_limit_the_versions(string configs, SslProtocols expected) =>
        Assert.Equal(expected, Read(configs).Protocols);

    [Theory]
    [InlineData("ssl.enabled.protocols=TLSv1.3;ssl.cipher.suites=TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "has no cipher suite for")]
    [InlineData("ssl.enabled.protocols=TLSv1.2,TLSv2", "TLSv2, which is not a TLS version")]
    public void Configs_that_no_handshake_could_meet_are_rejected(string configs, string reason) =>
        Assert.Contains(reason, Assert.Throws<FormatException>(() => Read(configs)).Message);

    private static TlsChoices Read(string configs) =>
        new(configs.Split(';').Select(config => config.Split('=')).ToDictionary(parts => parts[0], parts => parts[1]).GetValueOrDefault);
}

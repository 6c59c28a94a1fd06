using System.Security.Cryptography.X509Certificates;

namespace Platform.Compatibility;

/// <summary>One node of Apache Kafka that asks who its clients are, with a certificate of an authority of its own.</summary>
public sealed class SecuredKafka : IAsyncLifetime
{
    private const string Modules = "org.apache.kafka.common.security";

    private readonly TestAuthority _authority = new();
    private readonly TokenProvider _provider = new();
    private readonly int _sslPort = Ports.Free();
    private readonly KafkaProcess _kafka = new(Implementation.ApacheKafka)
    {
        FormatOptions =
        [
            "--add-scram", "SCRAM-SHA-512=[name=alice,password=a word]",
            "--add-scram", "SCRAM-SHA-256=[name=alice,password=a word]",
        ],
    };

    /// <summary>Where users log in, over TLS.</summary>
    public string SaslSsl => _kafka.BootstrapServers;

    /// <summary>Where clients show a certificate.</summary>
    public string Ssl => $"127.0.0.1:{_sslPort}";

    /// <summary>Writes a file of settings for clients that trust this Kafka; returns its path.</summary>
    public string ClientProperties(string name, params string[] lines) =>
        Write(name, ["ssl.truststore.type=PEM", $"ssl.truststore.location={_kafka.Folder.PathOf("ca.pem")}", .. lines]);

    /// <summary>Writes a certificate with its key in one PEM file; returns its path.</summary>
    public string Certificate(string name)
    {
        var certificate = _authority.Issue($"CN={name},O=Acme", "127.0.0.1");
        return Write($"{name}.pem", certificate.ExportCertificatePem(), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Writes a token of the provider that this Kafka trusts; returns its address.</summary>
    public string Token(string user, string issuer = TokenProvider.Issuer) => new Uri(Write($"{user}.token", _provider.Token(user, issuer))).AbsoluteUri;

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        Write("ca.pem", _authority.Certificate.ExportCertificatePem());
        Write("jwks.json", _provider.Keys);
        _kafka.JavaOptions = [$"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={Keys}"];
        await _kafka.StartAsync(Settings(Certificate("broker")));
        await _kafka.UntilListeningAsync(_sslPort);
    }

    /// <inheritdoc/>
    public async Task DisposeAsync() => await _kafka.DisposeAsync();

    private string Keys => new Uri(_kafka.Folder.PathOf("jwks.json")).AbsoluteUri;

    private string[] Settings(string certificate) =>
    [
        $"listeners=SASL_SSL://{SaslSsl},SSL://{Ssl},CONTROLLER://127.0.0.1:{_kafka.ControllerPort}",
        "listener.security.protocol.map=SASL_SSL:SASL_SSL,SSL:SSL,CONTROLLER:PLAINTEXT", "inter.broker.listener.name=SSL",
        "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER", "connections.max.reauth.ms=2000",
        "ssl.keystore.type=PEM", $"ssl.keystore.location={certificate}", "ssl.truststore.type=PEM",
        $"ssl.truststore.location={_kafka.Folder.PathOf("ca.pem")}", "listener.name.ssl.ssl.client.auth=required",
        $"listener.name.sasl_ssl.plain.sasl.jaas.config={Modules}.plain.PlainLoginModule required user_alice=\"a word\";",
        $"listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config={Modules}.scram.ScramLoginModule required;",
        $"listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config={Modules}.scram.ScramLoginModule required;",
        $"listener.name.sasl_ssl.oauthbearer.sasl.jaas.config={Modules}.oauthbearer.OAuthBearerLoginModule required;",
        "listener.name.sasl_ssl.oauthbearer.sasl.server.callback.handler.class="
            + $"{Modules}.oauthbearer.OAuthBearerValidatorCallbackHandler",
        $"sasl.oauthbearer.jwks.endpoint.url={Keys}", "sasl.oauthbearer.expected.audience=kafka", $"sasl.oauthbearer.expected.issuer={TokenProvider.Issuer}",
    ];

    private string Write(string name, params string[] lines) => _kafka.Folder.Write(name, lines);
}

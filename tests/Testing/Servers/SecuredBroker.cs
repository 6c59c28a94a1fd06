using System.Security.Cryptography.X509Certificates;

namespace Platform.Testing;

/// <summary>A node whose clients log in with and without TLS, or show a certificate, as the node does itself.</summary>
public sealed class SecuredBroker : IAsyncLifetime
{
    private readonly TestAuthority _authority = new();
    private readonly TemporaryDirectory _folder = new();
    private readonly TokenProvider _tokens = new();
    private readonly int[] _ports = Ports.Free(3);
    private BrokerProcess _process = null!;

    /// <summary>Where users log in, over TLS.</summary>
    public string BootstrapServers => _process.BootstrapServers;

    /// <summary>Where users log in without TLS.</summary>
    public string Unencrypted => $"127.0.0.1:{_ports[0]}";

    /// <summary>Where clients show a certificate.</summary>
    public string ByCertificate => $"127.0.0.1:{_ports[1]}";

    /// <summary>Where the node serves metrics and events.</summary>
    public Uri Http => new($"http://127.0.0.1:{_ports[2]}");

    /// <summary>How the node was started, as everybody on its machine can see.</summary>
    public string CommandLine => File.ReadAllText($"/proc/{_process.Id}/cmdline");

    /// <summary>The authority that clients have to trust.</summary>
    public string Authority => _folder.PathOf("ca.pem").WithSlashes();

    /// <summary>Lines of the node.</summary>
    public IReadOnlyList<string> Lines => _process.Lines;

    /// <summary>Waits until a line of the node says something.</summary>
    public Task<string> UntilLineAsync(string text) => _process.UntilLineAsync(text);

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        Write("ca.pem", _authority.Certificate.ExportCertificatePem());
        var own = Certificate("node");
        _process = new BrokerProcess($"log.dirs={_folder.PathOf("data")}",
            $"listeners=CLIENT://127.0.0.1:0,OPEN://{Unencrypted},INTERNAL://{ByCertificate},CONTROLLER://127.0.0.1:0",
            "listener.security.protocol.map=CLIENT:SASL_SSL,OPEN:SASL_PLAINTEXT,INTERNAL:SSL,CONTROLLER:SSL", "inter.broker.listener.name=INTERNAL",
            $"ssl.keystore.location={own}", $"ssl.truststore.location={Authority}", "ssl.client.auth=required",
            "ssl.principal.mapping.rules=RULE:^CN=([^,]+),O=Acme$/$1/",
            $"platform.http.listener={Http.Authority}",
            "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
            $"sasl.oauthbearer.jwks.endpoint.url={new Uri(Write("jwks.json", _tokens.Keys)).AbsoluteUri}",
            $"sasl.oauthbearer.expected.issuer={TokenProvider.Issuer}", $"sasl.oauthbearer.expected.audience={TokenProvider.Audience}",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:root;User:node")
        {
            PropertiesFile = Write("server.properties", PasswordsOf("client"), PasswordsOf("open"), "delegation.token.secret.key=a key of the cluster"),
        };
        await _process.StartAsync();
        await PlatformAsync(Login("root", "PLAIN", "a word"), "users", "set", "alice", "--password-file", Write("password", "wonder"));
        await PlatformAsync(Login("root", "PLAIN", "a word"), "acls", "create", "--producer", "--consumer", "--topic", "hers", "--group", "*",
            "--allow-principal", "User:alice");
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        await _process.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>Writes a certificate with its key in one PEM file; returns its path.</summary>
    /// <param name="name">Whom it names.</param>
    /// <param name="by">Who signs it; null for the authority that the node trusts.</param>
    public string Certificate(string name, TestAuthority? by = null)
    {
        var certificate = (by ?? _authority).Issue($"CN={name}, O=Acme", "127.0.0.1");
        return Write($"{name}{by?.Certificate.SerialNumber}.pem",
            certificate.ExportCertificatePem(), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>A token of the provider that the node trusts, or of one that says it is another.</summary>
    public string Token(string user, string issuer = TokenProvider.Issuer) => _tokens.Token(user, issuer);

    /// <summary>Writes a file of settings that both our verbs and librdkafka read; returns its path.</summary>
    public string Login(string user, string mechanism, string password) => Write($"{user} {mechanism} {password}",
        "security.protocol=SASL_SSL", $"ssl.ca.location={Authority}",
        $"sasl.mechanism={mechanism}", $"sasl.username={user}", $"sasl.password={password}");

    /// <summary>Runs a verb; it must end well.</summary>
    public Task<string> PlatformAsync(string login, params string[] verb) =>
        TestCommand.Platform([.. verb, "-b", BootstrapServers, "--command-config", login]).SucceedAsync();

    /// <summary>Writes a file of settings, with the authority that it trusts.</summary>
    public string Settings(string name, params string[] lines) =>
        Write(name, ["security.protocol=SASL_SSL", $"ssl.truststore.location={Authority}", .. lines]);

    private static string PasswordsOf(string listener) => $"listener.name.{listener}.plain.sasl.jaas.config="
        + "org.apache.kafka.common.security.plain.PlainLoginModule required user_root=\"a word\" user_alice=\"wonder\";";

    /// <summary>Writes a file into the folder of the node; returns its path.</summary>
    public string Write(string name, params string[] lines) => _folder.Write(name, lines);
}

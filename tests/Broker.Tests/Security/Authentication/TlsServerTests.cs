using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Platform.Broker.Tests.Network;

namespace Platform.Broker.Tests.Security.Authentication;

/// <summary>Encrypted listeners, and who clients are by their certificates.</summary>
public sealed partial class TlsServerTests : IDisposable
{
    private const byte Handshake = 22;
    private readonly string _directory = Directory.CreateTempSubdirectory("platform-tls-").FullName;
    private readonly TestAuthority _authority = new();

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Who_shows_a_certificate_is_the_user_that_it_names()
    {
        await using var listener = Listen("ssl.client.auth=required");
        using var client = await ConnectAsync(listener.Port, _authority.Issue("CN=alice, OU=Users, O=Acme"));

        await client.AskAsync(new HeartbeatRequest(), 4);

        Assert.Equal(["User:CN=alice,OU=Users,O=Acme"], listener.Served);
    }

    [Theory, InlineData("required"), InlineData("requested")]
    public async Task A_session_from_a_listener_without_client_certificates_is_not_resumed(string clientAuth)
    {
        await using var anonymous = Listen("ssl.client.auth=none");
        await using var mutual = ListenWithSameCertificate($"ssl.client.auth={clientAuth}");
        var certificate = _authority.Issue("CN=alice");
        using var first = await ConnectAsync(anonymous.Port, certificate);
        await first.AskAsync(new HeartbeatRequest(), 4);

        using var second = await ConnectAsync(mutual.Port, certificate);
        await second.AskAsync(new HeartbeatRequest(), 4);

        Assert.Equal(["User:CN=alice"], mutual.Served);
    }

    [Fact]
    public async Task Rules_make_a_short_name_of_the_one_in_a_certificate()
    {
        await using var listener = Listen("ssl.client.auth=required\nssl.principal.mapping.rules=RULE:^CN=(.*?),.*$/$1/U");
        using var client = await ConnectAsync(listener.Port, _authority.Issue("CN=alice, O=Acme"));

        await client.AskAsync(new HeartbeatRequest(), 4);

        Assert.Equal(["User:ALICE"], listener.Served);
    }

    [Theory, Against(Attempt.MissingCertificate)]
    [InlineData("none")]
    [InlineData("requested")]
    public async Task Who_shows_none_is_anonymous_where_none_is_needed(string clientAuth)
    {
        await using var listener = Listen($"ssl.client.auth={clientAuth}");
        using var client = await ConnectAsync(listener.Port);

        await client.AskAsync(new HeartbeatRequest(), 4);

        Assert.Equal(["User:ANONYMOUS"], listener.Served);
    }

    [Theory, Against(Attempt.BadCertificate)]
    [InlineData("none at all", "it presented no certificate")]
    [InlineData("of a stranger", "it is not signed by a CA in the truststore (ssl.truststore.location)")]
    [InlineData("signed by itself", "it is not signed by a CA in the truststore (ssl.truststore.location)")]
    [InlineData("expired", "it has expired")]
    [InlineData("for servers only", "its key usage does not allow this purpose")]
    [InlineData("that fits no rule", "no rule of ssl.principal.mapping.rules matches CN=alice,O=Other")]
    public async Task A_client_whose_certificate_will_not_do_reads_so_in_the_answer_to_ApiVersions(string certificate, string reason)
    {
        await using var listener = Listen("ssl.client.auth=required\nssl.principal.mapping.rules=RULE:^CN=(.*?),O=Acme$/$1/");
        var shown = certificate switch
        {
            "of a stranger" => new TestAuthority("CN=Stranger").Issue("CN=alice, O=Acme"),
            "signed by itself" => new TestAuthority("CN=alice, O=Acme").Certificate,
            "for servers only" => _authority.Issue("CN=alice, O=Acme", isForClients: false),
            "expired" => _authority.Issue("CN=alice, O=Acme", lifetime: TimeSpan.FromMinutes(-1)),
            "that fits no rule" => _authority.Issue("CN=alice, O=Other"),
            _ => null,
        };
        using var client = await ConnectAsync(listener.Port, shown);

        var answer = await client.AskAsync(new ApiVersionsRequest(), 0);

        Assert.Equal(ErrorCode.SaslAuthenticationFailed, answer.ErrorCode);
        Assert.Empty(answer.ApiKeys);
        Assert.True(await client.IsClosedAsync());
        await listener.Log.UntilAsync(reason);
    }

    [Fact, Against(Attempt.ExpiringCertificate)]
    public async Task A_session_ends_with_the_certificate_that_opened_it()
    {
        var clock = new FakeClock(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        await using var listener = Listen("ssl.client.auth=required", clock);
        var certificate = _authority.Issue("CN=alice", lifetime: TimeSpan.FromDays(1));
        using var client = await ConnectAsync(listener.Port, certificate);
        await client.AskAsync(new HeartbeatRequest(), 4);

        clock.Skew = TimeSpan.FromDays(2);
        await client.UntilEndedAsync();

        Assert.Single(listener.Served);
        Assert.Equal(1, listener.Logins.Expired);
    }

    [Theory, Against(Attempt.WrongProtocol)]
    [InlineData(true, "Kafka", "the client does not use TLS, but this listener requires it")]
    [InlineData(true, "HTTP", "the client does not use TLS, but this listener requires it")]
    [InlineData(false, "TLS", "the client uses TLS, but this listener is PLAINTEXT")]
    [InlineData(false, "HTTP", "the client sent HTTP to a Kafka port")]
    public async Task Who_speaks_something_else_is_cut_off_and_the_log_names_the_mistake(bool usesTls, string spoken, string reason)
    {
        await using var listener = usesTls ? Listen("") : new ProtectedListener("", usesTls: false, usesSasl: false);
        using var stream = await WireClient.ConnectAsync(listener.Port);
        using var client = new WireClient(stream);

        if (spoken == "Kafka")
            await client.SendAsync(new ApiVersionsRequest(), 0);
        else
            await stream.WriteAsync(spoken == "TLS" ? Hello(3) : "GET / HTTP/1.1\r\n\r\n"u8.ToArray());

        Assert.True(await client.IsClosedAsync());
        await listener.Log.UntilAsync(reason);
    }

    [Fact]
    public async Task A_client_without_tls_is_turned_away_and_others_are_served()
    {
        await using var listener = Listen("");
        using var plain = new WireClient(await WireClient.ConnectAsync(listener.Port));
        await plain.SendAsync(new ApiVersionsRequest(), 0);

        Assert.True(await plain.IsClosedAsync());

        using var client = await ConnectAsync(listener.Port);
        await client.AskAsync(new HeartbeatRequest(), 4);
        Assert.Single(listener.Served);
    }

    [Fact]
    public async Task A_listener_takes_another_certificate_while_it_runs_and_keeps_the_old_one_if_that_is_no_good()
    {
        await using var listener = Listen("");
        var next = Path.Combine(_directory, "next.pem");
        WriteCertificate(next, _authority.Issue("CN=next"));

        listener.Alter("listener.name.client.ssl.keystore.location", next);
        var taken = await CertificateOfAsync(listener.Port);
        listener.Alter("listener.name.client.ssl.keystore.location", Path.Combine(_directory, "missing.pem"));
        var kept = await CertificateOfAsync(listener.Port);

        Assert.Equal(("CN=next", "CN=next"), (taken, kept));
    }

    [Fact]
    public async Task A_dynamic_keystore_with_an_expired_certificate_is_not_used()
    {
        await using var listener = Listen("");
        var expired = Path.Combine(_directory, "expired.pem");
        WriteCertificate(expired, _authority.Issue("CN=expired", lifetime: TimeSpan.FromMinutes(-1)));

        listener.Alter("listener.name.client.ssl.keystore.location", expired);

        Assert.Equal("CN=server", await CertificateOfAsync(listener.Port));
    }

    [Fact]
    public async Task A_variable_in_a_dynamic_config_is_resolved_by_the_providers_of_the_node()
    {
        await using var listener = Listen("config.providers=directory");
        var next = Path.Combine(_directory, "next.pem");
        WriteCertificate(next, _authority.Issue("CN=next"));
        await File.WriteAllTextAsync(Path.Combine(_directory, "location"), next);

        listener.Alter("listener.name.client.ssl.keystore.location", $"${{directory:{_directory}:location}}");

        Assert.Equal("CN=next", await CertificateOfAsync(listener.Port));
    }

    [Fact, Requires(Need.Unix)]
    public async Task The_certificate_request_names_the_trusted_CAs()
    {
        await using var listener = Listen("ssl.client.auth=requested");
        await using var stream = new SslStream(await WireClient.ConnectAsync(listener.Port));
        var announced = new HashSet<string>();

        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            RemoteCertificateValidationCallback = (_, _, _, _) => true,
            LocalCertificateSelectionCallback = (_, _, _, _, issuers) =>
            {
                announced.UnionWith(issuers);
                return null;
            },
        });

        Assert.Equal([_authority.Certificate.Subject], announced);
    }

    [Fact, Against(Attempt.ReplacedCertificate, Attempt.UnreadableCertificate)]
    public async Task Files_that_are_replaced_count_for_who_connects_later_unless_they_are_broken()
    {
        var (time, own) = (new SweepClock(), Path.Combine(_directory, "own.pem"));
        await using var listener = Listen("", time);
        using var connected = await ConnectAsync(listener.Port);

        WriteCertificate(own, _authority.Issue("CN=next", lifetime: TimeSpan.FromDays(3)));
        time.Pass(10_000);
        var taken = await CertificateOfAsync(listener.Port);
        await File.WriteAllTextAsync(own, "half a certificate");
        time.Pass(10_000);
        var kept = await CertificateOfAsync(listener.Port);

        Assert.Equal(("CN=next", "CN=next"), (taken, kept));
        await listener.Log.UntilAsync("CLIENT keeps its old certificate");
        Assert.InRange(Assert.Single(listener.Logins.SecondsLeft).Value, 1, 3 * 24 * 60 * 60);
        await connected.AskAsync(new HeartbeatRequest(), 4);
    }

    [Fact, Against(Attempt.SilentClient)]
    public async Task Who_does_not_shake_hands_is_given_up()
    {
        await using var listener = Listen("", new HurriedClock());
        using var silent = new WireClient(await WireClient.ConnectAsync(listener.Port));

        Assert.True(await silent.IsClosedAsync());
    }

    [Theory, Against(Attempt.OutdatedTls)]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public async Task Who_knows_nothing_newer_than_TLS_1_1_gets_no_handshake(byte minor, bool isAnswered)
    {
        await using var listener = Listen("");
        await using var stream = await WireClient.ConnectAsync(listener.Port);
        await stream.WriteAsync(Hello(minor));

        var answer = new byte[1];
        var received = await stream.ReadAsync(answer);

        Assert.Equal(isAnswered, received > 0 && answer[0] == Handshake);
    }

    // Windows has no cipher suite policy, and macOS has no TLS 1.3 server.
    [Theory, Requires(Need.Linux)]
    [InlineData("ssl.cipher.suites=")]
    [InlineData("ssl.cipher.suites=TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384")]
    [InlineData("ssl.cipher.suites=TLS_AES_256_GCM_SHA384")]
    [InlineData("ssl.enabled.protocols=TLSv1.2,TLSv1.1,TLSv1")]
    public async Task A_client_with_default_options_connects_whichever_versions_are_left(string config)
    {
        await using var listener = Listen(config);
        using var client = await ConnectAsync(listener.Port);

        await client.AskAsync(new HeartbeatRequest(), 4);

        Assert.Single(listener.Served);
    }

    [Fact]
    public async Task Client_authentication_can_be_required_while_the_node_runs()
    {
        await using var listener = Listen("ssl.client.auth=none");

        listener.Alter("listener.name.client.ssl.client.auth", "required\n");

        using var client = await ConnectAsync(listener.Port);
        await client.SendAsync(new HeartbeatRequest(), 4);
        Assert.True(await client.IsClosedAsync());
        Assert.Empty(listener.Served);
    }

    [Fact, Requires(Need.Linux)]
    public async Task Versions_that_are_not_enabled_are_not_spoken()
    {
        await using var listener = Listen("ssl.enabled.protocols=TLSv1.3");

        await Assert.ThrowsAnyAsync<Exception>(() => ConnectAsync(listener.Port, protocols: SslProtocols.Tls12));
    }

    /// <summary>How a client begins that knows no version after 3.<paramref name="minor"/>, which is TLS 1.0 for 1.</summary>
    private static byte[] Hello(byte minor) =>
    [
        Handshake, 3, 1, 0, 71, 1, 0, 0, 67, 3, minor, .. new byte[32], 0,
        // Ciphers for 1.2 and for what was before, no compression, and the curve and the signature of our certificate.
        0, 4, 0xC0, 0x2B, 0xC0, 0x09, 1, 0, 0, 22, 0, 10, 0, 4, 0, 2, 0, 23, 0, 13, 0, 4, 0, 2, 4, 3, 0, 11, 0, 2, 1, 0,
    ];

    private ProtectedListener Listen(string settings, TimeProvider? clock = null)
    {
        var (own, trusted) = (Path.Combine(_directory, "own.pem"), Path.Combine(_directory, "trusted.pem"));
        var certificate = _authority.Issue("CN=server");
        WriteCertificate(own, certificate);
        File.WriteAllText(trusted, _authority.Certificate.ExportCertificatePem());
        return ListenWithSameCertificate(settings, clock);
    }

    private ProtectedListener ListenWithSameCertificate(string settings, TimeProvider? clock = null)
    {
        var (own, trusted) = (Path.Combine(_directory, "own.pem"), Path.Combine(_directory, "trusted.pem"));
        return new ProtectedListener(
            $"ssl.keystore.location={own.WithSlashes()}\nssl.truststore.location={trusted.WithSlashes()}\n{settings}",
            usesTls: true, usesSasl: false, clock: clock);
    }

    private static void WriteCertificate(string path, X509Certificate2 certificate) =>
        File.WriteAllText(path, $"{certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}\n{certificate.ExportCertificatePem()}");

    private static async Task<string> CertificateOfAsync(int port)
    {
        await using var stream = new SslStream(await WireClient.ConnectAsync(port), false, (_, _, _, _) => true);
        await stream.AuthenticateAsClientAsync("localhost");
        return stream.RemoteCertificate!.Subject;
    }

    private static async Task<WireClient> ConnectAsync(
        int port, X509Certificate2? certificate = null, SslProtocols protocols = SslProtocols.None)
    {
        var stream = new SslStream(await WireClient.ConnectAsync(port));
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            EnabledSslProtocols = protocols,
            ClientCertificateContext = certificate is null ? null
                : SslStreamCertificateContext.Create(TestAuthority.ForTls(certificate), null, offline: true),
            RemoteCertificateValidationCallback = (_, _, _, _) => true,
        });
        return new WireClient(stream);
    }

    /// <summary>Whoever waits for something to be over waits a hundredth of the time.</summary>
    private sealed class HurriedClock : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime > TimeSpan.Zero ? dueTime / 100 : dueTime, period);
    }
}

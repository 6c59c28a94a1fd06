using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Platform.Client.Network;
using Platform.Client.Security;

namespace Platform.Client.Tests.Security;

/// <summary>Clients and brokers that show each other certificates.</summary>
public sealed class TlsTests
{
    private static readonly TestAuthority Authority = new();
    private static readonly X509Certificate2 Broker = Authority.Issue("CN=broker", "127.0.0.1");

    [Fact]
    public async Task Requests_and_answers_go_over_TLS()
    {
        await using var cluster = Cluster(Broker);
        using var connection = await ConnectAsync(cluster, Trusting(Authority.Certificate));

        var answer = await connection.SendAsync(new MetadataRequest());

        Assert.Equal("fake", answer.ClusterId);
    }

    [Fact]
    public async Task A_broker_sees_the_client_s_certificate()
    {
        var alice = Authority.Issue("CN=alice");
        var seen = "";
        await using var cluster = Cluster(Broker, certificate => seen = DistinguishedName.OfSubject(certificate));

        using var connection = await ConnectAsync(cluster, Trusting(Authority.Certificate),
            new("ssl.keystore.certificate.chain", alice.ExportCertificatePem()),
            new("ssl.keystore.key", alice.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()));

        Assert.Equal("CN=alice", seen);
    }

    [Fact]
    public async Task A_trust_store_may_name_the_broker_itself()
    {
        await using var cluster = Cluster(Broker);

        using var connection = await ConnectAsync(cluster, Trusting(Broker));

        Assert.True(connection.IsOpen);
    }

    [Fact]
    public async Task A_broker_that_nobody_vouches_for_is_refused() =>
        await IsRefused(Broker, Trusting(new TestAuthority("CN=Somebody else").Certificate),
            "it is not signed by a CA in the truststore (ssl.truststore.location)");

    [Fact]
    public async Task A_broker_that_only_claims_a_trusted_authority_is_refused() =>
        await IsRefused(new TestAuthority().Issue("CN=broker", "127.0.0.1"), Trusting(Authority.Certificate), "CN=broker");

    [Fact]
    public async Task Without_a_trust_store_the_system_decides() =>
        await IsRefused(Broker, new("client.id", "x"), "not signed by a CA in the truststore");

    [Fact]
    public async Task An_expired_certificate_is_refused() =>
        await IsRefused(Authority.Issue("CN=broker", "127.0.0.1", TimeSpan.FromMinutes(-1)), Trusting(Authority.Certificate), "has expired");

    [Fact, Against(Attempt.ServerOfAnotherName)]
    public async Task A_certificate_for_another_host_is_refused_unless_the_check_is_off()
    {
        var other = Authority.Issue("CN=broker", "kafka.example");
        await IsRefused(other, Trusting(Authority.Certificate), "its certificate (CN=broker) is not valid for 127.0.0.1");

        await using var cluster = Cluster(other);
        foreach (var off in new[] { "", "none" })
            using (var connection = await ConnectAsync(cluster, Trusting(Authority.Certificate), new("ssl.endpoint.identification.algorithm", off)))
                Assert.True(connection.IsOpen);
    }

    [Fact]
    public async Task TLS_on_one_side_only_is_named()
    {
        await using var plain = new FakeCluster();
        await using var secured = Cluster(Broker);

        var onPlain = await Assert.ThrowsAsync<KafkaException>(() => ConnectAsync(plain, Trusting(Authority.Certificate)));
        var onSecured = await Assert.ThrowsAsync<KafkaException>(() =>
            BrokerConnection.ConnectAsync(BrokerEndpoint.Parse(secured.BootstrapServers), new ClientOptions()));

        Assert.Contains("check that this port uses TLS", onPlain.Message);
        Assert.Contains("security.protocol", onSecured.Message);
    }

    private static async Task IsRefused(X509Certificate2 broker, KeyValuePair<string, string> setting, string reason)
    {
        await using var cluster = Cluster(broker);

        var refusal = await Assert.ThrowsAsync<KafkaException>(() => ConnectAsync(cluster, setting));

        Assert.Contains(reason, refusal.Message);
        Assert.False(refusal.IsRetriable);
    }

    private static FakeCluster Cluster(X509Certificate2 broker, Action<X509Certificate2>? onClient = null) => new()
    {
        Tls = new()
        {
            ServerCertificateContext =
                SslStreamCertificateContext.Create(TestAuthority.ForTls(broker), null, offline: true),
            ClientCertificateRequired = onClient is not null,
            RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            {
                onClient?.Invoke((X509Certificate2)certificate!);
                return true;
            },
        },
    };

    private static KeyValuePair<string, string> Trusting(X509Certificate2 certificate) =>
        new("ssl.truststore.certificates", certificate.ExportCertificatePem());

    private static Task<BrokerConnection> ConnectAsync(FakeCluster cluster, params KeyValuePair<string, string>[] settings) =>
        BrokerConnection.ConnectAsync(BrokerEndpoint.Parse(cluster.BootstrapServers),
            new ClientOptions { Security = ClientSecurity.FromSettings([new("security.protocol", "SSL"), .. settings]) });
}

using Platform.Client.Admin;
using Platform.Client.Network;
using Platform.Client.Producing;
using Platform.Cluster.Metadata;
using Platform.Cluster.Security;
using Platform.Cluster.Security.Sasl;

namespace Platform.Client.Tests.Security;

/// <summary>Clients of a cluster that asks who they are.</summary>
public sealed class LoginTests
{
    private static readonly Dictionary<string, UserScramCredentialRecord> Users = new[] { "alice", "a,b=c" }.ToDictionary(
        user => user, user => ScramArgument.Parse($"SCRAM-SHA-512=[name=alice,password=pass ü]", count => new byte[count]));

    [Theory]
    [InlineData("PLAIN", "alice")]
    [InlineData("SCRAM-SHA-512", "alice")]
    [InlineData("SCRAM-SHA-512", "a,b=c")]
    public async Task Every_connection_logs_in_before_it_is_used(string mechanism, string user)
    {
        var login = Login(mechanism);
        await using var cluster = Cluster(login);

        using var connection = await ConnectAsync(cluster, Security(mechanism, user, "pass ü"));
        await connection.SendAsync(new MetadataRequest());

        Assert.Equal([user], login.Principals);
    }

    [Theory]
    [InlineData("PLAIN", "alice", "guess")]
    [InlineData("SCRAM-SHA-512", "alice", "guess")]
    [InlineData("SCRAM-SHA-512", "nobody", "pass ü")]
    public async Task A_refused_login_is_not_tried_again_and_says_what_the_broker_said(string mechanism, string user, string password)
    {
        await using var cluster = Cluster(Login(mechanism));
        await using var admin = new AdminClient(Options(cluster, Security(mechanism, user, password)));
        await using var producer = new KafkaProducer(new ProducerOptions
        {
            BootstrapServers = cluster.BootstrapServers,
            Security = Security(mechanism, user, password),
        });

        foreach (var attempt in new Func<Task>[] { () => admin.ListTopicsAsync(), () => producer.SendAsync(new("topic", [1])).AsTask() })
        {
            var refusal = await Assert.ThrowsAsync<KafkaException>(attempt);
            Assert.Equal(ErrorCode.SaslAuthenticationFailed, refusal.Code);
            Assert.Contains($"rejected authentication with {mechanism} as {user}: {SaslStep.WrongCredentials}", refusal.Message);
            Assert.DoesNotContain(password, refusal.ToString());
        }
        Assert.Equal(2, cluster.Received<SaslHandshakeRequest>().Count());
    }

    [Fact]
    public async Task A_mechanism_that_the_broker_lacks_is_told_with_those_that_it_has()
    {
        await using var cluster = Cluster(Login("SCRAM-SHA-512"));

        var refusal = await Assert.ThrowsAsync<KafkaException>(() => ConnectAsync(cluster, Security("PLAIN", "alice", "pass ü")));

        Assert.Contains("enables only SCRAM-SHA-512", refusal.Message);
    }

    [Fact]
    public async Task A_session_is_renewed_before_it_ends_while_requests_wait_in_order()
    {
        var time = new FakeClock();
        var login = Login("SCRAM-SHA-512");
        login.SessionLifetimeMs = 60_000;
        await using var cluster = Cluster(login);
        using var connection = await ConnectAsync(cluster, Security("SCRAM-SHA-512", "alice", "pass ü"), time);

        time.Advance(TimeSpan.FromSeconds(50));
        Assert.Single(login.Principals);
        time.Advance(TimeSpan.FromSeconds(7));
        await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => connection.SendAsync(new MetadataRequest()).AsTask()));

        Assert.Equal(2, login.Principals.Count);
    }

    [Fact]
    public async Task A_session_can_last_longer_than_a_timer()
    {
        var login = Login("SCRAM-SHA-512");
        login.SessionLifetimeMs = (long)TimeSpan.FromDays(3650).TotalMilliseconds;
        await using var cluster = Cluster(login);

        using var connection = await ConnectAsync(cluster, Security("SCRAM-SHA-512", "alice", "pass ü"), TimeProvider.System);

        Assert.NotEmpty((await connection.SendAsync(new MetadataRequest())).Brokers);
    }

    private static Func<ISaslServer> Server(string mechanism) => () => mechanism == "PLAIN"
        ? new PlainServer(user => user == "alice" ? "pass ü" : null)
        : new ScramServer(ScramMechanism.Sha512, user => Users.TryGetValue(user, out var known)
            ? new(known.Salt, known.StoredKey, known.ServerKey, known.Iterations) : null, "nonce", new byte[32]);

    private static FakeLogin Login(string mechanism) => new(mechanism, Server(mechanism));

    private static FakeCluster Cluster(FakeLogin login)
    {
        var cluster = new FakeCluster().WithTopic("topic");
        cluster.Interfere(login.React);
        return cluster;
    }

    private static ClientSecurity Security(string mechanism, string user, string password) => ClientSecurity.FromSettings(
    [
        new("security.protocol", "SASL_PLAINTEXT"), new("sasl.mechanism", mechanism), new("sasl.username", user), new("sasl.password", password),
    ]);

    private static ClientOptions Options(FakeCluster cluster, ClientSecurity security) =>
        new() { BootstrapServers = cluster.BootstrapServers, Security = security };

    private static Task<BrokerConnection> ConnectAsync(FakeCluster cluster, ClientSecurity security, TimeProvider? time = null) =>
        BrokerConnection.ConnectAsync(BrokerEndpoint.Parse(cluster.BootstrapServers),
            Options(cluster, security) with { TimeProvider = time ?? TimeProvider.System });
}

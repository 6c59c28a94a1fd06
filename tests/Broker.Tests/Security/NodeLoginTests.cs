using Microsoft.Extensions.Logging;

namespace Platform.Broker.Tests.Security;

/// <summary>A controller and a broker that know each other by a password, as they do their clients.</summary>
public sealed class NodeLoginTests : IAsyncLifetime
{
    private const string Modules = "org.apache.kafka.common.security";
    private const string OfControllers = "listener.name.controller.plain.sasl.jaas.config";
    private TestCluster _cluster = null!;

    public async Task InitializeAsync() => _cluster = await TestCluster.StartAsync(["controller", "broker"], new()
    {
        ["listener.security.protocol.map"] = "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
        ["sasl.enabled.mechanisms"] = "PLAIN,SCRAM-SHA-256",
        ["listener.name.controller.sasl.enabled.mechanisms"] = "PLAIN",
        ["sasl.mechanism.inter.broker.protocol"] = "PLAIN",
        ["sasl.mechanism.controller.protocol"] = "PLAIN",
        ["listener.name.plaintext.plain.sasl.jaas.config"] = Passwords("secret"),
        [OfControllers] = Passwords("secret"),
        ["delegation.token.secret.key"] = "of this test",
    });

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact, Against(Attempt.TokenByAToken)]
    public async Task Who_got_in_by_a_token_gets_no_other_from_a_broker_that_hands_the_question_on()
    {
        await using var alice = Admin("PLAIN", $"{Modules}.plain.PlainLoginModule required username=alice password=wonder;");
        var token = await alice.CreateDelegationTokenAsync();
        await using var bearer = Admin("SCRAM-SHA-256", $"{Modules}.scram.ScramLoginModule required username=\"{token.Id}\" "
            + $"password=\"{Convert.ToBase64String(token.Hmac.Span)}\" tokenauth=\"true\";");

        foreach (var attempt in (Func<Task>[])[() => bearer.CreateDelegationTokenAsync(), () => bearer.RenewDelegationTokenAsync(token.Hmac)])
            Assert.Equal(ErrorCode.DelegationTokenRequestNotAllowed, (await Assert.ThrowsAsync<KafkaException>(attempt)).Code);

        await alice.RenewDelegationTokenAsync(token.Hmac);
    }

    [Fact]
    public async Task The_audit_log_names_the_user_behind_forwarded_requests_and_a_token_only_by_its_id()
    {
        await using var alice =
            Admin("PLAIN", $"{Modules}.plain.PlainLoginModule required username=alice password=wonder;");
        var token = await alice.CreateDelegationTokenAsync();
        await alice.RenewDelegationTokenAsync(token.Hmac);
        await alice.ExpireDelegationTokenAsync(token.Hmac);

        var log = await alice.Cluster.SendAsync(
            new DescribeAuditLogRequest(), Client.Network.Destination.Node(2), default, default);

        Assert.Equal(
        [
            $"User:alice: create a delegation token: renewers []; token id {token.Id}",
            $"User:alice: renew the delegation token: token id {token.Id}, period -1 ms",
            $"User:alice: expire the delegation token: token id {token.Id}, period -1 ms",
        ], log.Entries.Select(entry => $"{entry.Principal}: {entry.Operation}: {entry.Details}"));
    }

    [Fact, Against(Attempt.NodeWithAWrongPassword)]
    public async Task A_new_node_with_a_wrong_password_says_so_once_however_often_it_tries()
    {
        var log = await TakeAwayPasswordAsync();
        _cluster.Wipe(2);
        using var enough = new CancellationTokenSource();
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(60));

        var starting = _cluster.StartAsync(2, enough.Token);
        await log.UntilAsync("rejected authentication with PLAIN as node: Authentication failed: wrong user or password");
        await Eventually.TrueAsync(() =>
            log.Lines.Count(static line => line.Contains("got no response", StringComparison.Ordinal)) >= 5);
        await enough.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => starting);
        Assert.Single(log.Lines, static line => line.StartsWith("Quorum: 127.0.0.1", StringComparison.Ordinal));
    }

    [Fact, Against(Attempt.NodeWithAWrongPassword)]
    public async Task A_node_that_was_in_the_cluster_before_ends_with_the_reason()
    {
        await TakeAwayPasswordAsync();

        var refusal = await Assert.ThrowsAsync<KafkaException>(() => _cluster.StartAsync(2));

        Assert.Contains("rejected authentication with PLAIN as node: Authentication failed: wrong user or password", refusal.Message, StringComparison.Ordinal);
    }

    private async Task<LogLines> TakeAwayPasswordAsync()
    {
        var log = new LogLines();
        _cluster.Logging = new LoggerFactory([log]);
        await _cluster.StopAsync(2);
        _cluster.Set(2, OfControllers, Passwords("a guess"));
        return log;
    }

    private static string Passwords(string own) =>
        $"{Modules}.plain.PlainLoginModule required username=node password=\"{own}\" user_node=secret user_alice=wonder;";

    private AdminClient Admin(string mechanism, string jaas) => new(new ClientOptions
    {
        BootstrapServers = _cluster.BootstrapServers,
        Security = ClientSecurity.FromSettings(
            [new("security.protocol", "SASL_PLAINTEXT"), new("sasl.mechanism", mechanism), new("sasl.jaas.config", jaas)]),
    });
}

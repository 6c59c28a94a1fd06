namespace Platform.Compatibility;

/// <summary>Client verbs against Apache Kafka that encrypts and asks who is there: what it takes is right.</summary>
public sealed class SecuredKafkaTests(SecuredKafka kafka) : IClassFixture<SecuredKafka>
{
    [Fact, Requires(Need.ApacheKafka)]
    public async Task Users_log_in_by_every_mechanism_with_a_password()
    {
        foreach (var (mechanism, module) in new[] { ("PLAIN", "plain.Plain"), ("SCRAM-SHA-256", "scram.Scram"), ("SCRAM-SHA-512", "scram.Scram") })
        {
            var properties = Login(mechanism, module, "a word");

            Assert.Equal(new CommandResult(0, $"created topic {mechanism}\n", ""), await RunAsync(kafka.SaslSsl, properties, "topics", "create", mechanism));
            Assert.Contains(mechanism, (await RunAsync(kafka.SaslSsl, properties, "topics", "list")).Output);
        }
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task A_token_of_its_provider_opens_a_session_and_another_does_not()
    {
        var good = Token(kafka.Token("app"));
        var bad = Token(kafka.Token("intruder", issuer: "https://elsewhere.example"));

        Assert.Equal(0, (await RunAsync(kafka.SaslSsl, good, "topics", "list")).ExitCode);
        Assert.Contains("invalid_token", (await RunAsync(kafka.SaslSsl, bad, "topics", "list")).Errors);
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task A_wrong_password_is_refused_at_once_in_the_words_of_Kafka()
    {
        var (exitCode, _, errors) = await RunAsync(kafka.SaslSsl, Login("SCRAM-SHA-512", "scram.Scram", "a guess"), "topics", "list");

        Assert.Equal(1, exitCode);
        Assert.StartsWith($"error: {kafka.SaslSsl} rejected authentication with SCRAM-SHA-512 as alice: Authentication failed during authentication", errors);
        Assert.DoesNotContain("guess", errors);
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task Records_come_through_while_sessions_of_two_seconds_are_renewed()
    {
        var properties = Login("SCRAM-SHA-512", "scram.Scram", "a word");
        await RunAsync(kafka.SaslSsl, properties, "topics", "create", "sessions");

        var (exitCode, _, errors) = await RunAsync(kafka.SaslSsl, properties, "perf", "produce", "sessions", "-n", "60000", "--throughput", "10000");

        Assert.True(exitCode == 0, errors);
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task A_certificate_opens_a_listener_that_wants_one()
    {
        var alice = kafka.ClientProperties("alice.properties", "security.protocol=SSL", $"ssl.keystore.location={kafka.Certificate("alice")}");
        var nobody = kafka.ClientProperties("nobody.properties", "security.protocol=SSL");

        Assert.Equal(0, (await RunAsync(kafka.Ssl, alice, "topics", "list")).ExitCode);
        Assert.Contains("rejected this client's certificate, or requires one", (await RunAsync(kafka.Ssl, nobody, "topics", "list")).Errors);
    }

    private string Token(string address) => kafka.ClientProperties($"{Path.GetFileName(address)}.properties",
        "security.protocol=SASL_SSL", "sasl.mechanism=OAUTHBEARER", $"sasl.oauthbearer.token.endpoint.url={address}");

    private string Login(string mechanism, string module, string password) => kafka.ClientProperties($"{mechanism} {password}.properties",
        "security.protocol=SASL_SSL", $"sasl.mechanism={mechanism}",
        $"sasl.jaas.config=org.apache.kafka.common.security.{module}LoginModule required username=\"alice\" password=\"{password}\";");

    private static Task<CommandResult> RunAsync(string servers, string properties, params string[] verb) =>
        ClientScript.PlatformAsync([.. verb, "--bootstrap-server", servers, "--command-config", properties]);
}

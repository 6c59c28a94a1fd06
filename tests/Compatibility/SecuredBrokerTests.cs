namespace Platform.Compatibility;

/// <summary>Clients that log in at Platform.</summary>
public sealed class SecuredBrokerTests(SecuredBroker broker) : IClassFixture<SecuredBroker>
{
    [Theory, Requires(Need.Kcat)]
    [InlineData("SCRAM-SHA-256")]
    [InlineData("SCRAM-SHA-512")]
    public async Task Librdkafka_produces_and_consumes_as_a_user_who_may(string mechanism)
    {
        var login = broker.Login("alice", mechanism, "wonder");
        await ClientScript.KcatAsync($"{mechanism}\n", "-F", login, "-b", broker.BootstrapServers, "-P", "-t", "hers");

        var read = await ClientScript.KcatAsync(null, "-F", login, "-b", broker.BootstrapServers, "-C", "-t", "hers", "-e", "-q");

        Assert.Contains(mechanism, read, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_user_sees_only_what_rules_allow()
    {
        await broker.PlatformAsync(broker.Login("root", "PLAIN", "a word"), "topics", "create", "others");

        var topics = await broker.PlatformAsync(broker.Login("alice", "SCRAM-SHA-512", "wonder"), "topics", "list");

        Assert.DoesNotContain("others", topics, StringComparison.Ordinal);
    }

    [Fact, Against(Attempt.SearchForPasswords)]
    public async Task A_wrong_password_is_told_to_the_client_and_to_nobody_else()
    {
        var (exitCode, _, errors) = await ClientScript.PlatformAsync("topics", "list", "-b", broker.BootstrapServers,
            "--command-config", broker.Login("alice", "PLAIN", "a-guess"));

        Assert.Equal(1, exitCode);
        Assert.Contains("wrong user or password", errors, StringComparison.Ordinal);
        Assert.DoesNotContain("a-guess", errors, StringComparison.Ordinal);
        Assert.DoesNotContain(broker.Lines, line => line.Contains("a-guess", StringComparison.Ordinal));
    }

    [Fact, Against(Attempt.NameWithLineEnds)]
    [Trait("Suite", "Slow")]
    public async Task Names_with_line_ends_make_no_lines_in_the_log()
    {
        const string Name = "eve\r\nfail: forged \u001b[2J";
        var root = broker.Login("root", "PLAIN", "a word");
        await broker.PlatformAsync(root, "users", "set", Name, "--password-file", broker.Write("eve", "drops"));
        var eve = broker.Settings("eve.properties",
            "sasl.mechanism=SCRAM-SHA-512", @"sasl.username=eve\r\nfail: forged \u001b[2J", "sasl.password=drops");

        await RefusalAsync(eve, "topics", "describe", Name);

        var line = await broker.UntilLineAsync("is denied Describe on Topic eve");
        Assert.Contains(@"User:eve fail: forged \x1b[2J from", line, StringComparison.Ordinal);
        Assert.DoesNotContain(broker.Lines, static line => line.StartsWith("fail: ", StringComparison.Ordinal) || line.Contains('\u001b'));
    }

    [Fact, Against(Attempt.CommandsWithALogin)]
    public async Task Lines_of_standard_input_are_written_by_who_may()
    {
        string[] produce = [Artifacts.Binary, "produce", "hers", "-b", broker.BootstrapServers, "--command-config"];

        var output = await ClientScript.RunAsync(Tools.Dotnet, [.. produce, broker.Login("alice", "SCRAM-SHA-512", "wonder")], "one\ntwo\n");

        Assert.Equal("sent 2 records to hers\n", output);
    }

    [Fact, Against(Attempt.DeletedUser)]
    public async Task Who_is_deleted_does_not_get_in_again()
    {
        var (root, bob) = (broker.Login("root", "PLAIN", "a word"), broker.Login("bob", "SCRAM-SHA-256", "builds"));
        await broker.PlatformAsync(root, "users", "set", "bob", "--password-file", broker.Write("bob", "builds"));
        await broker.PlatformAsync(bob, "topics", "list");

        await broker.PlatformAsync(root, "users", "delete", "bob");

        Assert.Contains("wrong user or password", await RefusalAsync(bob, "topics", "list"), StringComparison.Ordinal);
    }

    [Fact, Against(Attempt.SearchForPasswords), Requires(Need.Linux)]
    public async Task Nothing_that_the_node_shows_of_itself_tells_passwords()
    {
        using var http = new HttpClient { BaseAddress = broker.Http };
        var (metrics, events) = (await http.GetStringAsync("/metrics"), await http.GetStringAsync("/events"));
        var told = await broker.PlatformAsync(broker.Login("root", "PLAIN", "a word"), "configs", "describe", "--broker", "1", "--all");

        Assert.Contains("sasl.jaas.config", told, StringComparison.Ordinal);
        Assert.Contains("authentication", metrics, StringComparison.Ordinal);
        Assert.Contains("broker 1", events, StringComparison.Ordinal);
        Assert.All([.. broker.Lines, told, metrics, events, broker.CommandLine],
            text => Assert.DoesNotMatch("wonder|a word|a key of the cluster|PRIVATE KEY", text));
    }

    [Theory, Against(Attempt.ForeignLoginModule, Attempt.SettingThatReadsAFile)]
    [InlineData("com.sun.security.auth.module.JndiLoginModule required user.provider.url=\"ldap://localhost\";")]
    [InlineData("${file:/etc/hostname:x}")]
    public async Task Logins_that_would_run_or_read_something_cannot_be_put_into_the_cluster(string value)
    {
        var refusal = await RefusalAsync(broker.Login("root", "PLAIN", "a word"),
            "configs", "alter", "--broker", "1", "--set", $"listener.name.open.plain.sasl.jaas.config={value}");

        Assert.Contains("is a secret and cannot be stored in the cluster", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("listener.name.open.oauthbearer.sasl.oauthbearer.expected.audience=partners", "Cannot update these configs dynamically")]
    [InlineData("listener.name.open.connections.max.reauth.ms=1000", "Cannot update these configs dynamically")]
    [InlineData("principal.builder.class=com.example.Custom", "cannot load Java plugins")]
    public async Task A_dynamic_security_config_that_would_be_ignored_is_rejected(string config, string reason)
    {
        var error = await RefusalAsync(broker.Login("root", "PLAIN", "a word"), "configs", "alter", "--broker", "1", "--set", config);

        Assert.Contains(reason, error, StringComparison.Ordinal);
    }

    [Fact, Against(Attempt.TokenByAToken)]
    [Trait("Suite", "Slow")]
    public async Task A_token_acts_for_its_owner_until_it_is_deleted()
    {
        var alice = broker.Login("alice", "SCRAM-SHA-512", "wonder");
        var made = await broker.PlatformAsync(alice, "tokens", "create", "--hours", "1");
        var token = broker.Settings("token", made.Split('\n'));
        var id = made.Split("username=\"")[1].Split('"')[0];

        Assert.Contains("hers", await broker.PlatformAsync(token, "topics", "list"), StringComparison.Ordinal);
        Assert.Contains("Token requests are not allowed", await RefusalAsync(token, "tokens", "create"), StringComparison.Ordinal);
        await broker.PlatformAsync(alice, "tokens", "delete", id);
        Assert.Contains("wrong user or password", await RefusalAsync(token, "topics", "list"), StringComparison.Ordinal);
    }

    [Fact, Requires(Need.ApacheKafka)]
    [Trait("Suite", "Slow")]
    public async Task Apache_Kafkas_own_tool_makes_renews_and_ends_tokens()
    {
        var login = broker.Settings("java", "sasl.mechanism=SCRAM-SHA-512", "ssl.truststore.type=PEM",
            "sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"alice\" password=\"wonder\";");
        var made = await TokensAsync("--create", "--max-life-time-period", "-1", "--renewer-principal", "User:bob");
        var hmac = made[^1].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)[1];

        Assert.Contains(await TokensAsync("--describe"), line => line.Contains(hmac, StringComparison.Ordinal));
        Assert.Contains(await TokensAsync("--renew", "--renew-time-period", "-1", "--hmac", hmac),
            line => line.Contains("Completed renew", StringComparison.Ordinal));
        await TokensAsync("--expire", "--expiry-time-period", "-1", "--hmac", hmac);
        Assert.DoesNotContain(await TokensAsync("--describe"), line => line.Contains(hmac, StringComparison.Ordinal));

        Task<string[]> TokensAsync(params string[] arguments) => JavaTool.RunAsync(
            "DelegationTokenCommand", null, ["--bootstrap-server", broker.BootstrapServers, "--command-config", login, .. arguments]);
    }

    private async Task<string> RefusalAsync(string login, params string[] verb)
    {
        var (exitCode, _, errors) = await ClientScript.PlatformAsync([.. verb, "-b", broker.BootstrapServers, "--command-config", login]);
        Assert.NotEqual(0, exitCode);
        return errors;
    }
}

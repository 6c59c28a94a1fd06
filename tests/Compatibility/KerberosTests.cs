namespace Platform.Compatibility;

/// <summary>Two nodes that know each other and their clients by Kerberos alone.</summary>
public sealed class KerberosCluster : IAsyncLifetime
{
    private const string Module = "com.sun.security.auth.module.Krb5LoginModule required";
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("kerberos-cluster-");
    private readonly int[] _ports = Ports.Free(4);
    private readonly BrokerProcess[] _nodes = new BrokerProcess[2];

    /// <summary>The realm of the cluster.</summary>
    public KerberosRealm Here { get; } = new("HERE.TEST");

    /// <summary>One that nobody trusts.</summary>
    public KerberosRealm Elsewhere { get; } = new("ELSEWHERE.TEST");

    /// <summary>Where clients log in.</summary>
    public string BootstrapServers => _nodes[0].BootstrapServers;

    /// <summary>Lines of both nodes.</summary>
    public IEnumerable<string> Lines => _nodes.SelectMany(node => node.Lines);

    /// <summary>Settings of a client that has a ticket of kinit, or a keytab.</summary>
    public static string[] Login(string options, string service = "kafka") =>
    [
        "security.protocol=SASL_PLAINTEXT", "sasl.mechanism=GSSAPI", $"sasl.kerberos.service.name={service}", $"sasl.jaas.config={Module} {options};",
    ];

    /// <summary>A login with the keytab of a principal.</summary>
    public static string[] KeytabLogin(KerberosRealm realm, string principal) =>
        Login($"useKeyTab=true storeKey=true keyTab=\"{realm.Keytab(principal)}\" principal=\"{principal}\"");

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        await Task.WhenAll(Here.StartAsync("alice", "bob", "kafka/127.0.0.1", "kafka/localhost", "other/127.0.0.1"),
            Elsewhere.StartAsync("alice", "kafka/127.0.0.1"));
        await Task.WhenAll(StartAsync(0), StartAsync(1));
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        foreach (var node in _nodes.Where(node => node is not null))
            await node.DisposeAsync();
        await Here.DisposeAsync();
        await Elsewhere.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    /// <summary>Settings of a node whose listeners take Kerberos tickets.</summary>
    public static string[] Node(string keytab)
    {
        var jaas = $"{Module} useKeyTab=true storeKey=true keyTab=\"{keytab}\" principal=\"kafka/127.0.0.1@HERE.TEST\";";
        return
        [
            "listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT", "inter.broker.listener.name=CLIENT",
            $"listener.name.client.gssapi.sasl.jaas.config={jaas}", $"listener.name.controller.gssapi.sasl.jaas.config={jaas}",
            "sasl.kerberos.service.name=kafka", "sasl.kerberos.principal.to.local.rules=RULE:[1:$1](bob)s/bob/robert/,DEFAULT",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:kafka;User:alice",
        ];
    }

    private Task StartAsync(int index)
    {
        var node = _nodes[index] = new BrokerProcess([$"node.id={index + 1}", $"log.dirs={Path.Combine(_folder.FullName, $"data{index}")}",
            $"listeners=CLIENT://127.0.0.1:{_ports[index]},CONTROLLER://127.0.0.1:{_ports[2 + index]}",
            $"controller.quorum.voters=1@127.0.0.1:{_ports[2]},2@127.0.0.1:{_ports[3]}", .. Node(Here.Keytab("kafka"))]);
        foreach (var (name, value) in Here.Environment)
            node.Environment[name] = value;
        return node.StartAsync();
    }
}

/// <summary>Logins by Kerberos with clients of every kind, and what those read who have the wrong ticket.</summary>
[Trait("Suite", "Slow"), Requires(Need.Kerberos)]
public sealed class KerberosTests(KerberosCluster cluster) : IClassFixture<KerberosCluster>
{
    private const string Refusal = "see the broker's log for the reason";
    private static readonly string[] Kcat =
        ["-X", "security.protocol=SASL_PLAINTEXT", "-X", "sasl.mechanism=GSSAPI", "-X", "sasl.kerberos.kinit.cmd=true", "-b"];

    [Fact]
    public async Task Platforms_own_commands_take_tickets_of_kinit_and_keytabs_and_nodes_copy_each_others_records()
    {
        var (created, _) = await PlatformAsync(await cluster.Here.KinitAsync("alice"), KerberosCluster.Login("useTicketCache=true"),
            "topics", "create", "ours", "--replication-factor", "2", "--config", "min.insync.replicas=2");
        var (written, errors) = await PlatformAsync(null, KerberosCluster.KeytabLogin(cluster.Here, "alice"),
            "perf", "produce", "ours", "-n", "100");

        Assert.Equal((0, 0, errors), (created, written, errors));
    }

    [Fact, Requires(Need.Kcat)]
    public async Task Kcat_writes_and_reads()
    {
        var tickets = await cluster.Here.KinitAsync("alice");
        await CreateAsync("kcat");

        var written = await cluster.Here.RunAsync(tickets, "framed\n", "kcat", [.. Kcat, cluster.BootstrapServers, "-P", "-t", "kcat"]);
        var read = await cluster.Here.RunAsync(tickets, null, "kcat", [.. Kcat, cluster.BootstrapServers, "-C", "-t", "kcat", "-c", "1", "-q"]);

        Assert.Equal(((0, ""), (0, "framed\n")), (written, read));
    }

    [Fact, Requires(Need.Python)]
    public async Task Kafka_python_writes_and_reads_after_bare_tokens()
    {
        await CreateAsync("python");

        var (exitCode, output) = await cluster.Here.RunAsync(await cluster.Here.KinitAsync("alice"), null,
            Tools.Python, ClientScript.PathOf("python", "kerberos.py"), cluster.BootstrapServers, "python");

        Assert.True(exitCode == 0 && output.StartsWith("\"bare\"", StringComparison.Ordinal), output);
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task Apache_Kafkas_own_tools_list_topics()
    {
        await CreateAsync("java");
        var login = cluster.Here.Write("java.properties", KerberosCluster.KeytabLogin(cluster.Here, "alice"));

        var (exitCode, output) = await cluster.Here.RunAsync(null, null, "java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", JavaTool.ClassPath!,
            "org.apache.kafka.tools.TopicCommand", "--bootstrap-server", cluster.BootstrapServers, "--command-config", login, "--list");

        Assert.True(exitCode == 0 && output.Split('\n').Contains("java"), output);
    }

    [Fact]
    public async Task Rules_make_another_user_of_a_principal()
    {
        await CreateAsync("roberts");
        await PlatformAsync(null, KerberosCluster.KeytabLogin(cluster.Here, "alice"),
            "acls", "create", "--topic", "roberts", "--operation", "Describe", "--allow-principal", "User:robert");

        var (_, output) = await PlatformAsync(null, KerberosCluster.KeytabLogin(cluster.Here, "bob"), "topics", "list");

        Assert.Contains("roberts", output, StringComparison.Ordinal);
        Assert.DoesNotContain("ours", output, StringComparison.Ordinal);
    }

    [Fact, Against(Attempt.UselessTicket)]
    public async Task A_ticket_of_another_realm_is_refused_and_named_in_the_log()
    {
        var (exitCode, output) = await cluster.Elsewhere.RunAsync(null, null, "dotnet",
            Verb(cluster.Elsewhere, KerberosCluster.KeytabLogin(cluster.Elsewhere, "alice"), "topics", "list"));

        Assert.Equal(1, exitCode);
        Assert.Contains(Refusal, output, StringComparison.Ordinal);
        Assert.Contains(cluster.Lines, line => line.Contains("kafka/127.0.0.1@ELSEWHERE.TEST not found in keytab", StringComparison.Ordinal));
    }

    [Fact, Against(Attempt.UselessTicket)]
    public async Task A_clock_that_is_off_is_named_in_the_log()
    {
        var tickets = await cluster.Here.KinitWithWrongClockAsync("alice", "kafka/127.0.0.1", seconds: 900);

        var (exitCode, output) = await PlatformAsync(tickets, KerberosCluster.Login("useTicketCache=true"), "topics", "list");

        Assert.Equal(1, exitCode);
        Assert.Contains(Refusal, output, StringComparison.Ordinal);
        Assert.Contains(cluster.Lines, line => line.Contains("Clock skew too great: synchronize the clocks", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("other", Refusal)]
    [InlineData("nobody", "nobody/127.0.0.1@HERE.TEST not found in Kerberos database")]
    public async Task A_service_name_that_is_not_the_brokers_is_refused(string service, string reason)
    {
        var (exitCode, output) = await PlatformAsync(await cluster.Here.KinitAsync("alice"), KerberosCluster.Login("useTicketCache=true", service),
            "topics", "list");

        Assert.Equal(1, exitCode);
        Assert.Contains(reason, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Who_has_no_ticket_reads_how_to_get_one()
    {
        var (exitCode, output) = await PlatformAsync(null, KerberosCluster.Login("useTicketCache=true"), "topics", "list");

        Assert.Equal(1, exitCode);
        Assert.Contains("kinit gets tickets", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_does_not_start_without_its_keytab()
    {
        using var data = new TemporaryDirectory();
        await using var node = new BrokerProcess([$"log.dirs={data.Path}", "listeners=CLIENT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            .. KerberosCluster.Node("/no/such/keytab")]);

        var ended = await Assert.ThrowsAsync<InvalidOperationException>(node.StartAsync);

        Assert.Contains("'/no/such/keytab'", ended.Message, StringComparison.Ordinal);
        Assert.Contains("keytab cannot be read", ended.Message, StringComparison.Ordinal);
    }

    private async Task CreateAsync(string topic)
    {
        var (exitCode, output) = await PlatformAsync(null, KerberosCluster.KeytabLogin(cluster.Here, "alice"), "topics", "create", topic);
        Assert.True(exitCode == 0, output);
    }

    private Task<(int ExitCode, string Output)> PlatformAsync(string? tickets, string[] login, params string[] verb) =>
        cluster.Here.RunAsync(tickets, null, "dotnet", Verb(cluster.Here, login, verb));

    private string[] Verb(KerberosRealm realm, string[] login, params string[] verb) =>
        [Artifacts.Binary, .. verb, "-b", cluster.BootstrapServers, "--command-config", realm.Write($"{Guid.NewGuid()}.properties", login)];
}

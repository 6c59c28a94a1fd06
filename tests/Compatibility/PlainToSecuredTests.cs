using System.Security.Cryptography.X509Certificates;

namespace Platform.Compatibility;

/// <summary>docs/operations/security.md, "Secure a running cluster": every step on three nodes, one node after another, while clients write.</summary>
[Trait("Suite", "Long")]
public sealed class PlainToSecuredTests : IAsyncLifetime
{
    private const int Plain = 0, Client = 3, Internal = 6, Controller = 9, ControllerTls = 12;
    private static readonly int[] Nodes = [0, 1, 2];
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("plain-to-secured-");
    private readonly TestAuthority _authority = new();
    private readonly int[] _ports = Ports.Free(15);
    private readonly BrokerProcess[] _brokers = new BrokerProcess[Nodes.Length];

    private string[] Open => [Listeners(("PLAINTEXT", Plain), ("CONTROLLER", Controller)), "controller.listener.names=CONTROLLER", Voters(Controller)];

    private string[] Both =>
    [
        Listeners(("PLAINTEXT", Plain), ("CLIENT", Client), ("INTERNAL", Internal), ("CONTROLLER", Controller), ("CONTROLLER_TLS", ControllerTls)),
        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,CLIENT:SASL_SSL,INTERNAL:SSL,CONTROLLER_TLS:SSL",
        "ssl.keystore.location={folder}/node{id}.pem", "ssl.truststore.location={folder}/ca.pem", "ssl.client.auth=required",
        "sasl.enabled.mechanisms=SCRAM-SHA-512",
    ];

    private string[] BetweenNodes => [.. Both, "inter.broker.listener.name=INTERNAL", "controller.listener.names=CONTROLLER_TLS,CONTROLLER",
        Voters(ControllerTls)];

    private static string[] Rules =>
    [
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:CN=node1;User:CN=node2;User:CN=node3;User:root",
    ];

    private string[] Secured =>
    [
        .. BetweenNodes, Listeners(("CLIENT", Client), ("INTERNAL", Internal), ("CONTROLLER_TLS", ControllerTls)),
        "controller.listener.names=CONTROLLER_TLS", .. Rules,
    ];

    [Fact, Against(Attempt.SecuringUnderLoad), Requires(Need.Kcat)]
    public async Task No_write_fails_while_an_open_cluster_becomes_a_secured_one()
    {
        await Task.WhenAll(Nodes.Select(node => StartAsync(node, Open)));
        await PlatformAsync(Servers(Plain), null, "topics", "create", "orders", "--replication-factor", "3");
        await using var before = LineWriter.Start("before", "orders", "-b", Servers(Plain));

        await RollAsync([.. Both, "inter.broker.listener.name=PLAINTEXT", "controller.listener.names=CONTROLLER,CONTROLLER_TLS", Voters(Controller)]);
        await PlatformAsync(Servers(Plain), null, "users", "set", "alice", "--password-file", Write("password", "wonder"));
        await PlatformAsync(Servers(Plain), null, "users", "set", "root", "--password-file", Write("password", "a word"));
        await using var after = LineWriter.Start("after", "orders", "-b", Servers(Client), "-F", Login("alice", "wonder"));
        await before.StopAsync();
        await RollAsync(BetweenNodes);
        await RollAsync([.. BetweenNodes, .. Rules, "allow.everyone.if.no.acl.found=true"]);
        await PlatformAsync(Servers(Client), Login("root", "a word"), "acls", "create", "--producer", "--consumer", "--topic", "orders", "--group", "*",
            "--allow-principal", "User:alice");
        await RollAsync(Secured);
        await after.StopAsync();

        var read = await ClientScript.KcatAsync(null, "-C", "-q", "-e", "-t", "orders", "-b", Servers(Client), "-F", Login("alice", "wonder"));
        Assert.Equal(before.Lines.Concat(after.Lines).Order(), read.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order());
    }

    /// <inheritdoc/>
    public Task InitializeAsync()
    {
        Write("ca.pem", _authority.Certificate.ExportCertificatePem());
        foreach (var node in Nodes)
        {
            var certificate = _authority.Issue($"CN=node{node + 1}", "127.0.0.1");
            Write($"node{node + 1}.pem", certificate.ExportCertificatePem(), certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        }
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        foreach (var broker in _brokers.Where(broker => broker is not null))
            await broker.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    // A node goes only when the others have all that it has.
    private async Task RollAsync(string[] settings)
    {
        foreach (var node in Nodes)
        {
            Assert.Equal(0, await _brokers[node].TerminateAsync());
            await StartAsync(node, settings);
        }
    }

    private Task StartAsync(int node, string[] settings)
    {
        string[] basics = [$"node.id={node + 1}", $"log.dirs={_folder.FullName}/data{node + 1}", "min.insync.replicas=2", "default.replication.factor=3"];
        _brokers[node] = new BrokerProcess([.. basics, .. settings.Select(setting => Fill(setting, node))]);
        return _brokers[node].StartAsync();
    }

    private string Fill(string setting, int node)
    {
        var text = setting.Replace("{folder}", _folder.FullName, StringComparison.Ordinal).Replace("{id}", $"{node + 1}", StringComparison.Ordinal);
        foreach (var kind in (int[])[Plain, Client, Internal, Controller, ControllerTls])
            text = text.Replace($"{{port{kind}}}", $"{_ports[kind + node]}", StringComparison.Ordinal);
        return text;
    }

    private static string Listeners(params (string Name, int Kind)[] listeners) =>
        "listeners=" + string.Join(',', listeners.Select(listener => $"{listener.Name}://127.0.0.1:{{port{listener.Kind}}}"));

    private string Voters(int kind) => "controller.quorum.voters=" + string.Join(',', Nodes.Select(node => $"{node + 1}@127.0.0.1:{_ports[kind + node]}"));

    private string Servers(int kind) => string.Join(',', Nodes.Select(node => $"127.0.0.1:{_ports[kind + node]}"));

    private string Login(string user, string password) => Write($"{user}.properties", "security.protocol=SASL_SSL",
        $"ssl.ca.location={_folder.FullName}/ca.pem", "sasl.mechanism=SCRAM-SHA-512", $"sasl.username={user}", $"sasl.password={password}");

    private static async Task PlatformAsync(string servers, string? login, params string[] verb)
    {
        var (exitCode, _, errors) = await ClientScript.PlatformAsync(
            [.. verb, "-b", servers, .. login is null ? [] : (string[])["--command-config", login]]);
        Assert.True(exitCode == 0, errors);
    }

    private string Write(string name, params string[] lines)
    {
        var path = Path.Combine(_folder.FullName, name);
        File.WriteAllLines(path, lines);
        return path;
    }
}

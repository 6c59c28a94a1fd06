using System.Text.RegularExpressions;

namespace Platform.Compatibility.Kubernetes;

/// <summary>The chart's pods as processes. Kubernetes' StatefulSet controller performs the updates.</summary>
[Trait("Suite", "Long"), Requires(Need.Python)]
public sealed partial class RolloutTests : IAsyncLifetime
{
    private const string Domain = "default.svc.cluster.local";
    private const string Bootstrap = $"kafka-bootstrap.{Domain}:9092";

    private const string CreateCertificates = $"""
        key='-newkey rsa:2048 -nodes'
        openssl req -x509 $key -subj /CN=ca -keyout ca.key -out ca.crt
        openssl req -x509 $key -subj /CN=platform -keyout tls.key -out tls.crt -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE \
          -addext 'subjectAltName=DNS:*.kafka-pods.{Domain},DNS:*.{Domain},DNS:localhost,DNS:node.example'
        """;

    private readonly ControlPlane _cluster = new();
    private Kubelet _kubelet = null!;

    public async Task InitializeAsync()
    {
        await _cluster.InitializeAsync();
        _kubelet = new Kubelet(_cluster);
    }

    public async Task DisposeAsync()
    {
        try
        {
            await _kubelet.DisposeAsync();
        }
        finally
        {
            await _cluster.DisposeAsync();
        }
    }

    [Fact, Requires(Need.Root, Need.Kubernetes)]
    public async Task The_default_cluster_survives_a_rolling_update_and_a_scale_out_under_load()
    {
        await HelmAsync("install", "");
        await ShellAsync($"platform topics create load -p 12 -b {Bootstrap}");
        Assert.Contains("\"load\"", await ShellAsync($"curl -fsS http://kafka-api.{Domain}:8082/topics"));
        Assert.Equal("node 0 can stop\n", await ShellAsync($"platform brokers can-stop 0 -b {Bootstrap}"));
        Assert.DoesNotContain("warning:", _kubelet["kafka-broker-0"].Log);

        await UnderLoadAsync($"bootstrap.servers={Bootstrap}", async () =>
        {
            _kubelet.Started.Clear();
            await HelmAsync("upgrade", @"--set 'config.num\.partitions=6'");
            await HelmAsync("upgrade", "--reuse-values --set brokers.replicas=4");
            await ShellAsync($"platform rebalance run -b {Bootstrap}");
        });

        Assert.Equal(["kafka-broker-2", "kafka-broker-1", "kafka-broker-0", "kafka-broker-3"], _kubelet.Started);
        var brokers = JsonDocument.Parse(await ShellAsync($"platform brokers list --json -b {Bootstrap}")).RootElement;
        Assert.Equal(4, brokers.EnumerateArray().Count(broker => broker.GetProperty("replicas").GetInt32() > 0));
        Assert.All(_kubelet.Started, name => Assert.Equal(0, _kubelet[name].Restarts));

        // A cold start with data: every pod is replaced at once.
        await ShellAsync("kubectl delete pods -l app.kubernetes.io/component=broker");
        await _kubelet.UntilRolledOutAsync();
        Assert.Equal("none\n", await ShellAsync($"platform topics list --under-replicated -b {Bootstrap}"));
    }

    [Fact, Requires(Need.Root, Need.Kubernetes)]
    public async Task The_secured_example_of_the_manual_serves_external_clients_through_a_rolling_update()
    {
        await InstallSecuredAsync();
        const string Admin = "-b localhost:9091 --command-config /etc/platform/config/admin.properties";
        var brokers = await _kubelet["kafka-broker-0"].Container.ShellAsync($"""
            platform topics create load -p 12 {Admin}
            platform acls create --producer --consumer --topic load --group load --allow-principal User:alice {Admin}
            platform brokers list {Admin}
            """);
        Assert.Matches("(?s)zone-0.*zone-1.*zone-2", brokers);
        foreach (var url in new[] { $"api.{Domain}:8081/subjects", $"connect.{Domain}:8083/connectors", $"sql.{Domain}:8088/info" })
        {
            var status = $"curl -s --cacert ca.crt -o /dev/null -w '%{{http_code}} ' https://kafka-{url}";
            Assert.Equal("401 200 ", await ShellAsync($"{status}; {status} -u \"admin:$(cat admin.password)\""));
        }
        await ShellAsync($"! curl -fsS http://kafka-dashboard.{Domain}:8080/metrics");
        await ShellAsync($"curl -fsS -u carol:correct-horse-battery http://kafka-dashboard.{Domain}:8080/metrics");
        var sql = await ShellAsync($"curl -sS --cacert ca.crt -u \"admin:$(cat admin.password)\" https://kafka-sql.{Domain}:8088/ksql --json @-", """
            {"ksql": "SHOW CONNECTORS; CREATE STREAM clicks (n INT) WITH (KAFKA_TOPIC='clicks', VALUE_FORMAT='AVRO', PARTITIONS=1);"}
            """);
        Assert.Contains("SUCCESS", sql);

        const string Alice = "bootstrap.servers=node.example:30100,node.example:30101 security.protocol=SASL_SSL ssl.ca.location=ca.crt "
            + "sasl.mechanism=SCRAM-SHA-512 sasl.username=alice sasl.password=wonderland";
        _kubelet.Started.Clear();
        await UnderLoadAsync(Alice, () => HelmAsync("upgrade", @"--reuse-values --set 'config.num\.partitions=6'"));

        Assert.Equal(6, _kubelet.Started.Count(name => name.Contains("-broker-") || name.Contains("-controller-")));
    }

    private async Task InstallSecuredAsync()
    {
        var manual = Manual.Read("kubernetes.md");
        await _cluster.Host.WriteFileAsync("secure.yaml", Regex.Match(manual, "# secure.yaml\n[^`]*").Value);
        await ShellAsync($"""
            {CreateCertificates}
            cat tls.key tls.crt >tls-combined.pem
            printf %s 'a "quoted" \pass:word' >admin.password
            printf wonderland >alice.password
            echo correct-horse-battery | platform console-users set carol --role admin --file users
            {Regex.Match(manual, "kubectl create secret[^`]*?(?=helm install)").Value}
            """);
        await HelmAsync("install", "-f secure.yaml --set controllers.dedicated=true,rack.enabled=true,connect.enabled=true,sql.enabled=true "
            + "--set external.enabled=true,external.type=NodePort,external.host=node.example");
    }

    private async Task UnderLoadAsync(string clientConfigs, Func<Task> change)
    {
        var script = ClientScript.PathOf("python", "steady_load.py");
        var load = _cluster.Host.Start([Tools.Python, "-u", script, "load", .. clientConfigs.Split(' ')]);
        await load.UntilReadyAsync();

        await change();

        await load.TerminateAsync();
        Assert.True(await load.ExitCodeAsync() == 0, load.Log);
    }

    private async Task HelmAsync(string command, string options)
    {
        await ShellAsync($"helm {command} kafka {ControlPlane.Chart} {options}");
        await _kubelet.UntilRolledOutAsync();
    }

    private Task<string> ShellAsync(string script, string? input = null) => _cluster.Host.ShellAsync(script, input);
}

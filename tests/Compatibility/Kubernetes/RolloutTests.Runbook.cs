using System.Text.RegularExpressions;

namespace Platform.Compatibility.Kubernetes;

/// <content>The sections of docs/operations/kubernetes-runbook.md.</content>
public sealed partial class RolloutTests
{
    private const int Records = 100;
    private const string Small = "--set api.enabled=false,dashboard.enabled=false";

    // Broker 3 is not a controller.
    [Theory, Requires(Need.Root, Need.Kubernetes)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task A_lost_quorum_waits_for_the_runbook_and_keeps_its_records(int chosen)
    {
        // An election on a loaded machine would leave the outcome of remove-voter unknown.
        const string FetchTimeout = @"--set 'config.controller\.quorum\.fetch\.timeout\.ms=8000'";
        await HelmAsync("install", $"{Small} {FetchTimeout} --set brokers.replicas=4");
        await CreateOrdersAsync(replicas: 4);
        await LoseVolumesAsync("kafka-broker-0", "kafka-broker-1");
        var runbook = new RunbookSection(_kubelet, "Lost quorum");
        var variables = $"SURVIVORS=2,3 CHOSEN={chosen}";

        Assert.Equal(2, Regex.Count(await runbook.RunAsync(1, variables), @"\] topics +1\n"));
        Assert.Contains($"Node {chosen} is now the only voter", await runbook.RunAsync(2, variables));
        await runbook.RunAsync(3);
        await runbook.RunAsync(4);
        await UntilVotersAsync(Math.Max(3, chosen + 1));
        var directory = Regex.Match(await runbook.RunAsync(5), @"\n3 +\w+ +(\S+)").Groups[1];
        if (chosen == 3)
            await runbook.RunAsync(6, $"{variables} DIRECTORY_ID={directory}");
        await runbook.RunAsync(7);
        if (chosen == 3)
            await runbook.RunAsync(8, variables);
        Assert.Equal(chosen == 3 ? [] : [6, 8], runbook.Remaining);
        await AssertOrdersAsync();

        // The recovered quorum is dynamic, so a new volume must replace the old voter.
        await new RunbookSection(_kubelet, "Lost volume").RunAsync(1, "POD=kafka-broker-0");
        await UntilVotersAsync(3, observers: 1);
        await AssertOrdersAsync();
    }

    [Fact, Requires(Need.Root, Need.Kubernetes)]
    public async Task A_reinstalled_release_is_restored_from_its_scheduled_backup()
    {
        await CreateSecretsForOtherUserAsync();
        await HelmAsync("install", "-f values.yaml");
        await CreateOrdersAsync(replicas: 3);
        var schedule = Manual.Blocks("kubernetes.md", "yaml").Single(block => block.StartsWith("# backup.yaml"));
        await ShellAsync("cat >>values.yaml", schedule);
        await RunbookShellAsync("""
            set_values -f values.yaml --set 'backup.schedule=* * * * *'
            until kubectl get jobs -l app.kubernetes.io/component=backup -o name | grep -q .; do sleep 1; done
            kubectl patch cronjob kafka-backup -p '{"spec": {"suspend": true}}'
            await_job backup | grep 'backup 1 is valid'
            await_job users
            helm uninstall kafka
            kubectl wait pod -l "$release" --for=delete --timeout=10m
            kubectl delete pvc -l "$release"
            """);
        var runbook = new RunbookSection(_kubelet, "Lost cluster");

        Assert.Contains("would restore backup", await runbook.RunAsync(1));
        Assert.Matches(@"orders +orders +1 +3 (?s:.*)\] restored backup", await runbook.RunAsync(2));
        await runbook.RunAsync(3);
        await new RunbookSection(_kubelet, "Lost records").RunAsync(1, "TOPIC=orders");

        Assert.Empty(runbook.Remaining);
        await AssertOrdersAsync();
        await AssertOrdersAsync("orders-restored");
        await RunbookShellAsync("kubectl create job next --from=cronjob/kafka-backup && await_job backup");
        // The service responds over TLS and IPv6, and accepts a password that the new release has set.
        await _kubelet["kafka-api-0"].Container.ShellAsync(
            "curl -fsS --cacert /etc/platform/ca/ca.crt -u admin:secret --resolve 'localhost:8081:[::1]' "
            + "https://localhost:8081/subjects");
    }

    [Fact, Requires(Need.Root, Need.Kubernetes)]
    public async Task The_released_chart_upgrades_in_place_and_then_scales_down_and_enables_TLS()
    {
        await ShellAsync($"helm install kafka {await _cluster.ReleasedChartAsync()} --set brokers.replicas=4");
        await _kubelet.UntilRolledOutAsync();
        await CreateOrdersAsync(replicas: 3);
        await ShellAsync($"platform topics create load -p 12 -b {Bootstrap}");
        _kubelet.Started.Clear();

        await UnderLoadAsync($"bootstrap.servers={Bootstrap}",
            () => new RunbookSection(_kubelet, "Upgrade the chart").RunAsync(1, "TAG=next"));

        Assert.Equal(4, _kubelet.Started.Count(name => name.Contains("-broker-")));
        await _kubelet["kafka-broker-0"].Container.ShellAsync("curl -fsS 'http://[::1]:9404/health/live'");
        Assert.Contains("broker 3 cannot be removed", await RunbookShellAsync("""
            if set_values --set brokers.replicas=3; then exit 1; fi
            kubectl logs -l app.kubernetes.io/component=scale-down
            """));
        await new RunbookSection(_kubelet, "Remove a broker").RunAsync(1, "ID=3");
        await new RunbookSection(_kubelet, "Lost volume").RunAsync(1, "POD=kafka-broker-1");
        await CreateSecretsForOtherUserAsync();
        await ShellAsync("grep '^tls:' values.yaml >changed.yaml");
        await new RunbookSection(_kubelet, "Changed host names or security protocol").RunAsync(1);
        await AssertOrdersAsync();
    }

    [Fact, Requires(Need.Root, Need.Kubernetes)]
    public async Task Without_helm_the_scale_down_hook_passes_unless_a_broker_with_replicas_would_be_removed()
    {
        var render = $"helm template kafka {ControlPlane.Chart} {Small} --set controllers.replicas=1";
        var hook = $"{render} -s templates/scale-down.yaml";
        await ShellAsync($"{render} --no-hooks --set brokers.replicas=2 | kubectl apply -f -");
        await _kubelet.UntilRolledOutAsync();
        await CreateOrdersAsync(replicas: 2);

        var log = await RunbookShellAsync($"""
            {hook} --set brokers.replicas=2 | kubectl apply -f -
            await_job scale-down
            job=$({hook} --set brokers.replicas=1 | kubectl apply -f - -o name)
            until kubectl get $job -o yaml | grep -q 'failed: 1'; do sleep 1; done
            kubectl logs -l app.kubernetes.io/component=scale-down
            """);

        Assert.Contains("broker 1 cannot be removed, because it hosts 1 partition (orders-0)", log);
    }

    // A standard TLS Secret with a separate CA, and a claim for the backups.
    private Task CreateSecretsForOtherUserAsync() => ShellAsync($$$"""
        {{{CreateCertificates}}}
        kubectl create secret tls kafka-tls --cert tls.crt --key tls.key
        kubectl create secret generic kafka-ca --from-file=ca.crt
        kubectl create secret generic kafka-users --from-literal=admin=secret
        kubectl apply -f - <<END
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: kafka-backups}
        spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}} }
        END
        cat >values.yaml <<END
        tls: {enabled: true, secretName: kafka-tls, keystoreKey: "", caSecretName: kafka-ca}
        auth: {enabled: true, secretName: kafka-users, nodePrincipal: CN=platform}
        podSecurityContext: {runAsUser: 2000, runAsGroup: 2000, fsGroup: 3000}
        dashboard: {enabled: false}
        ipv6: true
        END
        """);

    private async Task LoseVolumesAsync(params string[] pods)
    {
        await RunbookShellAsync($"""
            set_values --set stopped=true
            await_stop
            kubectl delete pvc {string.Join(' ', pods.Select(pod => $"data-{pod}"))}
            set_values --set stopped=false
            for id in 0 1 2 3; do
              until curl -s http://kafka-broker-$id.kafka-pods.{Domain}:9404/health/ready | grep -q 'no active controller'
              do sleep 1; done
            done
            """);
        Assert.All(pods, pod => Assert.Contains("Quorum: the metadata log is empty", _kubelet[pod].Log));
    }

    // A controller with a new volume is an observer until it has replaced its old directory.
    private Task UntilVotersAsync(int voters, int? observers = null) => RunbookShellAsync($"""
        until admin quorum describe >quorum && [ $(grep -cE '^[0-9] +(leader|voter) ' quorum) = {voters} ] \
          && [ $(grep -cE '^[0-9] +observer ' quorum) = {observers ?? 4 - voters} ]
        do sleep 1; done
        """);

    private Task CreateOrdersAsync(int replicas) => RunbookShellAsync($"""
        admin topics create orders -p 1 -r {replicas}
        seq {Records} | admin produce orders
        """);

    private async Task AssertOrdersAsync(string topic = "orders") => Assert.Equal(
        string.Concat(Enumerable.Range(1, Records).Select(number => $"{number}\n")),
        await RunbookShellAsync($"admin consume {topic} --to-end"));

    private Task<string> RunbookShellAsync(string script) => _kubelet.ShellAsync(RunbookSection.Functions + script);
}

namespace Platform.Compatibility.Kubernetes;

/// <summary>The Helm chart against a real API server. No pod runs.</summary>
[Trait("Suite", "Slow")]
public sealed class ChartTests(ControlPlane cluster) : IClassFixture<ControlPlane>
{
    private const string Tls = "tls.enabled=true,tls.secretName=tls";
    private const string Auth = $"{Tls},auth.enabled=true,auth.secretName=users,auth.nodePrincipal=CN=platform";

    [Fact, Requires(Need.Root, Need.Kubernetes)]
    public Task The_chart_passes_the_linter() => cluster.Host.RunAsync(["helm", "lint", "--strict", ControlPlane.Chart]);

    [Fact, Requires(Need.Root, Need.Kubernetes)]
    public async Task The_chart_has_the_version_of_the_product()
    {
        var version = typeof(ChartTests).Assembly.GetName().Version!.ToString(3);

        Assert.Contains($"appVersion: {version}\n", await cluster.Host.ShellAsync($"helm show chart {ControlPlane.Chart}"));
    }

    [Theory, Requires(Need.Root, Need.Kubernetes)]
    [InlineData("broker.replicas=4", "'broker' not allowed")]
    [InlineData("brokers.replicas=0", "/brokers/replicas")]
    [InlineData("brokers.storage.size=big", "/brokers/storage/size")]
    [InlineData("controllers.replicas=2", "/controllers/replicas")]
    [InlineData("clusterId=short", "/clusterId")]
    [InlineData("brokers.replicas=2", "controllers.replicas exceeds brokers.replicas")]
    [InlineData(@"config.node\.id=7", "config must not set node.id")]
    [InlineData(@"config.min\.insync\.replicas=4", "min.insync.replicas higher than brokers.replicas")]
    [InlineData(@"config.metadata\.log\.dir=/metadata", "config must not set metadata.log.dir")]
    [InlineData("brokers.env[0].name=PORT,brokers.env[0].value=5000", "/brokers/env/0/value")]
    [InlineData("external.enabled=true,external.host=node,external.type=NodePort,external.firstNodePort=32767", "Lower external.firstNodePort")]
    [InlineData("api.config.host=localhost", "api.config must not set host")]
    [InlineData("tls.enabled=true", "tls.enabled requires tls.secretName")]
    [InlineData("auth.enabled=true", "auth.enabled requires tls.enabled")]
    [InlineData(Auth, "the dashboard needs sign-in")]
    [InlineData("external.enabled=true", "external.enabled requires external.host")]
    [InlineData("external.enabled=true,external.host=kafka.example", "external.host must contain {id}")]
    [InlineData("backup.enabled=true", "A backup or restore needs a location")]
    [InlineData("restore.enabled=true,backup.destination=/backups", "the pod has no volume for it")]
    [InlineData("recovery.step=inspect", "recovery.step requires recovery.survivors")]
    [InlineData("recovery.step=inspect,recovery.survivors={9000}", "but the node ids are 0,1,2")]
    [InlineData("recovery.step=recover,recovery.survivors={2},recovery.chosen=1", "requires recovery.chosen")]
    [InlineData("ingress.sql.host=sql.example", "ingress.sql.host requires sql.enabled")]
    public async Task Invalid_values_are_rejected_with_their_name(string values, string message) =>
        Assert.Contains(message, await cluster.Host.ShellAsync($"! helm install invalid {ControlPlane.Chart} --set '{values}' 2>&1"));

    [Fact, Requires(Need.Root, Need.Kubernetes)]
    public async Task Adding_a_broker_changes_no_pod_and_the_quorum_cannot_change()
    {
        const string Template = "kubectl get statefulset small-broker -o jsonpath={.spec.template}";
        await cluster.Host.ShellAsync($"helm install small {ControlPlane.Chart}");
        var before = await cluster.Host.ShellAsync(Template);

        await cluster.Host.ShellAsync($"helm upgrade small {ControlPlane.Chart} --set brokers.replicas=5");
        var error = await cluster.Host.ShellAsync($"! helm upgrade small {ControlPlane.Chart} --set brokers.replicas=5,controllers.replicas=5 2>&1");

        Assert.Equal(before, await cluster.Host.ShellAsync(Template));
        Assert.Contains("cannot change after the installation", error);
    }

    [Fact, Requires(Need.Root, Need.Kubernetes)]
    public async Task Rendered_manifests_can_be_applied_again_with_another_image()
    {
        var render = $"helm template synced {ControlPlane.Chart} --set {Auth},dashboard.enabled=false,enabled=true";
        await cluster.Host.ShellAsync($"{render} | kubectl apply -f -");
        var image = await cluster.Host.ShellAsync("kubectl get statefulset synced-broker -o jsonpath={..image}");

        await cluster.Host.ShellAsync($"{render},image.tag=next | kubectl apply -f -");

        Assert.Equal($"platform:{typeof(ChartTests).Assembly.GetName().Version!.ToString(3)}", image);
        const string Bootstrap = "kubectl get service synced-bootstrap -o jsonpath={.spec.publishNotReadyAddresses}";
        Assert.Equal("true", await cluster.Host.ShellAsync(Bootstrap));
    }

    // With --reuse-values, the values lack every default that the released chart did not have.
    [Fact, Requires(Need.Root, Need.Kubernetes), Trait("Suite", "Long")]
    public async Task The_released_chart_upgrades_with_its_own_values()
    {
        const string Features = "controllers.dedicated=true,rack.enabled=true,connect.enabled=true,sql.enabled=true,"
            + "external.enabled=true,external.type=NodePort,external.host=node,dashboard.usersSecretName=dashboard";
        var upgrade = $"helm upgrade old {ControlPlane.Chart} --reuse-values";
        await cluster.Host.ShellAsync($"helm install old {await cluster.ReleasedChartAsync()} --set {Auth},{Features}");

        await cluster.Host.ShellAsync(upgrade);
        await cluster.Host.ShellAsync(
            $"{upgrade} --set backup.enabled=true,backup.claimName=b,networkPolicy.enabled=true");
        await cluster.Host.ShellAsync($"{upgrade} --set 'recovery.step=inspect,recovery.survivors={{9001}}'");

        var job = await cluster.Host.ShellAsync("kubectl get jobs -l app.kubernetes.io/component=inspect -o yaml");
        Assert.Contains("claimName: data-old-controller-1", job);
        Assert.Contains("suspend: true", await cluster.Host.ShellAsync("kubectl get cronjob old-backup -o yaml"));
    }

    [Fact, Requires(Need.Root, Need.Kubernetes)]
    public async Task A_number_that_helm_would_round_must_be_quoted()
    {
        var render = $"helm template large {ControlPlane.Chart} -f - 2>&1";

        var rounded = await cluster.Host.ShellAsync($"! {render}", $"config: {{log.flush.interval.messages: {long.MaxValue}}}");
        var quoted = await cluster.Host.ShellAsync(render, $"config: {{log.flush.interval.messages: '{long.MaxValue}'}}");

        Assert.Contains("log.flush.interval.messages exactly. Put it in quotes", rounded);
        Assert.Contains($"log.flush.interval.messages={long.MaxValue}\n", quoted);
    }

    [Fact, Requires(Need.Root, Need.Kubernetes)]
    public async Task An_upgrade_that_cannot_work_changes_nothing_and_volumes_grow_as_the_manual_says()
    {
        await cluster.Host.ShellAsync($"helm install grown {ControlPlane.Chart}");
        var grow = $@"helm upgrade grown {ControlPlane.Chart} --set 'brokers.storage.size=50Gi,config.num\.partitions=6'";
        var secure = $"helm upgrade grown {ControlPlane.Chart} --set {Tls}";

        Assert.Contains("tls.enabled and auth.enabled cannot change", await cluster.Host.ShellAsync($"! {secure} 2>&1"));
        Assert.Contains("brokers.storage cannot change", await cluster.Host.ShellAsync($"! {grow} 2>&1"));
        Assert.DoesNotContain("num.partitions", await cluster.Host.ShellAsync("kubectl get configmap grown-broker -o yaml"));

        await cluster.Host.ShellAsync($"kubectl delete statefulset grown-broker --cascade=orphan && {grow}");
        Assert.Contains("storage: 50Gi", await cluster.Host.ShellAsync("kubectl get statefulset grown-broker -o yaml"));
    }

    [Fact, Requires(Need.Root, Need.Kubernetes)]
    public async Task With_every_feature_enabled_all_pods_pass_the_restricted_security_profile()
    {
        await cluster.Host.WriteFileAsync("full.yaml", """
            controllers: {dedicated: true}
            config: {log.retention.ms: 604800000}
            rack: {enabled: true}
            external: {enabled: true, host: "kafka-{id}.example", annotations: {dns: "kafka-{id}.example"}}
            dashboard: {usersSecretName: dashboard}
            brokers: {podLabels: {team: payments}, podAnnotations: {mesh: "off"}, priorityClassName: system-cluster-critical}
            connect:
              enabled: true
              serviceAccountName: default
              volumes: [{name: plugins, persistentVolumeClaim: {claimName: plugins}}]
              volumeMounts: [{name: plugins, mountPath: /plugins}]
            sql: {enabled: true}
            serviceMonitor: {enabled: true, dashboardSecretName: prometheus}
            ingress: {className: web, dashboard: {host: ui.example, tlsSecretName: ui}, rest: {host: rest.example}}
            networkPolicy: {enabled: true, monitoring: [{namespaceSelector: {matchLabels: {team: monitoring}}}]}
            backup: {destination: "s3://backups/kafka", enabled: true, schedule: "0 0 29 2 *"}
            restore: {enabled: true, topics: [orders]}
            podSecurityContext: {runAsUser: 2000}
            """);
        var install = $"helm install full {ControlPlane.Chart} -f full.yaml --set {Auth}";
        Assert.Contains("Install the Prometheus Operator first", await cluster.Host.ShellAsync($"! {install} 2>&1"));
        await cluster.Host.ShellAsync("kubectl apply -f - && kubectl wait --for condition=established crd --all", """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: servicemonitors.monitoring.coreos.com}
            spec:
              group: monitoring.coreos.com
              names: {kind: ServiceMonitor, plural: servicemonitors}
              scope: Namespaced
              versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
            """);

        await cluster.Host.ShellAsync(install);

        // Three brokers, three controllers, four services, and the Jobs that create the users and restore a topic.
        await cluster.Host.ShellAsync("until [ $(kubectl get pods -o name | grep -c ^pod/full-) = 12 ]; do sleep 1; done");
        const string Labeled = "kubectl get pods -l app.kubernetes.io/instance=full,team=payments -o 'jsonpath={.items[*].metadata.annotations.mesh}'";
        Assert.Equal("off off off off", await cluster.Host.ShellAsync(Labeled));
        Assert.Contains("mountPath: /plugins", await cluster.Host.ShellAsync("kubectl get pod full-connect-0 -o yaml"));
        var config = await cluster.Host.ShellAsync(@"kubectl get configmap full-broker -o 'jsonpath={.data.full-broker-2\.properties}'");
        Assert.Contains("EXTERNAL://kafka-2.example:9094", config);
        Assert.Contains("log.retention.ms=604800000\n", config);
        Assert.Equal("kafka-2.example", await cluster.Host.ShellAsync("kubectl get service full-external-2 -o jsonpath={.metadata.annotations.dns}"));
        Assert.Equal("metrics", await cluster.Host.ShellAsync("kubectl get servicemonitor full -o jsonpath={.spec.endpoints[0].port}"));
        Assert.Equal("prometheus", await GetAsync("servicemonitor full-dashboard", "..basicAuth.password.name"));
        const string Scraped = "service -l app.kubernetes.io/instance=full,app.kubernetes.io/component=dashboard";
        Assert.Equal("http", await GetAsync(Scraped, "..ports[0].name"));
        Assert.Equal("full-api", await GetAsync("ingress full-rest", "..backend.service.name"));
        Assert.Equal("9404 8080", await GetAsync("networkpolicy full", ".spec.ingress[3].ports[*].port"));
        Assert.Equal("2000", await GetAsync("pod full-broker-0", ".spec.securityContext.runAsUser"));

        Task<string> GetAsync(string resource, string path) =>
            cluster.Host.ShellAsync($"kubectl get {resource} -o 'jsonpath={{{path}}}'");
    }
}

namespace Platform.Compatibility.Kubernetes;

/// <summary>The output of the Helm chart. These tests need Helm, but no API server.</summary>
[Trait("Suite", "Slow"), Requires(Need.Bash, Need.Kubernetes)]
public sealed class ChartRenderingTests
{
    private const string Backup = "backup.enabled=true,backup.claimName=b";
    private const string Restore = "restore.enabled=true,backup.claimName=b";
    private const string Mount = "backup.volumeMounts[0].name=nfs,backup.volumeMounts[0].mountPath=/nfs/";
    private const string Auth = "tls.enabled=true,tls.secretName=tls,auth.enabled=true,auth.secretName=users,"
        + "dashboard.enabled=false";
    private const string Prefixed = $"{Auth},auth.nodePrincipal=User:CN=platform";

    // Unlike `helm template`, a dry run also prints the notes.
    private static string Render =>
        $"KUBECONFIG=/dev/null '{Tools.Kubernetes}/bin/helm' install kafka '{ControlPlane.Chart}' --dry-run=client";

    [Theory]
    [InlineData($"{Backup},backup.destination=/backup/shop", "Use a directory under /backups")]
    [InlineData($"{Backup},backup.destination=/backups-old", "is not on a volume")]
    [InlineData($"{Restore},backup.destination=/backups/../shop", "is not on a volume")]
    [InlineData($"{Backup},{Mount},backup.destination=/shop", "under /backups or /nfs")]
    [InlineData($"{Backup},backup.schedule=daily", "backup.schedule 'daily' is not a cron schedule")]
    [InlineData($"{Backup},backup.schedule=0 0 2 * * *", "is not a cron schedule")]
    [InlineData(Prefixed, "Set it to CN=platform")]
    [InlineData("brokers.resources.limits.memory=2048m", "Use 2048Mi")]
    [InlineData("brokers.resources.limits.memory=2G", "lower brokers.resources.requests.memory")]
    [InlineData("api.resources.limits.memory=1000000", "lower api.resources.requests.memory")]
    [InlineData($"{Restore},backup.resources.limits.memory=256Mi", "lower backup.resources.requests.memory")]
    [InlineData($"{Restore},restore.args={{--topic,orders}}", "List the topics in restore.topics")]
    [InlineData($"{Restore},restore.args={{--topic=orders}}", "List the topics in restore.topics")]
    public async Task Values_that_cannot_work_are_rejected(string values, string message) =>
        Assert.Contains(message, await ShellAsync($"! {Render} --set '{values}' 2>&1"));

    [Theory]
    [InlineData("tls.secretName=x", "because tls.enabled is false")]
    [InlineData("auth.secretName=y", "because auth.enabled is false")]
    [InlineData("auth.users={alice}", "because auth.enabled is false")]
    [InlineData("auth.nodePrincipal=User:CN=platform", "because auth.enabled is false")]
    [InlineData($@"{Prefixed},config.allow\.everyone\.if\.no\.acl\.found=true", "WARNING: auth.nodePrincipal")]
    [InlineData("brokers.resources.requests.memory=2048m", "WARNING: brokers.resources.requests.memory")]
    public async Task Mistakes_that_worked_with_the_released_chart_cause_a_warning(string values, string message) =>
        Assert.Contains(message, await ShellAsync($"{Render} --set '{values}'"));

    [Theory]
    [InlineData($"{Auth},auth.nodePrincipal=CN=platform", "super.users=User:CN=platform;User:admin")]
    [InlineData($"{Backup},backup.destination=/backups", "create '/backups'")]
    [InlineData($"{Backup},{Mount},backup.destination=/nfs/shop", "create '/nfs/shop'")]
    [InlineData($"{Backup},backup.schedule=@daily", "@daily")]
    [InlineData($"{Backup},backup.schedule=*/15 1-5 ? * MON-FRI", "MON-FRI")]
    [InlineData("brokers.resources.limits.memory=2048Mi", "memory: 2048Mi")]
    [InlineData("brokers.resources.limits.memory=2362232012800m", "memory: 2362232012800m")]
    [InlineData("brokers.resources.limits=null", "memory: 2Gi")]
    [InlineData("sql.resources.limits.memory=1m,controllers.resources.limits.memory=1Mi", "kafka-broker")]
    [InlineData($"{Restore},restore.args={{--backup,12}}", "'--backup' '12'")]
    [InlineData(@"config.platform\.balancer\.mode=off", "platform.balancer.mode=off")]
    [InlineData("dashboard.enabled=true", "console.topic=_dashboard\n")]
    [InlineData(@"dashboard.config.console\.topic=", "console.topic=\n")]
    public async Task Valid_values_cause_no_warning(string values, string expected)
    {
        var output = await ShellAsync($"{Render} --set '{values}'");

        Assert.Contains(expected, output);
        Assert.DoesNotContain("WARNING", output);
    }

    [Theory]
    [InlineData("config: {platform.balancer.mode: off}", "platform.balancer.mode=off")]
    [InlineData("config: {controller.quorum.auto.join.enable: off}", "controller.quorum.auto.join.enable=false")]
    [InlineData("restore: {args: [--until, 1767225600000]}", "'--until' '1767225600000'")]
    [InlineData("restore: {topics: [20260301]}", "'--topic' '20260301'")]
    [InlineData("backup: {args: [--exclude, 20260301]}", "'--exclude' '20260301'")]
    [InlineData("brokers: {resources: {limits: {memory: 2147483648}}}", "memory: 2147483648")]
    public async Task Unquoted_values_of_a_file_keep_their_meaning(string file, string expected) =>
        Assert.Contains(expected, await ShellAsync($"{Render} --set {Backup},{Restore} -f -", file));

    [Fact]
    public async Task An_argument_that_helm_would_round_must_be_quoted()
    {
        var error = await ShellAsync($"! {Render} -f - 2>&1", "restore: {args: [9007199254740993]}");

        Assert.Contains("a number in restore.args exactly", error);
    }

    private static Task<string> ShellAsync(string script, string? input = null) =>
        ClientScript.RunAsync("bash", ["-ec", script], input);
}

namespace Platform.Compatibility.Containers;

/// <summary>docs/guides/connect.md on a machine of its own, with the default ports.</summary>
public sealed class ConnectGuideTests
{
    private static readonly string[] Scripts =
    [
        .. Manual.Read("connect.md").Split("```bash\n").Skip(1)
            .Select(rest => rest.Split("```")[0]),
    ];

    [Fact, Requires(Need.Root)]
    public async Task The_first_connector_runs_and_continues_after_a_crash_of_platform_dev()
    {
        await using var network = await ContainerNetwork.CreateAsync();
        var host = await network.AddAsync("laptop");
        var dev = host.Start(["platform", "dev"]);
        await dev.UntilReadyAsync();
        Assert.Contains("connect    http://127.0.0.1:8083", dev.Log);
        Assert.DoesNotContain("_connect", await host.ShellAsync("platform topics list"));

        await host.ShellAsync(Scripts[0]);
        await host.UntilSucceedsAsync(["sh", "-c", "curl -s localhost:8083/connectors/lines/offsets | grep position"], dev);
        await dev.KillAsync();
        await host.ShellAsync("echo again >> data/connect/files/lines.txt");
        await host.Start(["platform", "dev"]).UntilReadyAsync();

        Assert.Equal("hello\nagain\n", await host.ShellAsync("platform consume lines --from-beginning -n 2"));
    }

    [Fact, Requires(Need.Root)]
    public async Task A_secured_platform_dev_protects_Connect_and_moves_it_if_another_service_has_its_port()
    {
        await using var network = await ContainerNetwork.CreateAsync();
        var host = await network.AddAsync("laptop");
        var dev = host.Start(["platform", "dev", "--secure", "--kafka-port", "8083"]);
        await dev.UntilReadyAsync();
        var url = dev.Log.Split('\n').Single(line => line.StartsWith("connect ", StringComparison.Ordinal)).Split(' ')[^1];

        Assert.Contains("\"error_code\":401", await host.ShellAsync($"curl -s {url}/connectors"));
        await host.ShellAsync(Scripts[0].Replace("localhost:8083", $"-u admin:$(cat data/security/password) {url}", StringComparison.Ordinal));

        await host.UntilSucceedsAsync(["sh", "-c", $"curl -s -u admin:$(cat data/security/password) {url}/connectors/lines/offsets | grep position"], dev);
    }
}

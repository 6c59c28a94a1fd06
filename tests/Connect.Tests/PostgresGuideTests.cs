using Platform.Cluster.Configuration;
using Platform.Hosting;
using Platform.Testing.Servers;

namespace Platform.Connect.Tests;

/// <summary>The five commands of docs/guides/connect-databases.md. The test itself restarts the server, and a profile has the ports.</summary>
[Trait("Suite", "Slow")]
public sealed class PostgresGuideTests : IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("platform-guide-");

    public void Dispose() => _home.Delete(recursive: true);

    [Fact, Requires(Need.Bash, Need.Databases)]
    public async Task Five_commands_lead_from_an_empty_PostgreSQL_to_changes_in_a_topic()
    {
        var commands = Assert.Single(Manual.Blocks("connect-databases.md", "bash")).Replace("\\\n", "", StringComparison.Ordinal).TrimEnd().Split('\n');
        Assert.Equal(5, commands.Length);
        await using var postgres = await PostgresServer.StartAsync("wal_level=replica");
        var ports = new Config(("registry.port", "0"), ("rest.port", "0"), ("dashboard.port", "0")).Values;
        await using var dev = await DevHost.StartAsync(
            new DevOptions(Path.Combine(_home.FullName, "data"), 1, 0, ProcessConfig.Parse(HttpConfigs.Group, "", ports)) { ConnectPort = 0 }, default);
        await RunAsync(postgres, $"platform profiles set dev -b {dev.BootstrapServers} --connect {dev.Connect} && platform profiles use dev");

        await RunAsync(postgres, commands[0]);
        Assert.Equal("sudo systemctl restart postgresql", commands[1]);
        await postgres.KillAsync();
        await postgres.StartAgainAsync();
        await RunAsync(postgres, $"{commands[2]}\n{commands[3]}");
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = dev.BootstrapServers });
        await Eventually.AssertAsync(async () => Assert.Contains(await admin.ListTopicsAsync(), topic => topic.Name == "shop.public.orders"));
        var output = await RunAsync(postgres, commands[4]);

        Assert.Contains("\"after\":{\"id\":1,\"item\":\"book\"}", output, StringComparison.Ordinal);
    }

    private Task<string> RunAsync(PostgresServer postgres, string script)
    {
        string[] variables =
        [
            $"XDG_CONFIG_HOME={_home.FullName}", "PGHOST=127.0.0.1", $"PGPORT={postgres.Port}",
            $"PGUSER={postgres.User}", $"PGPASSWORD={DatabaseServer.Password}",
        ];
        return (TestCommand.Bash($"exec 2>&1\n{script}") with { Variables = variables }).SucceedAsync();
    }
}

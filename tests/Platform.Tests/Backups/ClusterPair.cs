using Platform.Tests.Cli;

namespace Platform.Tests.Backups;

/// <summary>A cluster to back up and one to restore into, shared by the tests of a class.</summary>
public sealed class ClusterPair : IAsyncLifetime
{
    public TestCluster Source { get; private set; } = null!;

    public TestCluster Target { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        Source = await TestCluster.StartAsync(1, "log.cleaner.backoff.ms=50", "log.retention.ms=-1");
        Target = await TestCluster.StartAsync(1, "log.cleaner.backoff.ms=50", "log.retention.ms=-1");
    }

    public async Task DisposeAsync()
    {
        await Source.DisposeAsync();
        await Target.DisposeAsync();
    }
}

/// <summary>Gives each test a topic name and a backup directory of its own.</summary>
public abstract class BackupTestBase(CliCluster cli, ClusterPair clusters) : IClassFixture<ClusterPair>
{
    protected TestCluster Source => clusters.Source;

    protected TestCluster Target => clusters.Target;

    protected string Topic { get; } = cli.NewName();

    protected string Folder { get; } = Path.Combine(cli.Folder, cli.NewName());

    protected string[] RecordFiles => [.. Directory.GetFiles(Path.Combine(Folder, "records"), "*", SearchOption.AllDirectories).Order()];

    protected Task<CliResult> TryCreateAsync(string options = "") =>
        CliCluster.RunAsync($"backup create {Folder} --topic {Topic} -b {Source.Servers} {options}");

    protected Task<CliResult> TryRestoreAsync(string options = "") => CliCluster.RunAsync($"backup restore {Folder} -b {Target.Servers} {options}");

    protected async Task<CliResult> CreateAsync(string options = "") => Succeeded(await TryCreateAsync(options));

    protected async Task<CliResult> RestoreAsync(string options = "") => Succeeded(await TryRestoreAsync(options));

    protected Task SendAsync(params string[] values) => Source.SendAsync([.. values.Select(value => TestCluster.Record(Topic, 0, value))]);

    private static CliResult Succeeded(CliResult result)
    {
        Assert.True(result.ExitCode == 0, result.Errors);
        return result;
    }
}

using System.Diagnostics;
using Platform.Tests.Cli;

namespace Platform.Tests.Backups;

/// <summary>Gives each test a topic name and a backup directory of its own.</summary>
public abstract class BackupTestBase(CliCluster cli, ClusterPair clusters) : IClassFixture<ClusterPair>
{
    protected CliCluster Cli { get; } = cli;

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

    /// <summary>Runs another Kafka client, which must succeed, and returns its output.</summary>
    protected static async Task<string> RunProgramAsync(params string[] command)
    {
        using var process = Process.Start(new ProcessStartInfo("timeout", ["120", .. command]) { RedirectStandardOutput = true })!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.Equal(0, process.ExitCode);
        return output;
    }

    private static CliResult Succeeded(CliResult result)
    {
        Assert.True(result.ExitCode == 0, result.Errors);
        return result;
    }
}

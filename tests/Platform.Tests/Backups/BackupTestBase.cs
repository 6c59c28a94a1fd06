using Platform.Tests.Cli;

namespace Platform.Tests.Backups;

/// <summary>Gives each test a topic name and a backup directory of its own.</summary>
public abstract class BackupTestBase(CliFolder cli, ClusterPair clusters)
    : IClassFixture<CliFolder>, IClassFixture<ClusterPair>
{
    protected CliFolder Cli { get; } = cli;

    protected BackupCluster Source => clusters.Source;

    protected BackupCluster Target => clusters.Target;

    protected string Topic { get; } = cli.NewName();

    protected string Folder { get; } = Path.Combine(cli.Folder, cli.NewName());

    protected string[] RecordFiles => [.. Directory.GetFiles(Path.Combine(Folder, "records"), "*", SearchOption.AllDirectories).Order()];

    protected Task<CommandResult> TryCreateAsync(string options = "") =>
        CliCluster.RunAsync($"backup create {Folder} --topic {Topic} -b {Source.Servers} {options}");

    protected Task<CommandResult> TryRestoreAsync(string options = "") => CliCluster.RunAsync($"backup restore {Folder} -b {Target.Servers} {options}");

    protected async Task<CommandResult> CreateAsync(string options = "") => Succeeded(await TryCreateAsync(options));

    protected async Task<CommandResult> RestoreAsync(string options = "") => Succeeded(await TryRestoreAsync(options));

    protected Task SendAsync(params string[] values) => Source.SendAsync([.. values.Select(value => BackupCluster.Record(Topic, 0, value))]);

    /// <summary>Runs another Kafka client, which must succeed, and returns its output.</summary>
    protected static Task<string> RunProgramAsync(string program, params string[] arguments) =>
        new TestCommand(program, arguments).SucceedAsync();

    private static CommandResult Succeeded(CommandResult result)
    {
        Assert.True(result.ExitCode == 0, result.Errors);
        return result;
    }
}

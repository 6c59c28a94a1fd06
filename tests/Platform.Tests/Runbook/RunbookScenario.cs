using System.Collections.Concurrent;
using System.Reflection;
using Platform.Tests.Cli;
using Platform.Tests.Recovery;

namespace Platform.Tests.Runbook;

/// <summary>Names the heading of docs/operations/runbook.md that a scenario covers.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class SectionAttribute(string heading) : Attribute
{
    public string Heading => heading;
}

[CollectionDefinition(nameof(RunbookCollection))]
public sealed class RunbookCollection : ICollectionFixture<CliCluster>;

/// <summary>Causes the symptom of one runbook section, and runs the section's commands unchanged in bash. To cover a new section, derive a
/// class with a <see cref="SectionAttribute"/>. It fails unless it runs every code block of the section.</summary>
[Collection(nameof(RunbookCollection))]
[Trait("Suite", "Slow")]
public abstract class RunbookScenario(CliCluster dev)
{
    private readonly ConcurrentBag<string> _blocksRun = [];
    private readonly string _home = Directory.CreateDirectory(Path.Combine(dev.Folder, dev.NewName())).FullName;

    /// <summary>A running `platform dev`, which other tests share. <see cref="TestNodes"/> is a cluster that a scenario may break.</summary>
    protected CliCluster Dev => dev;

    /// <summary>The shell variables that the reader sets.</summary>
    protected Dictionary<string, string> Variables { get; } = [];

    private string[] Blocks => RunbookPage.Sections[GetType().GetCustomAttribute<SectionAttribute>()!.Heading];

    [Fact]
    public async Task Every_command_of_the_section_runs_and_the_cluster_recovers()
    {
        await UseClusterAsync(dev.Servers);

        await PlayAsync();

        Assert.Empty(Blocks.Except(_blocksRun));
    }

    protected abstract Task PlayAsync();

    /// <summary>Points the commands' current profile at a cluster. At first it is <see cref="Dev"/>.</summary>
    protected async Task UseClusterAsync(string servers)
    {
        await CliCluster.SucceedInAsync(
            _home, $"profiles set runbook -b {servers} --schema-registry {dev.Registry} --connect {dev.Connect}");
        await CliCluster.SucceedInAsync(_home, "profiles use runbook");
    }

    /// <summary>Runs a code block, and returns its standard output. Every command in it must succeed.</summary>
    /// <param name="number">The position of the block in its section, from 1.</param>
    /// <param name="node">The node in whose folder the block runs, if it needs one.</param>
    protected async Task<string> RunBlockAsync(int number, TestNode? node = null)
    {
        var block = Blocks[number - 1];
        var shell = TestCommand.Bash($"set -uo pipefail\n{block}") with
        {
            WorkingDirectory = node?.Folder ?? _home,
            Variables = [$"{CliCluster.ConfigHome}={_home}"],
        };
        var output = await shell.WithVariables(Variables).SucceedAsync();
        _blocksRun.Add(block);
        return output;
    }
}

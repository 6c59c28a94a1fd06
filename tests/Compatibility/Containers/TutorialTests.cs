using System.Text.RegularExpressions;

namespace Platform.Compatibility.Containers;

/// <summary>docs/getting-started/tutorial.md runs unchanged in one shell, in a network namespace where its fixed ports are free.</summary>
[Trait("Suite", "Slow")]
public sealed partial class TutorialTests
{
    private const string StepMarker = "=== step ===\n";

    /// <summary>The script starts about 25 processes, and takes a minute on an idle machine.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);

    [Fact, Requires(Need.Root)]
    public async Task Every_step_succeeds_and_prints_what_the_page_shows()
    {
        var page = Manual.Read("tutorial.md");
        var steps = Step().Matches(page);
        await using var network = await ContainerNetwork.CreateAsync();
        var host = await network.AddAsync("laptop");
        var script = string.Concat(steps.Select(step => $"printf '{StepMarker}'\n{step.Groups["commands"].Value}"));

        var outputs = (await host.ShellAsync(script, limit: TimeLimit)).Split(StepMarker)[1..];

        Assert.Equal(page.Split("```sh").Length - 1, outputs.Length);
        foreach (var (step, output) in steps.Zip(outputs).Where(pair => pair.First.Groups["output"].Success))
            Assert.Equal(step.Groups["output"].Value, output);
    }

    [GeneratedRegex("```sh\n(?<commands>.*?)```\n(```text\n(?<output>.*?)```)?", RegexOptions.Singleline)]
    private static partial Regex Step();
}

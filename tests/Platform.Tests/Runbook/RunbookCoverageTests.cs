using System.Reflection;

namespace Platform.Tests.Runbook;

/// <summary>No command of docs/operations/runbook.md can escape the scenarios.</summary>
public sealed class RunbookCoverageTests
{
    [Fact]
    public void Every_section_has_a_scenario()
    {
        var scenarios = typeof(RunbookScenario).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(RunbookScenario)));

        Assert.Equal(RunbookPage.Sections.Keys.Order(), scenarios.Select(type => type.GetCustomAttribute<SectionAttribute>()?.Heading).Order());
    }

    [Fact]
    public void Every_command_is_in_a_bash_block_of_a_section()
    {
        Assert.DoesNotContain("```", RunbookPage.Prose);
        Assert.DoesNotMatch(@"\bplatform [a-z]", RunbookPage.Prose);
        Assert.Equal(RunbookPage.BlocksOf(RunbookPage.Text), RunbookPage.Sections.Values.SelectMany(blocks => blocks));
    }
}

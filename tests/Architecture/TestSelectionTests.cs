namespace Platform.Architecture;

public sealed class TestSelectionTests
{
    [Theory]
    [InlineData(null, RequirementKind.System, true, TestAction.Run)]
    [InlineData(null, RequirementKind.System, false, TestAction.Skip)]
    [InlineData(null, RequirementKind.Program, true, TestAction.Defer)]
    [InlineData("sdk", RequirementKind.Program, true, TestAction.Omit)]
    [InlineData("programs", RequirementKind.Program, true, TestAction.Run)]
    [InlineData("programs", RequirementKind.Program, false, TestAction.Skip)]
    public void A_test_runs_if_its_tier_is_selected_and_its_requirement_is_met(
        string? tiers, RequirementKind kind, bool isMet, TestAction expected) =>
        Assert.Equal(expected, TestSelection.Parse(tiers, false).Decide([], [new(kind, "", () => isMet)]).Action);

    [Theory]
    [InlineData(RequirementKind.Program, TestAction.Fail)]
    [InlineData(RequirementKind.Data, TestAction.Skip)]
    public void A_strict_run_fails_without_a_program(RequirementKind kind, TestAction expected) =>
        Assert.Equal(expected, TestSelection.Parse("all", true).Decide([], [new(kind, "", () => false)]).Action);

    [Theory]
    [InlineData("sdk")]
    [InlineData("slow", "Slow")]
    [InlineData("long", "Slow", "Long")]
    public void A_test_is_in_exactly_one_tier(string expected, params string[] suites)
    {
        string[] tiers = ["sdk", "programs", "slow", "long"];

        var running = tiers.Where(tier => TestSelection.Parse(tier, true).Decide(suites, []).Action == TestAction.Run);

        Assert.Equal([expected], running);
    }

    [Fact]
    public void A_skipped_test_says_how_to_run_it() => Assert.Equal(
        "Needs kcat (install with tests/setup.sh). Run it with ./test.sh --all.",
        TestSelection.Parse(null, false).Decide(["Slow"], [Requirement.Of(Need.Kcat)]).Reason);

    [Fact]
    public void An_unknown_tier_is_rejected() =>
        Assert.Contains("'fast'", Assert.Throws<ArgumentException>(() => TestSelection.Parse("fast", false)).Message);
}

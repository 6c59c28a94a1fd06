namespace Platform.Testing;

/// <summary>Decides which tests a run executes.</summary>
/// <param name="Named">The tiers in TEST_TIERS. Null for a plain <c>dotnet test</c>.</param>
/// <param name="IsStrict">True if a missing program fails its tests instead of skipping them.</param>
public sealed record TestSelection(Tier? Named, bool IsStrict)
{
    public static TestSelection Current => Parse(
        Environment.GetEnvironmentVariable("TEST_TIERS"), Environment.GetEnvironmentVariable("TEST_STRICT") == "1");

    public Tier Tiers => Named ?? Tier.Sdk;

    public static TestSelection Parse(string? tiers, bool isStrict)
    {
        if (string.IsNullOrEmpty(tiers))
            return new TestSelection(Named: null, isStrict);
        if (Enum.TryParse<Tier>(tiers, ignoreCase: true, out var named) && !tiers.Any(char.IsDigit))
            return new TestSelection(named, isStrict);
        throw new ArgumentException($"TEST_TIERS is '{tiers}'. Use 'all', or a list such as 'sdk,programs,slow,long'.");
    }

    /// <param name="suites">The values of the test's Suite traits.</param>
    /// <param name="requirements">The requirements of the test and its class.</param>
    public TestDecision Decide(IReadOnlyList<string> suites, IReadOnlyList<Requirement> requirements)
    {
        var (tier, command) = TierOf(suites, requirements);
        if (!Tiers.HasFlag(tier))
        {
            // A script that names its tiers runs the others separately, so these tests must not count as skipped.
            if (Named is not null)
                return new TestDecision(TestAction.Omit);
            var reasons = requirements.Select(requirement => requirement.Reason).Distinct();
            return new TestDecision(TestAction.Defer, string.Join(' ', [.. reasons, $"Run it with {command}."]));
        }

        var missing = requirements.Where(requirement => !requirement.IsMet).ToList();
        if (missing.Count == 0)
            return new TestDecision(TestAction.Run);
        var fails = IsStrict && missing.Exists(requirement => requirement.Kind != RequirementKind.Data);
        return new TestDecision(
            fails ? TestAction.Fail : TestAction.Skip, string.Join(' ', missing.Select(one => one.Reason)));
    }

    private static (Tier Tier, string Command) TierOf(IReadOnlyList<string> suites, IReadOnlyList<Requirement> needs)
    {
        if (suites.Contains(nameof(Tier.Long)))
            return (Tier.Long, "./test.sh --long");
        if (suites.Contains(nameof(Tier.Slow)))
            return (Tier.Slow, "./test.sh --all");
        if (needs.Any(requirement => requirement.Kind != RequirementKind.System))
            return (Tier.Programs, "./test.sh");
        return (Tier.Sdk, "dotnet test");
    }
}

public enum TestAction
{
    Run,
    Omit,

    /// <summary>A plain run leaves the test to a script. Thousands of skips would hide the result.</summary>
    Defer,
    Skip,
    Fail,
}

public sealed record TestDecision(TestAction Action, string Reason = "");

using Platform.Cluster.Diagnosis;

namespace Platform.Operations.Explanations;

/// <summary>Why something is as it is, or a part of the answer.</summary>
/// <param name="RuleId">Name of the rule that found it; stable.</param>
/// <param name="Answer">One sentence with numbers.</param>
/// <param name="NextStep">What to do about it; empty when there is nothing to do.</param>
/// <param name="Share">The part of what was asked about that it explains, from 0 to 1.</param>
public sealed record Cause(string RuleId, string Answer, string NextStep, double Share)
{
    /// <summary>What the answer rests on.</summary>
    public IReadOnlyList<Evidence> Evidence { get; init; } = [];

    /// <summary>The actions that remove the cause; empty if the fix is in the application.</summary>
    public IReadOnlyList<Repair> Repairs { get; init; } = [];
}

/// <summary>One fact behind an answer.</summary>
/// <param name="Fact">What was looked at.</param>
/// <param name="Value">What was found.</param>
/// <param name="Normal">What it would be if this were not the cause; empty where that says nothing.</param>
public sealed record Evidence(string Fact, string Value, string Normal = "");

/// <summary>The answer to "Why?".</summary>
/// <param name="Causes">The likeliest first, at most three; none when no rule knows, or nothing is wrong.</param>
/// <param name="RuledOut">What was looked for and is not the reason.</param>
public sealed record Explanation(IReadOnlyList<Cause> Causes, IReadOnlyList<string> RuledOut)
{
    /// <summary>There is nothing to explain.</summary>
    public static Explanation None { get; } = new([], []);
}

namespace Platform.Operations.Explanations;

/// <summary>A rule that may know the reason.</summary>
/// <param name="Explain">The cause, or null when it is not this one.</param>
/// <param name="RuledOut">What is well when it is not; empty where that says nothing.</param>
internal sealed record Rule<TFacts>(Func<TFacts, Cause?> Explain, string RuledOut)
{
    /// <summary>True when another finding says the opposite of <see cref="RuledOut"/>, which is then left out.</summary>
    public Func<TFacts, bool> IsInDoubt { get; init; } = static _ => false;
}

/// <summary>Answers one question by rules that stand in the order of how much they explain.</summary>
internal static class Rules
{
    private const int MaxCauses = 3;

    /// <summary>Asks all of them.</summary>
    /// <param name="rules">The rules.</param>
    /// <param name="facts">What is known.</param>
    /// <param name="minShare">A cause that explains less than this comes after those that explain more.</param>
    public static Explanation Explain<TFacts>(this IEnumerable<Rule<TFacts>> rules, TFacts facts, double minShare = 0)
    {
        var found = rules.Select(rule => (RuledOut: rule.IsInDoubt(facts) ? "" : rule.RuledOut, Cause: rule.Explain(facts))).ToList();
        var causes = found.Select(static each => each.Cause).OfType<Cause>()
            .OrderByDescending(cause => cause.Share >= minShare).Take(MaxCauses);
        return new([.. causes], [.. found.Where(static each => each.Cause is null && each.RuledOut.Length > 0).Select(static each => each.RuledOut)]);
    }
}

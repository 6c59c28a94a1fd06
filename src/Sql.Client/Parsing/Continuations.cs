using Antlr4.Runtime;
using Antlr4.Runtime.Atn;

namespace Platform.Sql.Parsing;

/// <summary>A token that may come next.</summary>
/// <param name="TokenType">The type of the token.</param>
/// <param name="Rules">The rules that would start with this token, from the outermost to the innermost.</param>
/// <param name="IsOperator">Whether the token would continue a complete expression.</param>
internal sealed record Continuation(int TokenType, IReadOnlyList<int> Rules, bool IsOperator);

/// <summary>The first token that no statement can have, what could be in its place, and what could be in the place of the token before it.</summary>
internal sealed record Mismatch(int Index, IReadOnlyList<Continuation> Expected, IReadOnlyList<Continuation> ExpectedBefore);

/// <summary>
/// Follows all paths through the grammar at once. ANTLR reports the tokens that it expected at the start of a failed choice, which may be far
/// from the mistake. This finds the exact token.
/// </summary>
internal static class Continuations
{
    private static readonly int[] OperatorRules =
    [
        SqlParser.RULE_expression, SqlParser.RULE_conjunction, SqlParser.RULE_concatenation, SqlParser.RULE_sum, SqlParser.RULE_product,
    ];

    /// <summary>Returns null if the tokens match the rule.</summary>
    public static Mismatch? FindMismatch(IReadOnlyList<IToken> tokens, int rule)
    {
        List<Path> paths = [new(SqlParser._ATN.ruleToStartState[rule], null)];
        List<Step> before = [];
        for (var index = 0; index < tokens.Count; index++)
        {
            var steps = StepsFrom(paths, index);
            var type = tokens[index].Type;
            paths = [.. steps.Where(step => step.Transition.Label.Contains(type)).Select(step => new Path(step.Transition.target, step.Caller))];
            if (paths.Count == 0)
                return new Mismatch(index, Describe(steps, index), Describe(before, index - 1));
            before = steps;
        }
        return null;
    }

    // Enters and leaves rules until each path is about to consume a token.
    private static List<Step> StepsFrom(List<Path> paths, int index)
    {
        var steps = new List<Step>();
        var visited = new HashSet<Path>();
        var pending = new Stack<Path>(paths);
        while (pending.TryPop(out var path))
        {
            if (!visited.Add(path))
                continue;
            if (path.State is RuleStopState)
            {
                if (path.Caller is { } caller)
                    pending.Push(new Path(caller.Transition.followState, caller.Parent));
                continue;
            }
            for (var number = path.State.NumberOfTransitions - 1; number >= 0; number--)
            {
                var transition = path.State.Transition(number);
                if (transition is RuleTransition call)
                    pending.Push(new Path(call.target, new Call(call, index, path.Caller)));
                else if (transition.IsEpsilon)
                    pending.Push(path with { State = transition.target });
                else
                    steps.Add(new Step(transition, path.Caller));
            }
        }
        return steps;
    }

    private static List<Continuation> Describe(List<Step> steps, int index)
    {
        var continuations = new List<Continuation>();
        foreach (var step in steps)
        {
            var rules = new List<int>();
            for (var call = step.Caller; call?.TokenIndex == index; call = call.Parent)
                rules.Insert(0, call.Transition.target.ruleIndex);
            var isOperator = rules is [SqlParser.RULE_predicate or SqlParser.RULE_suffix]
                || (rules.Count == 0 && OperatorRules.Contains(step.Transition.target.ruleIndex));
            continuations.AddRange(step.Transition.Label.ToList().Select(type => new Continuation(type, rules, isOperator)));
        }
        return continuations;
    }

    private readonly record struct Path(ATNState State, Call? Caller);

    private readonly record struct Step(Transition Transition, Call? Caller);

    /// <summary>A rule that was entered at a token. Calls are compared by identity, which keeps paths cheap to hash.</summary>
    private sealed class Call(RuleTransition transition, int tokenIndex, Call? parent)
    {
        public RuleTransition Transition => transition;

        public int TokenIndex => tokenIndex;

        public Call? Parent => parent;
    }
}

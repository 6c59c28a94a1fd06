using Platform.Sql.Types;

namespace Platform.Sql.Functions;

/// <summary>Nested lambdas multiply their work. This limits the time and memory of the outermost call on the current thread.</summary>
internal static class LambdaBudget
{
    /// <summary>The values that all invocations may return together.</summary>
    private const long MaxValues = 10_000_000;

    /// <summary>Text and bytes of this length count as one value.</summary>
    private const int LengthPerValue = 16;

    private const long MaxMilliseconds = 5000;

    [ThreadStatic]
    private static int t_depth;

    [ThreadStatic]
    private static long t_remainingValues;

    [ThreadStatic]
    private static long t_deadline;

    public static void Enter()
    {
        if (t_depth++ > 0)
            return;
        t_remainingValues = MaxValues;
        t_deadline = Environment.TickCount64 + MaxMilliseconds;
    }

    public static void Exit() => t_depth--;

    public static void Charge(Value result)
    {
        Count(result);
        if (Environment.TickCount64 > t_deadline)
            throw new EvaluationException($"The lambdas of the expression took longer than the limit of {MaxMilliseconds} ms.");
    }

    private static void Count(Value value)
    {
        t_remainingValues -= value.Kind switch
        {
            ValueKind.String => 1 + (value.AsString().Length / LengthPerValue),
            ValueKind.Bytes => 1 + (value.AsBytes().Length / LengthPerValue),
            _ => 1,
        };
        if (t_remainingValues < 0)
            throw new EvaluationException($"The lambdas of the expression returned more than the limit of {MaxValues} values.");
        if (value.Kind == ValueKind.Array)
        {
            foreach (var item in value.AsArray().Span)
                Count(item);
        }
        else if (value.Kind == ValueKind.Map)
        {
            foreach (var (key, item) in value.AsMap().Span)
            {
                Count(key);
                Count(item);
            }
        }
    }
}

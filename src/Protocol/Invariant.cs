using System.Diagnostics.CodeAnalysis;

namespace Platform.Protocol;

/// <summary>Checks the conditions that the code relies on, in every build configuration.</summary>
internal static class Invariant
{
    /// <summary>
    /// True if <c>PLATFORM_CHECK_INVARIANTS</c> is 1, as in tests, the simulator and the campaigns. A check that costs
    /// more than a few comparisons runs only then.
    /// </summary>
    public static bool ChecksAll { get; } = Environment.GetEnvironmentVariable("PLATFORM_CHECK_INVARIANTS") == "1";

    /// <summary>Receives each violation before a catch block can hide it. The test framework sets it.</summary>
    public static Action<Exception>? Observer { get; set; }

    /// <summary>Pass a constant message. To format one, test the condition first and call <see cref="Fail"/>.</summary>
    /// <exception cref="InvariantViolationException">The condition is false.</exception>
    public static void Check([DoesNotReturnIf(false)] bool condition, string violation)
    {
        if (!condition)
            Fail(violation);
    }

    /// <exception cref="InvariantViolationException">Always.</exception>
    [DoesNotReturn]
    public static void Fail(string violation) => throw Report(violation);

    /// <summary>Reports a violation. The caller stops the affected component, and throws the result.</summary>
    public static InvariantViolationException Report(string violation)
    {
        var error = new InvariantViolationException(violation);
        // A process that a test or a campaign has started must not recover unnoticed.
        if (Observer is null && ChecksAll)
            Environment.FailFast(error.Message);
        Observer?.Invoke(error);
        return error;
    }
}

/// <summary>The code has reached a state that its design excludes. No input or hardware fault can cause this.</summary>
internal sealed class InvariantViolationException(string violation)
    : Exception($"Invariant violated: {violation} This is a bug in Platform. Report it with this log.");

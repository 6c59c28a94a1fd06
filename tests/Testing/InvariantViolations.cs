using System.Collections.Concurrent;

namespace Platform.Testing;

/// <summary>Collects violated invariants, so that the test run fails even if the product catches them.</summary>
public static class InvariantViolations
{
    private static readonly ConcurrentQueue<string> Unexpected = new();
    private static readonly AsyncLocal<ConcurrentQueue<string>?> Expected = new();

    /// <summary>Runs code that must violate an invariant and throw, and returns the violation.</summary>
    public static string Expect(Action violate)
    {
        var violations = new ConcurrentQueue<string>();
        Expected.Value = violations;
        try
        {
            Assert.ThrowsAny<Exception>(violate);
            return Assert.Single(violations);
        }
        finally
        {
            Expected.Value = null;
        }
    }

    internal static void Observe() => Invariant.Observer = static violation =>
        (Expected.Value ?? Unexpected).Enqueue($"{violation.Message}\n{Environment.StackTrace}");

    /// <summary>The first unexpected violation since the last call, or null.</summary>
    internal static string? Take()
    {
        if (!Unexpected.TryDequeue(out var first))
            return null;
        Unexpected.Clear();
        return $"In this test collection or a concurrent one: {first}";
    }
}

using System.Text.RegularExpressions;

namespace Platform.Connect.Rest;

/// <summary>Shortens the trace of a connector or task for display. It reads the formats of .NET and of Java.</summary>
internal static partial class FailureTrace
{
    private const string CausedBy = "Caused by: ";

    /// <summary>The lines that are not stack frames, from the outermost exception to the innermost.</summary>
    public static IReadOnlyList<string> Messages(string trace) =>
        [.. trace.ReplaceLineEndings("\n").Split('\n').Where(line => line.Length > 0 && !char.IsWhiteSpace(line[0]) && line[0] != '-')];

    /// <summary>The line that explains the most.</summary>
    public static string RootCause(string trace)
    {
        if (Messages(trace) is not [var first, ..] messages)
            return trace.Trim();
        // Platform's workers start with the explanation. Apache Kafka's start with a wrapper, such as "Tolerance exceeded in error handler".
        if (!ExceptionType().IsMatch(first))
            return first;
        var innermost = messages.LastOrDefault(line => line.StartsWith(CausedBy, StringComparison.Ordinal))?[CausedBy.Length..] ?? first;
        return ExceptionType().Replace(innermost, "") is { Length: > 0 } message ? message : innermost;
    }

    [GeneratedRegex(@"^(\w+\.)+[\w$]*(Exception|Error)(: |$)")]
    private static partial Regex ExceptionType();
}

using System.Text.RegularExpressions;

namespace Platform.Protocol.JavaRegex;

/// <summary>Patterns and replacements of rules, as people wrote them for Java. They are tried on names that others made up: no search may take
/// for ever.</summary>
internal static partial class JavaPattern
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>Reads a pattern that must fit a whole name. $ alone would pass over a line's end.</summary>
    /// <exception cref="ArgumentException">It cannot be used.</exception>
    public static Regex Whole(string pattern) => Compile($@"\A(?:{JavaRegexTranslator.Translate(pattern)})\z");

    /// <summary>Reads a pattern that may fit anywhere.</summary>
    /// <exception cref="ArgumentException">It cannot be used.</exception>
    public static Regex Read(string pattern) => Compile(JavaRegexTranslator.Translate(pattern));

    private static Regex Compile(string pattern)
    {
        try
        {
            return new Regex(pattern, RegexOptions.CultureInvariant | RegexOptions.NonBacktracking);
        }
        catch (NotSupportedException)
        {
            return new Regex(pattern, RegexOptions.CultureInvariant, Patience);
        }
    }

    /// <summary>What a replacement stands for: \x is x, ${name} a group; of $12 as much is a number as there are groups, and what names none
    /// stays as it is.</summary>
    public static string Expand(string replacement, GroupCollection groups) =>
        Reference().Replace(replacement, reference => Resolve(reference.Value, groups));

    private static string Resolve(string reference, GroupCollection groups)
    {
        if (reference[0] == '\\')
            return reference[1..];
        if (reference[1] == '{')
            return groups[reference[2..^1]].Value;
        // A named group is also among the numbered ones.
        var numbered = groups.Keys.Count(name => char.IsAsciiDigit(name[0]));
        for (var end = reference.Length; end > 1; end--)
            if (int.TryParse(reference.AsSpan(1, end - 1), out var number) && number < numbered)
                return groups[number].Value + reference[end..];
        return reference;
    }

    [GeneratedRegex(@"\\.|\$\{\w+\}|\$\d+")]
    private static partial Regex Reference();
}

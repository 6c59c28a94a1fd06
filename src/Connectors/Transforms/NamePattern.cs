using System.Text.RegularExpressions;
using Platform.Protocol.JavaRegex;

namespace Platform.Connectors.Transforms;

/// <summary>A Java regular expression for topic names. It caches its results, because a task sees few distinct names.</summary>
internal sealed partial class NamePattern(string pattern)
{
    private const int MaxCachedNames = 10_000;

    private readonly Regex _whole = JavaPattern.Whole(pattern);
    private readonly Regex _anywhere = JavaPattern.Read(pattern);
    private readonly Dictionary<(string Name, string Replacement), string?> _results = [];

    public static ConfigKey<NamePattern> Key(string name, string documentation, string? defaultValue = null) =>
        ConfigKey.String(name, documentation, defaultValue).Select(text => new NamePattern(text));

    /// <summary>Returns null unless the pattern matches the whole name.</summary>
    public string? Replace(string name, string replacement)
    {
        if (_results.TryGetValue((name, replacement), out var result))
            return result;
        if (_results.Count >= MaxCachedNames)
            _results.Clear();
        try
        {
            return _results[(name, replacement)] = _whole.IsMatch(name) ? ReplaceFirst(name, replacement) : null;
        }
        catch (RegexMatchTimeoutException)
        {
            throw new DataException($"The regular expression '{pattern}' timed out. Simplify it.");
        }
    }

    [GeneratedRegex(@"\\.|\$\{(?<group>[a-zA-Z]\w*)\}|\$(?<group>[0-9])|(?<group>[$\\])")]
    private static partial Regex Reference();

    // Kafka replaces the first match, which can be shorter than the whole name.
    private string ReplaceFirst(string name, string replacement)
    {
        var references = Reference().Matches(replacement).Where(reference => reference.Groups["group"].Success);
        if (references.FirstOrDefault(reference => _anywhere.GroupNumberFromName(reference.Groups["group"].Value) < 0) is { } unknown)
            throw new DataException($"'{unknown.Value}' in the replacement '{replacement}' is not a group of the regular expression '{pattern}'.");
        var match = _anywhere.Match(name);
        return string.Concat(name.AsSpan(0, match.Index), JavaPattern.Expand(replacement, match.Groups), name.AsSpan(match.Index + match.Length));
    }
}

using System.Text.RegularExpressions;
using Platform.Protocol.JavaRegex;

namespace Platform.Cluster.Security;

/// <summary>
/// <c>ssl.principal.mapping.rules</c>: makes a user's name of the name in a certificate. Rules stand in a row, separated by commas, and
/// the first that fits the whole name decides: <c>RULE:pattern/replacement/</c>, with L or U at its end for lower or upper case, or
/// <c>DEFAULT</c> for the name as it is.
/// </summary>
public sealed partial class PrincipalMapping
{
    private readonly record struct Rule(Regex? Pattern, string Replacement, string Letters);

    private readonly IReadOnlyList<Rule> _rules;

    private PrincipalMapping(IReadOnlyList<Rule> rules) => _rules = rules;

    /// <summary>Reads the rules.</summary>
    /// <exception cref="FormatException">One of them means nothing, or there is none.</exception>
    public static PrincipalMapping Parse(string text)
    {
        var rules = new List<Rule>();
        for (var position = 0; position < text.Length;)
        {
            var item = Item().Match(text, position);
            if (!item.Success)
                throw new FormatException($"'{text[position..].Trim()}' must be DEFAULT or RULE:pattern/replacement/, optionally followed by L or U");
            if (item.Groups["rule"].Success)
                rules.Add(Compile(item));
            position += item.Length;
        }
        return rules.Count > 0 ? new(rules) : throw new FormatException(
            "there is no rule, so every certificate would be rejected; use DEFAULT to keep names unchanged");
    }

    /// <summary>The user's name; null when no rule fits, and so nobody of that name gets in.</summary>
    /// <param name="distinguishedName">The certificate's name as Java writes it.</param>
    public string? Map(string distinguishedName)
    {
        foreach (var rule in _rules)
            if (Apply(rule, distinguishedName) is { } user)
                return user.Length > 0 ? user : null;
        return null;
    }

    private static Rule Compile(Match item)
    {
        if (item.Groups["rule"].Value == "DEFAULT")
            return default;
        try
        {
            return new(JavaPattern.Whole(item.Groups["pattern"].Value), item.Groups["replacement"].Value, item.Groups["letters"].Value);
        }
        catch (ArgumentException e)
        {
            throw new FormatException($"the pattern of '{item.Groups["rule"].Value}' is invalid: {e.Message}", e);
        }
    }

    private static string? Apply(Rule rule, string name)
    {
        if (rule.Pattern is null)
            return name;
        var match = Match(rule.Pattern, name);
        if (!match.Success)
            return null;
        var user = JavaPattern.Expand(rule.Replacement, match.Groups);
        return rule.Letters switch { "L" => user.ToLowerInvariant(), "U" => user.ToUpperInvariant(), _ => user };
    }

    private static Match Match(Regex pattern, string name)
    {
        try
        {
            return pattern.Match(name);
        }
        catch (RegexMatchTimeoutException)
        {
            return System.Text.RegularExpressions.Match.Empty;
        }
    }

    [GeneratedRegex(@"\G\s*(?<rule>DEFAULT|RULE:(?<pattern>(\\.|[^\\/])*)/(?<replacement>(\\.|[^\\/])*)/(?<letters>[LU]?))?\s*(,|\z)")]
    private static partial Regex Item();
}

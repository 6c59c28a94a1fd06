using System.Globalization;
using System.Text.RegularExpressions;
using Platform.Protocol.JavaRegex;

namespace Platform.Cluster.Security;

/// <summary>
/// <c>sasl.kerberos.principal.to.local.rules</c>: makes a user's name of a Kerberos principal such as <c>kafka/host@REALM</c>. The first rule that
/// fits decides. <c>DEFAULT</c> takes the first part of principals of the own realm. <c>RULE:[n:format](pattern)s/from/to/g</c>, with /L or /U at its
/// end for lower or upper case, is for principals of n parts: in the format $0 is the realm, $1 and $2 are the parts, and the pattern must fit all of it.
/// </summary>
public sealed partial class KerberosNames
{
    private readonly IReadOnlyList<Rule> _rules;
    private readonly string? _ownRealm;

    private sealed record Rule(int Parts, string Format, Regex? Pattern, Regex? From, string To, bool IsRepeated, string Letters);

    private KerberosNames(IReadOnlyList<Rule> rules, string? ownRealm) => (_rules, _ownRealm) = (rules, ownRealm);

    /// <summary>Reads the rules.</summary>
    /// <param name="rules">One rule each.</param>
    /// <param name="ownRealm">Whose principals DEFAULT takes; null for none.</param>
    /// <exception cref="FormatException">One of them means nothing.</exception>
    public static KerberosNames Parse(IEnumerable<string> rules, string? ownRealm) => new([.. rules.Select(Read)], ownRealm);

    /// <summary>The user's name; null when no rule fits, or when the one that fits leaves a / or @ in it.</summary>
    public string? Map(string principal)
    {
        if (Principal().Match(principal) is not { Success: true } match)
            return null;
        string[] parts = [match.Groups["realm"].Value, match.Groups["first"].Value, .. match.Groups["second"].Captures.Select(part => part.Value)];
        try
        {
            var name = _rules.Select(rule => Apply(rule, parts)).FirstOrDefault(name => name is not null);
            return string.IsNullOrEmpty(name) || name.AsSpan().ContainsAny('/', '@') ? null : name;
        }
        catch (RegexMatchTimeoutException)
        {
            return null;
        }
    }

    private static Rule Read(string text)
    {
        if (RuleText().Match(text) is not { Success: true, Groups: var groups })
            throw new FormatException($"'{text}' must be DEFAULT or RULE:[n:format](pattern)s/from/to/g, optionally followed by /L or /U. A comma ends a rule");
        if (!groups["parts"].Success)
            return new(0, "", null, null, "", false, "");
        var parts = int.Parse(groups["parts"].Value, CultureInfo.InvariantCulture);
        if (FormatPart().Matches(groups["format"].Value).Any(part => !int.TryParse(part.ValueSpan[1..], out var number) || number > parts))
            throw new FormatException($"the format of '{text}' can use only $0 for the realm and $1 to ${parts} for the components of the principal");
        try
        {
            return new(parts, groups["format"].Value, Optional(groups["pattern"], JavaPattern.Whole), Optional(groups["from"], JavaPattern.Read),
                groups["to"].Value, groups["all"].Success, groups["letters"].Value);
        }
        catch (ArgumentException e)
        {
            throw new FormatException($"a pattern of '{text}' is invalid: {e.Message}", e);
        }
    }

    private static Regex? Optional(Group pattern, Func<string, Regex> read) => pattern.Success ? read(pattern.Value) : null;

    private string? Apply(Rule rule, string[] parts)
    {
        if (rule.Parts == 0)
            return parts[0] == _ownRealm ? parts[1] : null;
        if (rule.Parts != parts.Length - 1)
            return null;
        var name = FormatPart().Replace(rule.Format, part => parts[int.Parse(part.ValueSpan[1..], CultureInfo.InvariantCulture)]);
        return rule.Pattern?.IsMatch(name) == false ? null : InLetters(rule.Letters, Replaced(rule, name));
    }

    private static string Replaced(Rule rule, string name) => rule.From is null ? name
        : rule.From.Replace(name, match => JavaPattern.Expand(rule.To, match.Groups), rule.IsRepeated ? -1 : 1);

    private static string InLetters(string letters, string name) =>
        letters switch { "L" => name.ToLowerInvariant(), "U" => name.ToUpperInvariant(), _ => name };

    [GeneratedRegex(@"\A(?<first>[^/@]*)(/(?<second>[^/@]*))?@(?<realm>[^/@]*)\z")]
    private static partial Regex Principal();

    [GeneratedRegex(@"\A(DEFAULT|RULE:\[(?<parts>[1-9]):(?<format>[^\]]*)\](\((?<pattern>[^)]*)\))?"
        + @"(s/(?<from>[^/]*)/(?<to>[^/]*)/(?<all>g)?)?/?(?<letters>[LU])?)\z")]
    private static partial Regex RuleText();

    [GeneratedRegex(@"\$[0-9]*")]
    private static partial Regex FormatPart();
}

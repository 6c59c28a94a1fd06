using System.Collections.Frozen;
using System.Text;
using System.Text.RegularExpressions;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Json;

/// <summary>Compiles the ECMAScript patterns of JSON Schema. Registration, compatibility checks and validation all use it.</summary>
/// <remarks>.NET gives <c>\d</c>, <c>\w</c>, <c>\s</c>, <c>.</c> and <c>$</c> other meanings, and its ECMAScript option corrects only some.</remarks>
internal static class EcmaPattern
{
    /// <summary>The time that one pattern may take for one string.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(100);

    private const string Word = "A-Za-z0-9_";
    private const string SurrogatePair = @"[\ud800-\udbff][\udc00-\udfff]";

    /// <summary>The content of a character class for each shorthand. Negations are spelled out, so that they also work inside a class.</summary>
    private static readonly FrozenDictionary<string, string> Classes = new Dictionary<string, string>
    {
        [@"\d"] = "0-9",
        [@"\D"] = @"\0-/:-\uffff",
        [@"\w"] = Word,
        [@"\W"] = @"\0-/:-@\x5b-\x5e`{-\uffff",
        [@"\s"] = @"\t-\r \u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000\ufeff",
        [@"\S"] = @"\0-\x08\x0e-\x1f!-\u009f\u00a1-\u167f\u1681-\u1fff\u200b-\u2027\u202a-\u202e\u2030-\u205e\u2060-\u2fff\u3001-\ufefe\uff00-\uffff",
        [@"\p{Letter}"] = @"\p{L}",
        [@"\p{Uppercase_Letter}"] = @"\p{Lu}",
        [@"\p{Lowercase_Letter}"] = @"\p{Ll}",
        [@"\p{Number}"] = @"\p{N}",
        [@"\p{Decimal_Number}"] = @"\p{Nd}",
        [@"\p{digit}"] = @"\p{Nd}",
        [@"\p{ASCII}"] = @"\0-\x7f",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <exception cref="SchemaParseException">The pattern is not a regular expression.</exception>
    public static Regex Compile(string pattern)
    {
        // Patterns that only .NET understands, such as class subtraction, were always accepted.
        if (TryCompile(Translate(pattern), RegexOptions.None, out var regex) is null || TryCompile(pattern, RegexOptions.ECMAScript, out regex) is null)
            return regex!;
        return TryCompile(pattern, RegexOptions.None, out regex) is { } problem ? throw new SchemaParseException(problem) : regex!;
    }

    private static string? TryCompile(string pattern, RegexOptions options, out Regex? regex)
    {
        try
        {
            regex = new Regex(pattern, options, Timeout);
            return null;
        }
        catch (ArgumentException error)
        {
            regex = null;
            return error.Message;
        }
    }

    private static string Translate(string pattern)
    {
        var result = new StringBuilder();
        var isInClass = false;
        var previous = "";
        for (var position = 0; position < pattern.Length;)
        {
            var token = NextToken(pattern.AsSpan(position), isInClass).ToString();
            position += token.Length;
            result.Append(isInClass ? TranslateInClass(token, previous, pattern.AsSpan(position)) : TranslateOutsideClass(token));
            isInClass = isInClass ? token != "]" : token == "[";
            previous = token;
        }
        return result.ToString();
    }

    private static ReadOnlySpan<char> NextToken(ReadOnlySpan<char> rest, bool isInClass) => rest switch
    {
        [] => rest,
        ['\\', 'p' or 'P' or 'u', '{', ..] when rest.Contains('}') => rest[..(rest.IndexOf('}') + 1)],
        ['\\', _, ..] => rest[..2],
        ['[', '^', ']', ..] when !isInClass => rest[..3],
        ['[', ']', ..] when !isInClass => rest[..2],
        [var high, var low, ..] when char.IsSurrogatePair(high, low) => rest[..2],
        _ => rest[..1],
    };

    private static string TranslateInClass(string token, string previous, ReadOnlySpan<char> rest) => token switch
    {
        // Next to a shorthand, as in [\w-.], a hyphen is a literal.
        "-" when Classes.ContainsKey(previous) || Classes.ContainsKey(NextToken(rest, isInClass: true).ToString()) => @"\x2d",
        @"\_" => "_",
        _ => Classes.GetValueOrDefault(token, token),
    };

    private static string TranslateOutsideClass(string token) => token switch
    {
        _ when Classes.TryGetValue(token, out var characters) => $"[{characters}]",
        "$" => @"\z",
        "." => $@"(?>{SurrogatePair}|[^\n\r\u2028\u2029])",
        "[^]" => @"[\s\S]",
        "[]" => "(?!)",
        @"\b" => $"(?:(?<=[{Word}])(?![{Word}])|(?<![{Word}])(?=[{Word}]))",
        @"\B" => $"(?:(?<=[{Word}])(?=[{Word}])|(?<![{Word}])(?![{Word}]))",
        @"\_" => "_",
        ['\\', 'u', '{', .. var hex, '}'] when int.TryParse(hex, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var code) && Rune.IsValid(code) =>
            $"(?:{Regex.Escape(new Rune(code).ToString())})",
        [var high, _] when char.IsHighSurrogate(high) => $"(?:{token})",
        _ => token,
    };
}

using System.Text;
using System.Text.RegularExpressions;
using Platform.Protocol.JavaRegex;

namespace Platform.Connectors.Datagen;

/// <summary>Generates strings that match a regular expression of literals, classes, groups, alternatives and quantifiers.</summary>
internal sealed partial class RegexGenerator
{
    /// <summary>The most repetitions that an open quantifier adds to its minimum.</summary>
    private const int OpenRepetitions = 8;

    private static readonly string[] Printable = [.. Enumerable.Range(' ', 95).Select(code => $"{(char)code}")];

    private readonly string _pattern;
    private readonly Random _random;
    private readonly Func<int, int> _count;
    private readonly Action<StringBuilder> _root;
    private int _position;

    /// <summary>Compiles a pattern. <paramref name="count"/> gets each number of repetitions, and throws when the record is too large.</summary>
    public RegexGenerator(string pattern, Random random, Func<int, int> count)
    {
        _pattern = pattern;
        _random = random;
        _count = count;
        try
        {
            // This checks the syntax and limits the nesting.
            JavaPattern.Read(pattern);
        }
        catch (ArgumentException error)
        {
            throw new FormatException($"the regex '{pattern}' is invalid: {error.Message}");
        }
        _root = ReadAlternatives();
    }

    public string Next()
    {
        var text = new StringBuilder();
        _root(text);
        return text.ToString();
    }

    [GeneratedRegex(@"\G(?:\[\^?\]?(?:\\.|[^\]\\])*\]|\\[pP]\{\w+\}|\\[dDsSwW]|\.)")]
    private static partial Regex CharacterClass();

    [GeneratedRegex(@"\G(?:(?<sign>[*+?])|\{(?<min>[0-9]{1,5})(?<comma>,(?<max>[0-9]{1,5})?)?\})[?+]?")]
    private static partial Regex Quantifier();

    private bool Take(string token)
    {
        var isNext = _pattern.AsSpan(_position).StartsWith(token);
        _position += isNext ? token.Length : 0;
        return isNext;
    }

    private Action<StringBuilder> ReadAlternatives()
    {
        List<List<Action<StringBuilder>>> alternatives = [[]];
        while (_position < _pattern.Length && !Take(")"))
        {
            if (Take("|"))
                alternatives.Add([]);
            else if (!Take("^") && !Take("$"))
                alternatives[^1].Add(Repeat(ReadAtom()));
        }
        return text => alternatives[_random.Next(alternatives.Count)].ForEach(part => part(text));
    }

    private Action<StringBuilder> ReadAtom()
    {
        if (Take("(?:") || (!_pattern.AsSpan(_position).StartsWith("(?") && Take("(")))
            return ReadAlternatives();
        if (CharacterClass().Match(_pattern, _position) is { Success: true } set)
        {
            _position += set.Length;
            var members = MembersOf(set.Value);
            return text => text.Append(members[_random.Next(members.Length)]);
        }
        var isEscaped = Take("\\");
        var literal = _pattern[_position++];
        if (isEscaped ? char.IsAsciiLetterOrDigit(literal) : literal is '(' or '{' or ']')
            throw Unsupported();
        return text => text.Append(literal);
    }

    private string[] MembersOf(string characterClass)
    {
        try
        {
            var candidates = Printable.Union(characterClass.Where(character => !char.IsSurrogate(character)).Select(character => $"{character}"));
            var regex = JavaPattern.Whole(characterClass);
            return candidates.Where(candidate => regex.IsMatch(candidate)).ToArray() is [_, ..] members ? members : throw Unsupported();
        }
        catch (ArgumentException)
        {
            throw Unsupported();
        }
    }

    private Action<StringBuilder> Repeat(Action<StringBuilder> atom)
    {
        if (Quantifier().Match(_pattern, _position) is not { Success: true } quantifier)
            return atom;
        int? Bound(string name) => quantifier.Groups[name].Success ? int.Parse(quantifier.Groups[name].ValueSpan, CultureInfo.InvariantCulture) : null;

        _position += quantifier.Length;
        var sign = quantifier.Groups["sign"].Value;
        var min = Bound("min") ?? (sign == "+" ? 1 : 0);
        var isOpen = sign is "*" or "+" || quantifier.Groups["comma"].Success;
        var max = Bound("max") ?? (isOpen ? min + OpenRepetitions : Bound("min") ?? 1);
        return text =>
        {
            for (var left = _count(_random.Next(min, max + 1)); left > 0; left--)
                atom(text);
        };
    }

    private FormatException Unsupported() => new($"the regex '{_pattern}' has a construct for which no text can be generated, near character {_position}");
}

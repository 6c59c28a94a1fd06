using System.Globalization;
using System.Text.RegularExpressions;

namespace Platform.Protocol.JavaRegex;

/// <summary>Reads the characters, escapes and character classes of a Java regular expression.</summary>
internal sealed partial class JavaRegexScanner(string pattern)
{
    private readonly string _text = Quotation().Replace(pattern, Unquote);
    private int _position;

    /// <summary>The letters of the flags that are on, as in <c>(?iu)</c>.</summary>
    public string Flags { get; set; } = "";

    public bool IsAtEnd
    {
        get
        {
            SkipComments();
            return _position == _text.Length;
        }
    }

    public bool HasFlag(char flag) => Flags.Contains(flag, StringComparison.Ordinal);

    public bool TryTake(string expected)
    {
        if (!IsAt(expected))
            return false;
        _position += expected.Length;
        return true;
    }

    /// <summary>Takes the text that an expression beginning with <c>\G</c> matches; null when it does not match.</summary>
    public Match? TryTake(Regex expected)
    {
        SkipComments();
        var match = expected.Match(_text, _position);
        _position += match.Length;
        return match.Success ? match : null;
    }

    /// <summary>Takes a class in brackets or a named class; null when neither comes next.</summary>
    public CharSet? TryTakeClass()
    {
        if (TryTake("["))
            return TakeBracketedClass();
        if (TryTake(PropertyEscape()) is { } property)
        {
            var set = ApplyCase(JavaCharClasses.Named(property.Groups["name"].Value, HasFlag('U')));
            return property.Value[1] == 'P' ? set.Complement() : set;
        }
        return TryTake(PredefinedEscape()) is { } escape ? JavaCharClasses.Predefined(escape.Value[1], HasFlag('U')) : null;
    }

    /// <summary>Takes one literal character, which may be escaped, and returns its UTF-16 code units.</summary>
    public string TakeLiteral()
    {
        if (TryTake(NumericEscape()) is { } number)
            return Decode(number.Groups);
        if (TryTake(Literal()) is not { } literal)
            throw new ArgumentException("the pattern ends inside a character class or an escape");
        if (literal.Value is not ['\\', var letter] || !char.IsAsciiLetterOrDigit(letter))
            return literal.Groups["character"].Value;
        var index = "tnrfae".IndexOf(letter, StringComparison.Ordinal);
        return index >= 0 ? "\t\n\r\f\a\e"[index].ToString() : throw new ArgumentException($@"the escape \{letter} is not supported");
    }

    /// <summary>Adds the other letter case if the flags ask for it.</summary>
    public CharSet ApplyCase(CharSet set) => HasFlag('i') ? set.IgnoringCase(HasFlag('u') || HasFlag('U')) : set;

    // && binds more loosely than the union of adjacent members, and ^ negates the whole class.
    private CharSet TakeBracketedClass()
    {
        var isNegated = TryTake("^");
        var set = TakeMember();
        CharSet? intersection = null;
        while (!TryTake("]"))
        {
            if (TryTake("&&"))
            {
                intersection = intersection?.Intersect(set) ?? set;
                set = TakeMember();
                continue;
            }
            set = set.Union(TakeMember());
        }
        set = intersection?.Intersect(set) ?? set;
        return isNegated ? set.Complement() : set;
    }

    private CharSet TakeMember()
    {
        if (TryTakeClass() is { } nested)
            return nested;
        var first = TakeLiteral();
        var isRange = !IsAt("-]") && !IsAt("-[") && TryTake("-");
        var last = isRange ? TakeLiteral() : first;
        if (first.Length > 1 || last.Length > 1)
            throw new ArgumentException("a character class cannot contain characters above U+FFFF");
        if (last[0] < first[0])
            throw new ArgumentException($"the range {first}-{last} is in reverse order");
        return ApplyCase(CharSet.Range(first[0], last[0]));
    }

    private bool IsAt(string expected) => !IsAtEnd && _text.AsSpan(_position).StartsWith(expected, StringComparison.Ordinal);

    private void SkipComments()
    {
        if (HasFlag('x'))
            _position += Comments().Match(_text, _position).Length;
    }

    private static string Decode(GroupCollection escape)
    {
        if (escape["control"].Success)
            return ((char)(escape["control"].Value[0] ^ 64)).ToString();
        var code = escape["octal"].Success
            ? Convert.ToInt32(escape["octal"].Value, 8)
            : int.Parse(escape["hex"].Value, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
        return code <= char.MaxValue ? ((char)code).ToString() : char.ConvertFromUtf32(code);
    }

    private static string Unquote(Match match) => match.Groups["quoted"] is { Success: true } quoted
        ? string.Concat(quoted.Value.EnumerateRunes().Select(rune => $@"\x{{{rune.Value:X}}}"))
        : match.Value;

    [GeneratedRegex(@"\\Q(?<quoted>.*?)(\\E|\z)|\\.", RegexOptions.Singleline)]
    private static partial Regex Quotation();

    [GeneratedRegex(@"\G\\[pP](\{(?<name>[^}]*)\}|(?<name>[A-Z]))")]
    private static partial Regex PropertyEscape();

    [GeneratedRegex(@"\G\\[dDsSwWhHvV]")]
    private static partial Regex PredefinedEscape();

    [GeneratedRegex(@"\G\\(0(?<octal>[0-3]?[0-7]{1,2})|c(?<control>.)|x(?<hex>[0-9a-fA-F]{2})|u(?<hex>[0-9a-fA-F]{4})"
        + @"|x\{(?<hex>[0-9a-fA-F]{1,6})\})")]
    private static partial Regex NumericEscape();

    [GeneratedRegex(@"\G(\\|(?!\\))(?<character>[\uD800-\uDBFF][\uDC00-\uDFFF]|.)", RegexOptions.Singleline)]
    private static partial Regex Literal();

    [GeneratedRegex(@"\G([ \t-\r]|#.*)*")]
    private static partial Regex Comments();
}

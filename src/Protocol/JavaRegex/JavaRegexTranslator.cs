using System.Text;
using System.Text.RegularExpressions;

namespace Platform.Protocol.JavaRegex;

/// <summary>Translates a Java regular expression into one for .NET that matches the same text. Flags and character
/// classes mean different things in the two, so the result has no flags and spells out every class.</summary>
internal sealed partial class JavaRegexTranslator
{
    private const int MaxDepth = 100;

    private readonly JavaRegexScanner _scanner;
    private int _groupCount;

    private JavaRegexTranslator(string pattern) => _scanner = new JavaRegexScanner(pattern);

    private string LineTerminators => _scanner.HasFlag('d') ? @"\n" : @"\n\r\x85\u2028\u2029";

    /// <summary>Returns the .NET pattern.</summary>
    /// <exception cref="ArgumentException">The pattern is invalid, or uses a construct that is not supported.</exception>
    public static string Translate(string pattern) => new JavaRegexTranslator(pattern).TakeSequence(depth: 0);

    // Reads up to the end of the pattern, or of the current group.
    private string TakeSequence(int depth)
    {
        if (depth > MaxDepth)
            throw new ArgumentException($"groups are nested more than {MaxDepth} deep");
        var sequence = new StringBuilder();
        while (!_scanner.IsAtEnd)
        {
            if (_scanner.TryTake(")"))
                return depth > 0 ? sequence.ToString() : throw new ArgumentException("a ) has no matching (");
            if (_scanner.TryTake("|"))
                sequence.Append('|');
            else if (_scanner.TryTake(FlagChange()) is { } change)
                SetFlags(change);
            else
                sequence.Append(Quantify(TakeAtom(depth)));
        }
        return depth == 0 ? sequence.ToString() : throw new ArgumentException("a ( has no matching )");
    }

    private string Quantify(string atom)
    {
        if (_scanner.TryTake(Quantifier()) is not { } quantifier)
            return atom;
        var repeated = $"(?:{atom}){quantifier.Value}";
        if (_scanner.TryTake("+"))
            return $"(?>{repeated})";
        return _scanner.TryTake("?") ? $"{repeated}?" : repeated;
    }

    private string TakeAtom(int depth)
    {
        if (_scanner.TryTake(Quantifier()) is { } dangling)
            throw new ArgumentException($"the quantifier {dangling.Value} follows nothing that can be repeated");
        if (_scanner.TryTake(GroupStart()) is { } start)
            return TakeGroup(start, depth);
        if (_scanner.TryTake(Special()) is { } special)
            return TranslateSpecial(special.Value);
        if (_scanner.TryTake(BackReference()) is { } reference)
            return TranslateBackReference(reference.Groups["group"].Value);
        if (_scanner.TryTakeClass() is { } set)
            return set.ToPattern();
        var literal = _scanner.TakeLiteral();
        if (literal is [var single] && _scanner.HasFlag('i'))
            return _scanner.ApplyCase(CharSet.Range(single, single)).ToPattern();
        return string.Concat(literal.Select(unit => $@"\u{(int)unit:X4}"));
    }

    private string TakeGroup(Match start, int depth)
    {
        var outerFlags = _scanner.Flags;
        SetFlags(start);
        var name = start.Groups["name"];
        var number = start.Value == "(" || name.Success ? ++_groupCount : 0;
        var body = TakeSequence(depth + 1);
        _scanner.Flags = outerFlags;
        if (number == 0)
            return $"(?{(start.Groups["kind"].Success ? start.Groups["kind"].Value : ":")}{body})";
        // Java numbers named groups in sequence with the others. .NET numbers them last.
        var numbered = $"(?<{number}>{body})";
        return name.Success ? $"(?<{name.Value}>{numbered})" : numbered;
    }

    private string TranslateBackReference(string group) => _scanner.HasFlag('i') ? $@"(?i:\k<{group}>)" : $@"\k<{group}>";

    private string TranslateSpecial(string special) => special switch
    {
        "." => _scanner.HasFlag('s') ? @"[\s\S]" : $"[^{LineTerminators}]",
        "^" => _scanner.HasFlag('m') ? $"(?<![^{LineTerminators}])" : @"\A",
        "$" when _scanner.HasFlag('m') => $"(?![^{LineTerminators}])",
        "$" => @"\Z",
        @"\R" => @"(?:\r\n|[\n-\r\x85\u2028\u2029])",
        @"\X" => @"(?>\r\n|\P{M}\p{M}*)",
        _ => special,
    };

    private void SetFlags(Match change) =>
        _scanner.Flags = string.Concat((_scanner.Flags + change.Groups["on"].Value).Except(change.Groups["off"].Value));

    [GeneratedRegex(@"\G\(\?(?<on>[idmsuxU]*)(-(?<off>[idmsuxU]*))?\)")]
    private static partial Regex FlagChange();

    [GeneratedRegex(@"\G\((\?((?<kind>[=!>]|<[=!])|<(?<name>[a-zA-Z][a-zA-Z0-9]*)>|(?<on>[idmsuxU]*)(-(?<off>[idmsuxU]*))?:))?")]
    private static partial Regex GroupStart();

    [GeneratedRegex(@"\G([*+?]|\{[0-9]+(,[0-9]*)?\})")]
    private static partial Regex Quantifier();

    [GeneratedRegex(@"\G([.^$]|\\[AbBGzZRX])")]
    private static partial Regex Special();

    [GeneratedRegex(@"\G\\((?<group>[1-9])|k<(?<group>[a-zA-Z][a-zA-Z0-9]*)>)")]
    private static partial Regex BackReference();
}

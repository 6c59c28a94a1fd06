using System.Text.RegularExpressions;

namespace Platform.Protocol.JavaRegex;

/// <summary>The named character classes of <c>java.util.regex.Pattern</c>. Unlike those of .NET, the predefined and POSIX
/// classes contain only ASCII characters unless the flag U is set.</summary>
internal static class JavaCharClasses
{
    private const string WhiteSpace = @"[\p{Z}\t-\r\x85]";
    private const string Alphabetic = @"[\p{L}\p{Nl}]";
    private const string IdentifierIgnorable = @"\x00-\x08\x0E-\x1B\x7F-\x9F\p{Cf}";

    // Each class as a .NET pattern, without and with the flag U.
    private static readonly Dictionary<string, (string Ascii, string Unicode)> Posix = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Lower"] = ("[a-z]", @"\p{Ll}"),
        ["Upper"] = ("[A-Z]", @"\p{Lu}"),
        ["ASCII"] = (@"[\x00-\x7F]", @"[\x00-\x7F]"),
        ["Alpha"] = ("[a-zA-Z]", Alphabetic),
        ["Digit"] = ("[0-9]", @"\p{Nd}"),
        ["Alnum"] = ("[a-zA-Z0-9]", @"[\p{L}\p{Nl}\p{Nd}]"),
        ["Punct"] = (@"[!-/:-@\[-`{-~]", @"\p{P}"),
        ["Graph"] = ("[!-~]", @"[^\p{Z}\p{Cc}\p{Cs}\p{Cn}]"),
        ["Print"] = ("[ -~]", @"[^\p{Zl}\p{Zp}\p{Cc}\p{Cs}\p{Cn}]"),
        ["Blank"] = (@"[ \t]", @"[\p{Zs}\t]"),
        ["Cntrl"] = (@"[\x00-\x1F\x7F]", @"\p{Cc}"),
        ["XDigit"] = ("[0-9a-fA-F]", @"[\p{Nd}a-fA-F]"),
        ["Space"] = (@"[ \t-\r]", WhiteSpace),
        ["Word"] = ("[a-zA-Z0-9_]", @"[\p{L}\p{Nl}\p{M}\p{Nd}\p{Pc}\u200C\u200D]"),
    };

    // Binary properties, methods of java.lang.Character, and the categories that .NET lacks. Names have no underscores.
    private static readonly Dictionary<string, string> Properties = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Alphabetic"] = Alphabetic,
        ["Letter"] = @"\p{L}",
        ["LetterOrDigit"] = @"[\p{L}\p{Nd}]",
        ["LD"] = @"[\p{L}\p{Nd}]",
        ["LC"] = @"[\p{Lu}\p{Ll}\p{Lt}]",
        ["L1"] = @"[\x00-\xFF]",
        ["all"] = @"[\s\S]",
        ["Lowercase"] = @"\p{Ll}",
        ["Uppercase"] = @"\p{Lu}",
        ["Titlecase"] = @"\p{Lt}",
        ["Punctuation"] = @"\p{P}",
        ["Control"] = @"\p{Cc}",
        ["ISOControl"] = @"\p{Cc}",
        ["WhiteSpace"] = WhiteSpace,
        ["SpaceChar"] = @"\p{Z}",
        ["HexDigit"] = @"[\p{Nd}a-fA-F]",
        ["JoinControl"] = @"[\u200C\u200D]",
        ["Assigned"] = @"\P{Cn}",
        ["Defined"] = @"\P{Cn}",
        ["Ideographic"] = @"[\u3006\u3007\u3021-\u3029\u3038-\u303A\u3400-\u4DBF\u4E00-\u9FFF\uF900-\uFAD9]",
        ["IdentifierIgnorable"] = $"[{IdentifierIgnorable}]",
        ["JavaIdentifierStart"] = @"[\p{L}\p{Nl}\p{Sc}\p{Pc}]",
        ["JavaIdentifierPart"] = $@"[\p{{L}}\p{{Nl}}\p{{Sc}}\p{{Pc}}\p{{Nd}}\p{{Mc}}\p{{Mn}}{IdentifierIgnorable}]",
        ["UnicodeIdentifierStart"] = Alphabetic,
        ["UnicodeIdentifierPart"] = $@"[\p{{L}}\p{{Nl}}\p{{Pc}}\p{{Nd}}\p{{Mc}}\p{{Mn}}{IdentifierIgnorable}]",
    };

    // .NET has no data about scripts. A script is taken as the letters and marks of its blocks.
    private static readonly Dictionary<string, string> Scripts = new(StringComparer.OrdinalIgnoreCase)
    {
        ["Latin"] = @"[A-Za-z\xAA\xBA\xC0-\u02B8\u1E00-\u1EFF\u2C60-\u2C7F\uA722-\uA787\uFF21-\uFF5A]",
        ["Greek"] = @"[\u0370-\u03E1\u03F0-\u03FF\u1F00-\u1FFF]",
        ["Cyrillic"] = @"[\u0400-\u052F]",
        ["Han"] = @"[\u3005\u3400-\u4DBF\u4E00-\u9FFF\uF900-\uFAD9]",
        ["Hangul"] = @"[\u1100-\u11FF\u3131-\u318E\uAC00-\uD7FB]",
    };

    /// <summary>The class of an escape such as <c>\d</c> or <c>\W</c>; null when the letter names none.</summary>
    public static CharSet? Predefined(char letter, bool isUnicode)
    {
        var set = char.ToLowerInvariant(letter) switch
        {
            'd' => Named("Digit", isUnicode),
            's' => Named("Space", isUnicode),
            'w' => Named("Word", isUnicode),
            'h' => Matching(@"[\p{Zs}\t\u180E]"),
            'v' => Matching(@"[\n-\r\x85\u2028\u2029]"),
            _ => null,
        };
        return char.IsUpper(letter) ? set?.Complement() : set;
    }

    /// <summary>The class <c>\p{name}</c>.</summary>
    /// <exception cref="ArgumentException">The name is unknown.</exception>
    public static CharSet Named(string name, bool isUnicode)
    {
        var set = name.Split('=', 2) switch
        {
            [var kind, var value] => OfKind(kind.ToLowerInvariant(), value),
            _ when name.StartsWith("In", StringComparison.Ordinal) => Block(name[2..]),
            _ when name.StartsWith("Is", StringComparison.Ordinal) => Property(name[2..], isUnicode: true) ?? Script(name[2..]),
            _ when name == "javaWhitespace" => Matching(@"[\p{Z}\t-\r\x1C-\x1F-[\xA0\u2007\u202F]]"),
            _ when name.StartsWith("java", StringComparison.Ordinal) => Property(name[4..], isUnicode: true),
            _ => Property(name, isUnicode),
        };
        return set ?? throw new ArgumentException($@"the character class \p{{{name}}} is not supported. List its characters instead");
    }

    private static CharSet? OfKind(string kind, string value) => kind switch
    {
        "gc" or "general_category" => Property(value, isUnicode: true),
        "sc" or "script" => Script(value),
        "blk" or "block" => Block(value),
        _ => null,
    };

    private static CharSet? Property(string name, bool isUnicode)
    {
        if (Posix.TryGetValue(name, out var posix))
            return Matching(isUnicode ? posix.Unicode : posix.Ascii);
        if (Properties.TryGetValue(name.Replace("_", "", StringComparison.Ordinal), out var pattern))
            return Matching(pattern);
        return name.Length <= 2 ? KnownToDotNet(name) : null;
    }

    private static CharSet? Script(string name)
    {
        var blocks = Scripts.TryGetValue(name, out var pattern) ? Matching(pattern) : Block(name);
        return blocks?.Intersect(Matching(@"[\p{L}\p{M}]"));
    }

    // Java accepts BasicLatin, Basic Latin and BASIC_LATIN.
    private static CharSet? Block(string name)
    {
        var words = name.Split([' ', '_'], StringSplitOptions.RemoveEmptyEntries);
        var capitalized = words.Select(word => char.ToUpperInvariant(word[0]) + word[1..].ToLowerInvariant());
        return KnownToDotNet($"Is{string.Concat(words)}") ?? KnownToDotNet($"Is{string.Concat(capitalized)}");
    }

    private static CharSet? KnownToDotNet(string name)
    {
        try
        {
            return Matching($@"\p{{{name}}}");
        }
        catch (RegexParseException)
        {
            return null;
        }
    }

    private static CharSet Matching(string pattern)
    {
        var regex = new Regex(pattern, RegexOptions.CultureInvariant);
        return CharSet.Where(character => regex.IsMatch([character]));
    }
}

using System.Text;
using Platform.Sql.Types;

namespace Platform.Sql.Values;

/// <summary>One element of a pattern: a run of one letter, literal text, or an optional section.</summary>
internal sealed record PatternElement(char Letter, int Count)
{
    private static readonly DateTimeFormatInfo English = CultureInfo.InvariantCulture.DateTimeFormat;

    public string? Text { get; init; }

    public PatternElement[]? Optional { get; init; }

    /// <summary>The names of the field's values, from 1. Null if the field is not printed as a name.</summary>
    public string[]? Names { get; } = NamesOf(Letter, Count);

    public bool IsNumber => Letter != '\0' && Names is null && !IsZone;

    public bool IsZone => Letter is 'V' or 'z' or 'O' or 'X' or 'x' or 'Z';

    /// <summary>The most digits that a number may have. The least is <see cref="Count"/>.</summary>
    public int MaxDigits => Letter switch
    {
        'S' => Count,
        'y' or 'u' or 'Y' => Count == 2 ? 2 : Math.Max(Count, 9),
        'D' => 3,
        'n' or 'N' or 'A' => Math.Max(Count, 18),
        _ => 2,
    };

    private static string[]? NamesOf(char letter, int count)
    {
        string[]? full = letter switch
        {
            'M' or 'L' when count >= 3 => English.MonthNames[..12],
            'E' => [.. English.DayNames[1..], English.DayNames[0]],
            'e' or 'c' when count >= 3 => [.. English.DayNames[1..], English.DayNames[0]],
            'a' => ["AM", "PM"],
            'G' => count == 4 ? ["Before Christ", "Anno Domini"] : ["BC", "AD"],
            'Q' or 'q' when count == 3 => ["Q1", "Q2", "Q3", "Q4"],
            'Q' or 'q' when count > 3 => ["1st quarter", "2nd quarter", "3rd quarter", "4th quarter"],
            _ => null,
        };
        if (full is null || count == 4)
            return full;
        return [.. full.Select(name => name[..Math.Min(name.Length, count == 5 ? 1 : 3)])];
    }
}

/// <summary>Splits a pattern of Java's DateTimeFormatter into its elements.</summary>
internal static class DateTimePattern
{
    private const int MaxNesting = 16;

    public static PatternElement[] Parse(string pattern)
    {
        var position = 0;
        return ParseSection(pattern, ref position, 0);
    }

    private static PatternElement[] ParseSection(string pattern, ref int position, int depth)
    {
        var elements = new List<PatternElement>();
        while (position < pattern.Length)
        {
            var character = pattern[position++];
            if (character == ']' && depth > 0)
                break;
            if (character is ']' or '{' or '}' or '#' || (character == '[' && depth == MaxNesting))
                throw Invalid(pattern, $"'{character}' is not allowed at position {position}");
            if (character == '[')
                elements.Add(new PatternElement('\0', 0) { Optional = ParseSection(pattern, ref position, depth + 1) });
            else if (char.IsAsciiLetter(character))
                elements.Add(ParseField(pattern, ref position, character));
            else
                elements.Add(new PatternElement('\0', 0) { Text = character == '\'' ? ParseQuoted(pattern, ref position) : character.ToString() });
        }
        return [.. elements];
    }

    private static PatternElement ParseField(string pattern, ref int position, char letter)
    {
        var count = 1;
        for (; position < pattern.Length && pattern[position] == letter; position++)
            count++;
        var maxCount = letter switch
        {
            'y' or 'u' or 'Y' or 'n' or 'N' or 'A' => 19,
            'S' => 9,
            'G' or 'M' or 'L' or 'Q' or 'q' or 'E' or 'e' or 'c' or 'X' or 'x' or 'Z' => 5,
            'z' or 'O' => 4,
            'D' => 3,
            'd' or 'H' or 'h' or 'K' or 'k' or 'm' or 's' or 'w' or 'V' => 2,
            'a' or 'W' or 'F' => 1,
            _ => throw Invalid(pattern, $"'{letter}' is not a supported pattern letter. Put literal text in single quotes"),
        };
        return count <= maxCount ? new PatternElement(letter, count) : throw Invalid(pattern, $"'{letter}' is repeated too often");
    }

    private static string ParseQuoted(string pattern, ref int position)
    {
        var text = new StringBuilder();
        while (position < pattern.Length)
        {
            var character = pattern[position++];
            if (character != '\'')
                text.Append(character);
            else if (position < pattern.Length && pattern[position] == '\'')
                text.Append(pattern[position++]);
            else
                return text.Length == 0 ? "'" : text.ToString();
        }
        throw Invalid(pattern, "a quote is not closed");
    }

    private static EvaluationException Invalid(string pattern, string reason) =>
        new($"The date and time pattern {EvaluationLimits.Quote(pattern)} is invalid: {reason}.");
}

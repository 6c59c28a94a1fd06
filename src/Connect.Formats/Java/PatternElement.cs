namespace Platform.Connect.Java;

/// <summary>One element of a date pattern: a field, literal text, or an optional section.</summary>
/// <param name="Letter">The field's letter in DateTimeFormatter, or <see cref="Millisecond"/>.</param>
/// <param name="Count">How often the letter is repeated.</param>
internal sealed record PatternElement(char Letter = '\0', int Count = 0)
{
    /// <summary>The milliseconds as a number. DateTimeFormatter has them only as a fraction.</summary>
    public const char Millisecond = 'f';

    public string? Text { get; init; }

    public PatternElement[]? Optional { get; init; }

    /// <summary>The names of the field's values, from 1. Null if the field is not printed as a name.</summary>
    public string[]? Names { get; init; } = NamesOf(Letter, Count);

    /// <summary>The names that a parser accepts, if there are more: several complete lists in a row.</summary>
    public string[]? AcceptedNames { get; init; }

    public bool IsNumber => Count > 0 && Names is null && !IsZone;

    public bool IsZone => Letter is 'V' or 'z' or 'O' or 'X' or 'x' or 'Z';

    public static string[]? NamesOf(char letter, int count)
    {
        var english = DateTimeFormatInfo.InvariantInfo;
        string[]? full = letter switch
        {
            'M' when count >= 3 => english.MonthNames[..12],
            'E' => [.. english.DayNames[1..], english.DayNames[0]],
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

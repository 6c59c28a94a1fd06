namespace Platform.Connect.Java;

/// <summary>The dialect of Java's SimpleDateFormat, in UTC.</summary>
internal sealed class SimpleDateFormat(string pattern) : DatePattern(pattern, isJavaTime: false, FieldOf)
{
    private const string Letters = "GyMdkHmsSEDFwWahKzZYuXL";
    private const int YearsBack = 80;

    // Other abbreviations are ambiguous, or their offsets have changed over time.
    private static readonly (string Name, int Hours)[] Zones =
    [
        ("Coordinated Universal Time", 0), ("UTC", 0), ("GMT", 0), ("WET", 0), ("WEST", 1), ("CET", 1), ("CEST", 2), ("EET", 2), ("EEST", 3), ("JST", 9),
        ("EST", -5), ("EDT", -4), ("CST", -6), ("CDT", -5), ("MST", -7), ("MDT", -6), ("PST", -8), ("PDT", -7),
    ];

    public string Format(long milliseconds) => Print(Elements, milliseconds, static zone => zone.Letter switch
    {
        'z' => zone.Count >= 4 ? "Coordinated Universal Time" : "UTC",
        'Z' => "+0000",
        _ => "Z",
    });

    /// <summary>Parses leniently: a field that is out of range rolls over, and trailing text is ignored.</summary>
    /// <param name="text">The text.</param>
    /// <param name="currentYear">A two-digit year is at most 80 years before it.</param>
    /// <param name="milliseconds">The time since 1970.</param>
    public bool TryParse(string text, int currentYear, out long milliseconds)
    {
        milliseconds = 0;
        var reader = new DateReader(text, firstTwoDigitYear: currentYear - YearsBack);
        if (!TryRead(ref reader, Elements))
            return false;
        var hour = LastOf("KhHk") is 'H' or 'k' ? reader['H'] ?? 0 : reader.HourFromHalfDay;
        var seconds = (hour * 3600) + (((reader['m'] ?? 0) - reader.OffsetMinutes) * 60) + (reader['s'] ?? 0);
        var total = ((Int128)DaysOf(reader) * TimeSpan.MillisecondsPerDay) + (seconds * 1000)
            + (reader[PatternElement.Millisecond] ?? 0);
        milliseconds = (long)total;
        return total == milliseconds;
    }

    protected override bool TryReadNumber(
        ref DateReader reader, PatternElement field, scoped ReadOnlySpan<PatternElement> following)
    {
        // The count limits the digits only if another number follows directly.
        var width = following is [{ IsNumber: true }, ..] ? field.Count : reader.Rest.Length;
        if (reader.Rest.Length < width)
            return false;
        var signLength = reader.TryTake("-") ? 1 : 0;
        var length = reader.CountDigits(width - signLength);
        if (!reader.TryTakeDigits(length, out var number) || number - signLength > int.MaxValue)
            return false;
        if (field is { Letter: 'y' or 'Y', Count: <= 2 } && length == 2 && signLength == 0)
            number = reader.WithCentury(number);
        reader[field.Letter] = signLength == 0 ? number : -number;
        return true;
    }

    protected override bool TryReadZone(ref DateReader reader, PatternElement field)
    {
        reader.OffsetMinutes = 0;
        if (field.Letter == 'X')
            return reader.TryTake("Z", StringComparison.Ordinal)
                || TryReadOffset(ref reader, hasMinutes: field.Count > 1, hasColon: field.Count == 3);
        foreach (var (name, hours) in Zones)
        {
            if (!reader.TryTake(name))
                continue;
            reader.OffsetMinutes = hours * 60;
            return name != "GMT" || reader.Rest is not ['+' or '-', ..]
                || TryReadOffset(ref reader, hasMinutes: true, hasColon: true);
        }
        return TryReadOffset(ref reader, hasMinutes: true, hasColon: false);
    }

    private static bool TryReadOffset(ref DateReader reader, bool hasMinutes, bool hasColon)
    {
        var isWest = reader.TryTake("-");
        if (!(isWest || reader.TryTake("+")) || !reader.TryTakeDigits(2, out var hours))
            return false;
        long minutes = 0;
        if ((hasColon && !reader.TryTake(":")) || (hasMinutes && !reader.TryTakeDigits(2, out minutes)))
            return false;
        reader.OffsetMinutes = (isWest ? -1 : 1) * (int)((hours * 60) + minutes);
        return hours <= 23 && minutes <= 59;
    }

    private static PatternElement FieldOf(char letter, int count) => letter switch
    {
        _ when !Letters.Contains(letter, StringComparison.Ordinal) || (letter == 'X' && count > 3) =>
            throw new FormatException(
                $"'{new string(letter, count)}' is not a field of SimpleDateFormat. Put literal text in single quotes"),
        'L' => FieldOf('M', count),
        'S' => new(PatternElement.Millisecond, count),
        'u' => new('E', count) { Names = null },
        'G' or 'a' => new(letter, 1),
        'E' or 'M' => new(letter, Math.Min(count, 4))
        {
            AcceptedNames = [.. PatternElement.NamesOf(letter, 4)!, .. PatternElement.NamesOf(letter, 3)!],
        },
        _ => new(letter, count),
    };

    private long DaysOf(in DateReader reader)
    {
        var yearField = LastOf("yY");
        var year = reader.WithEra(reader[yearField]);
        var month = reader['M'] ?? 1;
        var weekday = JavaCalendar.FloorModulo(reader['E'] ?? 0, 7);
        var weekStart = ((reader[LastOf("wWF")] ?? 1) - 1) * 7;
        var first = JavaCalendar.ToDays(year, month, 1);
        return (yearField == 'Y' ? 'w' : LastOf("dDwWF")) switch
        {
            'w' => FirstWeekOf(year) + weekStart + weekday,
            'W' => first - JavaCalendar.DayOfWeek(first) + weekStart + weekday,
            'F' => first + JavaCalendar.FloorModulo(weekday - JavaCalendar.DayOfWeek(first), 7) + weekStart,
            'D' => JavaCalendar.ToDays(year, 1, reader['D'] ?? 1),
            _ => JavaCalendar.ToDays(year, month, reader['d'] ?? 1),
        };
    }

    // Of competing fields, the last one in the pattern counts. The first letter is the default.
    private char LastOf(string letters)
    {
        for (var index = Elements.Length - 1; index >= 0; index--)
        {
            if (letters.Contains(Elements[index].Letter, StringComparison.Ordinal))
                return Elements[index].Letter;
        }
        return letters[0];
    }
}

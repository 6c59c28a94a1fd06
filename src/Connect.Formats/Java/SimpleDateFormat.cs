using System.Text;

namespace Platform.Connect.Java;

/// <summary>Java's SimpleDateFormat in UTC and the locale en-US, where weeks start on Sunday and week 1 contains 1 January.</summary>
internal sealed class SimpleDateFormat
{
    private const string Letters = "GyMdkHmsSEDFwWahKzZYuXL";

    private readonly List<DatePart> _parts = [];

    /// <exception cref="FormatException">The pattern is invalid.</exception>
    public SimpleDateFormat(string pattern)
    {
        var isQuoted = false;
        for (var rest = pattern.AsSpan(); !rest.IsEmpty;)
        {
            var length = 1;
            if (rest.StartsWith("''"))
            {
                _parts.Add(new DatePart('\'', 0));
                length = 2;
            }
            else if (rest[0] == '\'')
            {
                isQuoted = !isQuoted;
            }
            else if (isQuoted || !char.IsAsciiLetter(rest[0]))
            {
                _parts.Add(new DatePart(rest[0], 0));
            }
            else
            {
                length = rest.Length - rest.TrimStart(rest[0]).Length;
                if (!Letters.Contains(rest[0], StringComparison.Ordinal) || (rest[0] == 'X' && length > 3))
                    throw new FormatException($"'{rest[..length]}' is not a field of SimpleDateFormat. Put literal text in single quotes");
                _parts.Add(new DatePart(rest[0], length));
            }
            rest = rest[length..];
        }
        if (isQuoted)
            throw new FormatException("The SimpleDateFormat pattern has an unterminated quote");
    }

    private static DateTimeFormatInfo Names => DateTimeFormatInfo.InvariantInfo;

    /// <summary>The Sunday on which week 1 of a year starts, in days since 1970.</summary>
    public static long FirstWeekOf(long year)
    {
        var newYear = JavaCalendar.ToDays(year, 1, 1);
        return newYear - JavaCalendar.DayOfWeek(newYear);
    }

    public string Format(long milliseconds)
    {
        var (days, time) = JavaDate.Split(milliseconds);
        var date = JavaCalendar.FromDays(days);
        var text = new StringBuilder();
        Span<char> digits = stackalloc char[20];
        foreach (var part in _parts)
        {
            if (part.IsLiteral)
            {
                text.Append(part.Letter);
            }
            else if (part.IsNumber)
            {
                var number = NumberOf(part.Letter, days, date, time);
                (part is { Letter: 'y' or 'Y', Count: 2 } ? number % 100 : number).TryFormat(digits, out var length, default, CultureInfo.InvariantCulture);
                text.Append('0', Math.Max(0, part.Count - length)).Append(digits[..length]);
            }
            else
            {
                text.Append(NameOf(part, days, date, time));
            }
        }
        return text.ToString();
    }

    /// <summary>Parses leniently: a field that is out of range rolls over, and text after the last field is ignored.</summary>
    /// <param name="text">The text.</param>
    /// <param name="currentYear">A two-digit year is at most 80 years before it.</param>
    /// <param name="milliseconds">The time since 1970.</param>
    public bool TryParse(string text, int currentYear, out long milliseconds) => new DateParser(text, currentYear).TryParse(_parts, out milliseconds);

    private static long NumberOf(char letter, long days, JavaCalendar date, TimeOnly time) => letter switch
    {
        'y' => date.YearOfEra,
        'Y' => WeekYear(days, date),
        'M' or 'L' => date.Month,
        'd' => date.Day,
        'D' => days - JavaCalendar.ToDays(date.Year, 1, 1) + 1,
        'F' => ((date.Day - 1) / 7) + 1,
        'w' => ((days - FirstWeekOf(WeekYear(days, date))) / 7) + 1,
        'W' => ((date.Day - 1 + JavaCalendar.DayOfWeek(days - date.Day + 1)) / 7) + 1,
        'u' => JavaCalendar.DayOfWeek(days - 1) + 1,
        'H' => time.Hour,
        'k' => ((time.Hour + 23) % 24) + 1,
        'K' => time.Hour % 12,
        'h' => ((time.Hour + 11) % 12) + 1,
        'm' => time.Minute,
        's' => time.Second,
        _ => time.Millisecond,
    };

    private static long WeekYear(long days, JavaCalendar date) => days >= FirstWeekOf(date.Year + 1) ? date.Year + 1 : date.Year;

    private static string NameOf(DatePart part, long days, JavaCalendar date, TimeOnly time) => (part.Letter, part.Count >= 4) switch
    {
        ('G', _) => date.Year > 0 ? "AD" : "BC",
        ('M' or 'L', true) => Names.GetMonthName(date.Month),
        ('M' or 'L', false) => Names.GetAbbreviatedMonthName(date.Month),
        ('E', true) => Names.GetDayName((DayOfWeek)JavaCalendar.DayOfWeek(days)),
        ('E', false) => Names.GetAbbreviatedDayName((DayOfWeek)JavaCalendar.DayOfWeek(days)),
        ('a', _) => time.Hour < 12 ? "AM" : "PM",
        ('z', true) => "Coordinated Universal Time",
        ('z', false) => "UTC",
        ('Z', _) => "+0000",
        _ => "Z",
    };
}

/// <summary>A pattern letter and how often it is repeated, or a literal character with the count 0.</summary>
internal readonly record struct DatePart(char Letter, int Count)
{
    public bool IsLiteral => Count == 0;

    public bool IsNumber => Letter switch
    {
        'G' or 'E' or 'a' or 'z' or 'Z' or 'X' => false,
        'M' or 'L' => Count is 1 or 2,
        _ => !IsLiteral,
    };
}

using System.Text;
using NodaTime;
using NodaTime.Calendars;
using Platform.Sql.Types;

namespace Platform.Sql.Values;

/// <summary>Prints and parses with a pattern of Java's DateTimeFormatter, in the locale en-US.</summary>
internal sealed class JavaDateTimeFormat
{
    private static readonly BoundedCache<JavaDateTimeFormat> Formats = new(pattern => new JavaDateTimeFormat(pattern));

    private readonly string _pattern;
    private readonly PatternElement[] _elements;

    private JavaDateTimeFormat(string pattern)
    {
        _pattern = pattern;
        _elements = DateTimePattern.Parse(pattern);
        HasDate = _elements.Any(element => "GyuYMLdDQqwWEecF".Contains(element.Letter, StringComparison.Ordinal));
        HasTime = _elements.Any(element => "ahKkHmsSAnN".Contains(element.Letter, StringComparison.Ordinal));
    }

    /// <summary>Whether the pattern requires a part of a date.</summary>
    public bool HasDate { get; }

    /// <summary>Whether the pattern requires a part of a time of day.</summary>
    public bool HasTime { get; }

    /// <summary>The weeks of the locale: they start on Sunday, and the first one contains January 1.</summary>
    public static IWeekYearRule Weeks { get; } = WeekYearRules.ForMinDaysInFirstWeek(1, IsoDayOfWeek.Sunday);

    /// <exception cref="EvaluationException">The pattern is invalid.</exception>
    public static JavaDateTimeFormat Of(string pattern) => Formats.Get(pattern);

    /// <summary>Returns milliseconds since the epoch. Missing fields are those of 1970-01-01T00:00, and the default zone is UTC.</summary>
    /// <exception cref="EvaluationException">The text does not match the pattern.</exception>
    public long ParseTimestamp(string text, DateTimeZone? zone = null, bool allowsTrailingText = false)
    {
        var parser = new DateTimeParser(text);
        if (!parser.TryRead(_elements) || !(parser.IsAtEnd || allowsTrailingText))
            throw Mismatch(text, $"at position {parser.Position + 1}");
        try
        {
            return TimeZones.ToMilliseconds(parser.ToLocalDateTime(), parser.Zone ?? zone ?? DateTimeZone.Utc);
        }
        catch (Exception error) when (error is ArgumentOutOfRangeException or OverflowException)
        {
            throw Mismatch(text, "because a field is out of range");
        }
    }

    public string Format(long milliseconds, DateTimeZone zone)
    {
        var text = new StringBuilder();
        Append(text, _elements, SqlTimes.InZone(milliseconds, zone));
        return text.ToString();
    }

    private static void Append(StringBuilder text, PatternElement[] elements, ZonedDateTime time)
    {
        foreach (var element in elements)
        {
            if (element.Optional is { } section)
                Append(text, section, time);
            else if (element.Text is { } literal)
                text.Append(literal);
            else if (element.IsZone)
                text.Append(ZoneText(element, time));
            else if (element.Names is { } names)
                text.Append(names[NumberOf(element, time.LocalDateTime) - 1]);
            else
                AppendNumber(text, element, NumberOf(element, time.LocalDateTime));
        }
    }

    private static void AppendNumber(StringBuilder text, PatternElement element, long number)
    {
        if (element is { Letter: 'y' or 'u' or 'Y', Count: 2 })
            number = Math.Abs(number) % 100;
        if (number < 0)
            text.Append('-');
        var digits = Math.Abs(number).ToString(CultureInfo.InvariantCulture);
        text.Append(element.Letter == 'S' ? digits.PadLeft(9, '0')[..element.Count] : digits.PadLeft(element.Count, '0'));
    }

    private static long NumberOf(PatternElement element, LocalDateTime time) => element.Letter switch
    {
        'G' => time.Year > 0 ? 2 : 1,
        'y' => time.YearOfEra,
        'u' => time.Year,
        'Y' => Weeks.GetWeekYear(time.Date),
        'Q' or 'q' => (time.Month + 2) / 3,
        'M' or 'L' => time.Month,
        'w' => Weeks.GetWeekOfWeekYear(time.Date),
        'W' => (time.Day + 12 - ((int)time.DayOfWeek % 7)) / 7,
        'F' => (time.Day + 6) / 7,
        'd' => time.Day,
        'D' => time.DayOfYear,
        'E' or 'e' or 'c' => element.Names is null ? ((int)time.DayOfWeek % 7) + 1 : (int)time.DayOfWeek,
        'a' => (time.Hour / 12) + 1,
        'h' => time.ClockHourOfHalfDay,
        'K' => time.Hour % 12,
        'k' => time.Hour == 0 ? 24 : time.Hour,
        'H' => time.Hour,
        'm' => time.Minute,
        's' => time.Second,
        'A' => time.NanosecondOfDay / NodaConstants.NanosecondsPerMillisecond,
        'N' => time.NanosecondOfDay,
        _ => time.NanosecondOfSecond,
    };

    private static string ZoneText(PatternElement element, ZonedDateTime time)
    {
        var offset = time.Offset;
        var isFixedOffset = time.Zone.Id.StartsWith("UTC", StringComparison.Ordinal) && offset != Offset.Zero;
        var pattern = (element.Letter, element.Count) switch
        {
            ('V' or 'z', _) when isFixedOffset => "+HH:mm",
            ('V' or 'z', _) => null,
            ('O', < 4) => offset.Seconds % 3600 == 0 ? "'GMT'+H" : "'GMT'+H:mm",
            ('O' or 'Z', 4) => "'GMT'+HH:mm",
            ('X' or 'x', 1) => offset.Seconds % 3600 == 0 ? "+HH" : "+HHmm",
            ('X' or 'x', 3) or (_, 5) => "+HH:mm",
            _ => "+HHmm",
        };
        if (pattern is null)
            return element.Letter == 'V' ? time.Zone.Id : time.GetZoneInterval().Name;
        if (offset == Offset.Zero && element is { Letter: 'X' } or { Letter: 'Z', Count: 5 })
            return "Z";
        if (offset == Offset.Zero && pattern[0] == '\'')
            return "GMT";
        return offset.ToString(pattern, CultureInfo.InvariantCulture);
    }

    private EvaluationException Mismatch(string text, string detail) =>
        new($"{EvaluationLimits.Quote(text)} does not match the pattern {EvaluationLimits.Quote(_pattern)} {detail}.");
}

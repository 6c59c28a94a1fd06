using NodaTime;
using NodaTime.Calendars;
using Platform.Connect.Java;
using Platform.Sql.Types;

namespace Platform.Sql.Values;

/// <summary>The dialect of Java's DateTimeFormatter. Names and literal text match in any case.</summary>
internal sealed class JavaDateTimeFormat : DatePattern
{
    private const int FirstTwoDigitYear = 2000;
    private const int MaxZoneLength = 40;
    private const int MaxAdjacentDigits = 100;

    private static readonly BoundedCache<JavaDateTimeFormat> Formats = new(Compile);
    private static readonly IWeekYearRule Weeks = WeekYearRules.ForMinDaysInFirstWeek(1, IsoDayOfWeek.Sunday);

    private readonly string _pattern;

    private JavaDateTimeFormat(string pattern) : base(pattern, isJavaTime: true, FieldOf)
    {
        _pattern = pattern;
        HasDate = Elements.Any(element => "GyuYMLdDQqwWEecF".Contains(element.Letter, StringComparison.Ordinal));
        HasTime = Elements.Any(element => "ahKkHmsSAnN".Contains(element.Letter, StringComparison.Ordinal));
    }

    /// <summary>Whether the pattern requires a part of a date.</summary>
    public bool HasDate { get; }

    /// <summary>Whether the pattern requires a part of a time of day.</summary>
    public bool HasTime { get; }

    /// <exception cref="EvaluationException">The pattern is invalid.</exception>
    public static JavaDateTimeFormat Of(string pattern) => Formats.Get(pattern);

    /// <summary>Returns milliseconds since the epoch. Missing fields are those of 1970-01-01T00:00, and the default zone is UTC.</summary>
    /// <exception cref="EvaluationException">The text does not match the pattern.</exception>
    public long ParseTimestamp(string text, DateTimeZone? zone = null, bool allowsTrailingText = false)
    {
        var reader = new DateReader(text, FirstTwoDigitYear);
        if (!TryRead(ref reader, Elements) || !(reader.Rest.IsEmpty || allowsTrailingText))
            throw Mismatch(text, $"at position {text.Length - reader.Rest.Length + 1}");
        if (reader.ZoneName is { } name)
            zone = TimeZones.FindByName(name);
        try
        {
            return TimeZones.ToMilliseconds(DateTimeOf(reader), zone ?? DateTimeZone.Utc);
        }
        catch (Exception error) when (error is ArgumentOutOfRangeException or OverflowException)
        {
            throw Mismatch(text, "because a field is out of range");
        }
    }

    public string Format(long milliseconds, DateTimeZone zone)
    {
        var time = SqlTimes.InZone(milliseconds, zone);
        return Print(Elements, milliseconds + time.Offset.Milliseconds, field => ZoneText(field, time));
    }

    protected override bool TryReadNumber(
        ref DateReader reader, PatternElement field, scoped ReadOnlySpan<PatternElement> following)
    {
        var isNegative = field.Letter == 'u' && reader.TryTake("-");
        // In a pattern such as yyyyMMdd, a field of variable width leaves digits for the fields after it.
        var available = reader.CountDigits(MaxAdjacentDigits);
        for (var index = 0; index < following.Length && following[index].IsNumber && available > 0; index++)
            available -= following[index].Count;
        if (!reader.TryTakeDigits(Math.Clamp(available, field.Count, MaxDigitsOf(field)), out var number))
            return false;
        if (isNegative)
            number = -number;
        if (field is { Letter: 'y' or 'u' or 'Y', Count: 2 })
            number += FirstTwoDigitYear;
        var (letter, value, isValid) = field.Letter switch
        {
            'u' => ('y', number, true),
            'e' or 'c' => ('E', ((number + 5) % 7) + 1, number is >= 1 and <= 7),
            'h' => ('h', number, number <= 12),
            'K' => ('K', number, number <= 11),
            'S' => ('n', number * (long)Math.Pow(10, 9 - field.Count), true),
            'N' => ('n', number, true),
            'A' => ('n', number * NodaConstants.NanosecondsPerMillisecond, number < SqlTimes.MillisecondsPerDay),
            _ => (field.Letter, number, true),
        };
        reader[letter] = value;
        return isValid;
    }

    protected override bool TryReadZone(ref DateReader reader, PatternElement field)
    {
        if (field.Letter is 'V' or 'z')
            return TryReadZoneName(ref reader);
        var hasPrefix = field is { Letter: 'O' } or { Letter: 'Z', Count: 4 };
        if (hasPrefix && !reader.TryTake("GMT"))
            return false;
        var text = reader.Rest;
        reader.ZoneName = "UTC";
        if (!reader.TryTake("+") && !reader.TryTake("-"))
            return hasPrefix || reader.TryTake("Z");
        var length = 1 + reader.CountDigits(6);
        while (length < "+hh:mm:".Length && text[length..] is [':', >= '0' and <= '9', _, ..])
            length += 3;
        reader.Rest = text[length..];
        var offset = text[..length].ToString();
        reader.ZoneName = offset.IndexOf(':', StringComparison.Ordinal) == 2 ? offset.Insert(1, "0") : offset;
        return TimeZones.Find(reader.ZoneName) is not null;
    }

    // Takes the longest text that names a zone.
    private static bool TryReadZoneName(ref DateReader reader)
    {
        var length = 0;
        while (length < Math.Min(reader.Rest.Length, MaxZoneLength) && IsZoneCharacter(reader.Rest[length]))
            length++;
        for (; length > 0; length--)
        {
            reader.ZoneName = reader.Rest[..length].ToString();
            if (TimeZones.FindByName(reader.ZoneName) is not null)
                return reader.TryTake(reader.ZoneName);
        }
        return false;
    }

    private static bool IsZoneCharacter(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '/' or '_' or '+' or '-' or ':';

    private static JavaDateTimeFormat Compile(string pattern)
    {
        try
        {
            return new JavaDateTimeFormat(pattern);
        }
        catch (FormatException error)
        {
            throw new EvaluationException(
                $"The date and time pattern {EvaluationLimits.Quote(pattern)} is invalid: {error.Message}.");
        }
    }

    private static PatternElement FieldOf(char letter, int count) => letter switch
    {
        _ when count > MaxCountOf(letter) => throw new FormatException($"'{letter}' is repeated too often"),
        'L' => new('M', count),
        'e' or 'c' when count >= 3 => new('E', count),
        _ => new(letter, count),
    };

    private static int MaxCountOf(char letter) => letter switch
    {
        'y' or 'u' or 'Y' or 'n' or 'N' or 'A' => 19,
        'S' => 9,
        'G' or 'M' or 'L' or 'Q' or 'q' or 'E' or 'e' or 'c' or 'X' or 'x' or 'Z' => 5,
        'z' or 'O' => 4,
        'D' => 3,
        'd' or 'H' or 'h' or 'K' or 'k' or 'm' or 's' or 'w' or 'V' => 2,
        'a' or 'W' or 'F' => 1,
        _ => throw new FormatException(
            $"'{letter}' is not a supported pattern letter. Put literal text in single quotes"),
    };

    private static int MaxDigitsOf(PatternElement field) => field.Letter switch
    {
        'S' => field.Count,
        'y' or 'u' or 'Y' => field.Count == 2 ? 2 : Math.Max(field.Count, 9),
        'D' => 3,
        'n' or 'N' or 'A' => Math.Max(field.Count, 18),
        _ => 2,
    };

    private static LocalDateTime DateTimeOf(in DateReader reader)
    {
        var hour = (int)(reader['H'] ?? reader.HourFromHalfDay);
        var minute = (int)(reader['m'] ?? 0);
        var second = (int)(reader['s'] ?? 0);
        var nanoseconds = reader['n'] ?? 0;
        if (hour == 24 && minute == 0 && second == 0 && nanoseconds == 0)
            return DateOf(reader).PlusDays(1).AtMidnight();
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(nanoseconds, NodaConstants.NanosecondsPerDay);
        return DateOf(reader).At(new LocalTime(hour, minute, second).PlusNanoseconds(nanoseconds));
    }

    private static LocalDate DateOf(in DateReader reader)
    {
        if (reader['Y'] is { } weekYear && reader['w'] is { } week && reader['E'] is { } weekday)
            return Weeks.GetLocalDate(checked((int)weekYear), (int)week, (IsoDayOfWeek)weekday, CalendarSystem.Iso);
        var year = checked((int)reader.WithEra(reader['y'] ?? reader['Y']));
        if (reader['D'] is { } dayOfYear)
        {
            ArgumentOutOfRangeException.ThrowIfZero(dayOfYear);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(dayOfYear, CalendarSystem.Iso.GetDaysInYear(year));
            return new LocalDate(year, 1, 1).PlusDays((int)dayOfYear - 1);
        }
        var month = (int)(reader['M'] ?? 1);
        var day = (int)(reader['d'] ?? 1);
        // Java's default resolver turns February 30 into the last day of February.
        ArgumentOutOfRangeException.ThrowIfGreaterThan(day, 31);
        return new LocalDate(year, month, Math.Min(day, CalendarSystem.Iso.GetDaysInMonth(year, month)));
    }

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

using System.Text.RegularExpressions;

namespace Platform.Connectors.Databases;

/// <summary>Parses and prints the dates and times of SQL. .NET's types lack years outside 1 to 9999, <c>24:00</c> and infinity.</summary>
internal static partial class SqlTime
{
    /// <summary>The number of fractional digits of a microsecond.</summary>
    public const int MaxDigits = 6;
    public const long MicrosPerSecond = 1_000_000;
    public const long MicrosPerDay = TimeSpan.MicrosecondsPerDay;

    /// <summary>Debezium's numbers for PostgreSQL's infinite timestamps, in microseconds.</summary>
    public const long Infinity = 9223372036825200000;
    public const long NegativeInfinity = -9223372036832400000;

    // The Gregorian calendar repeats after 400 years, so any date can be shifted into .NET's range.
    private const int YearsPerCycle = 400;
    private const int DaysPerCycle = 146_097;
    private const int DaysBefore1970 = 719_162;

    /// <summary>Parses a date to days since 1970. The limits of <see cref="int"/> stand for infinity.</summary>
    public static int ParseDate(ReadOnlySpan<char> text)
    {
        if (text.EndsWith("infinity"))
            return text[0] == '-' ? int.MinValue : int.MaxValue;
        var sign = text.StartsWith('-') ? -1 : 1;
        if (text is ['-' or '+', ..])
            text = text[1..];
        var dash = text.IndexOf('-');
        if (dash < 0 || text.Length < dash + 6)
            throw new FormatException("The text is not a date of the form 2026-01-31");
        var year = sign * Number(text[..dash]);
        return DaysOf(text.EndsWith(" BC") ? 1 - year : year, Number(text.Slice(dash + 1, 2)), Number(text.Slice(dash + 4, 2)));
    }

    /// <summary>Parses a time to microseconds and subtracts its UTC offset. The time may be negative or longer than a day.</summary>
    public static long ParseTime(ReadOnlySpan<char> text)
    {
        var sign = text.StartsWith('-') ? -1 : 1;
        text = text[(sign < 0 ? 1 : 0)..].TrimEnd('Z');
        var zone = text.IndexOfAny('+', '-');
        if (zone < 0)
            return sign * ParseClock(text);
        var offset = ParseClock(text[(zone + 1)..]);
        return checked(sign * (ParseClock(text[..zone]) + (text[zone] == '-' ? offset : -offset)));
    }

    private static long ParseClock(ReadOnlySpan<char> text)
    {
        long micros = 0;
        if (text.IndexOf('.') is var point and >= 0)
        {
            for (var index = point + 1; index <= point + MaxDigits; index++)
                micros = (micros * 10) + (index < text.Length ? Number(text.Slice(index, 1)) : 0);
            text = text[..point];
        }
        var unit = TimeSpan.MicrosecondsPerHour;
        foreach (var part in text.Split(':'))
        {
            micros += Number(text[part]) * unit;
            unit /= 60;
        }
        return micros;
    }

    /// <summary>Parses a timestamp to microseconds since 1970. One without an offset counts as UTC.</summary>
    public static long ParseTimestamp(ReadOnlySpan<char> text)
    {
        var days = ParseDate(text);
        if (days is int.MinValue or int.MaxValue)
            return days < 0 ? NegativeInfinity : Infinity;
        if (text.EndsWith(" BC"))
            text = text[..^3];
        var separator = text.IndexOfAny(' ', 'T');
        return checked((days * MicrosPerDay) + (separator < 0 ? 0 : ParseTime(text[(separator + 1)..])));
    }

    /// <summary>Prints a date as ISO 8601 does: the year before 1 is 0, and a year outside 0 to 9999 has a sign.</summary>
    public static string IsoDate(long days)
    {
        var (year, month, day) = DateOf(days);
        return string.Create(CultureInfo.InvariantCulture, $"{(year > 9999 ? "+" : "")}{year:D4}-{month:D2}-{day:D2}");
    }

    /// <summary>Prints a time with <paramref name="digits"/> fractional digits, or without trailing zeros if that is null.</summary>
    public static string Time(long micros, int? digits = null)
    {
        if (micros < 0)
            return "-" + Time(-micros, digits);
        var (seconds, fraction) = Math.DivRem(micros, MicrosPerSecond);
        Span<char> text = stackalloc char[32];
        text.TryWrite(CultureInfo.InvariantCulture, $"{seconds / 3600:D2}:{seconds / 60 % 60:D2}:{seconds % 60:D2}.{fraction:D6}", out var length);
        var kept = digits is { } count ? text[..(length - MaxDigits + count)] : text[..length].TrimEnd('0');
        return new string(kept.TrimEnd('.'));
    }

    public static string IsoTimestamp(long micros, int? digits = null)
    {
        var days = FloorDivide(micros, MicrosPerDay);
        return $"{IsoDate(days)}T{Time(micros - (days * MicrosPerDay), digits)}Z";
    }

    /// <summary>Converts a timestamp's text to that of <see cref="IsoTimestamp"/>. Infinity stays as it is.</summary>
    public static string ToIsoTimestamp(string text, int? digits)
    {
        const string Template = "0000-00-00T00:00:00.000000Z";
        const int DateLength = 10;
        if (text.EndsWith("infinity", StringComparison.Ordinal))
            return text;
        if (digits != MaxDigits || !UtcTimestamp().IsMatch(text))
            return IsoTimestamp(ParseTimestamp(text), digits);
        // PostgreSQL's usual text already has all digits in their places.
        return string.Create(Template.Length, text, static (iso, text) =>
        {
            Template.CopyTo(iso);
            text.AsSpan(..^"+00".Length).CopyTo(iso);
            iso[DateLength] = 'T';
        });
    }

    public static long FloorDivide(long value, long divisor) => (value / divisor) - (value % divisor < 0 ? 1 : 0);

    public static long TimeOfDay(long micros) => micros - (FloorDivide(micros, MicrosPerDay) * MicrosPerDay);

    public static (int Year, int Month, int Day) DateOf(long days)
    {
        var cycles = FloorDivide(days + DaysBefore1970, DaysPerCycle);
        var (year, month, day) = DateOnly.FromDayNumber((int)(days + DaysBefore1970 - (cycles * DaysPerCycle)));
        return (year + ((int)cycles * YearsPerCycle), month, day);
    }

    public static int DaysOf(int year, int month, int day)
    {
        var cycles = (int)FloorDivide(year - 1, YearsPerCycle);
        var shifted = year - (cycles * YearsPerCycle);
        if (month is < 1 or > 12 || day < 1 || day > DateTime.DaysInMonth(shifted, month))
            throw new FormatException("The calendar has no such date");
        return checked(new DateOnly(shifted, month, day).DayNumber - DaysBefore1970 + (cycles * DaysPerCycle));
    }

    [GeneratedRegex(@"^[0-9]{4}-[0-9]{2}-[0-9]{2} [0-9]{2}:[0-9]{2}:[0-9]{2}(?:\.[0-9]{1,6})?\+00\z")]
    private static partial Regex UtcTimestamp();

    private static int Number(ReadOnlySpan<char> digits) => int.Parse(digits, NumberStyles.None, CultureInfo.InvariantCulture);
}

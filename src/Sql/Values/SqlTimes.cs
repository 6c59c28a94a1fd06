using System.Text.RegularExpressions;
using NodaTime;
using Platform.Sql.Types;

namespace Platform.Sql.Values;

/// <summary>Creates, prints and parses TIME, DATE and TIMESTAMP values. Text is ISO 8601, in UTC unless it has a zone.</summary>
internal static partial class SqlTimes
{
    public const long MillisecondsPerDay = 86_400_000;

    // The years -9997 to 9998 and most of 9999, which every zone can show.
    private const long MinPrintable = -377_600_000_000_000;
    private const long MaxPrintable = 253_402_300_799_999;

    public static Value Timestamp(long milliseconds) => Value.FromUnits(ValueKind.Timestamp, milliseconds, TimeUnit.Milliseconds);

    /// <summary>The time of day of a number of milliseconds since the epoch.</summary>
    public static Value Time(long milliseconds) => Value.FromUnits(ValueKind.Time, SinceMidnight(milliseconds), TimeUnit.Milliseconds);

    /// <summary>The date of a number of milliseconds since the epoch.</summary>
    public static Value Date(long milliseconds)
    {
        var days = (milliseconds / MillisecondsPerDay) - (milliseconds % MillisecondsPerDay < 0 ? 1 : 0);
        return days == (int)days ? Value.FromDays((int)days) : throw OutOfRange(milliseconds);
    }

    /// <summary>Milliseconds since the epoch, or since midnight for a TIME.</summary>
    public static long Milliseconds(Value value) =>
        value.Kind == ValueKind.Date ? value.AsDays() * MillisecondsPerDay : (long)value.ToUnits(TimeUnit.Milliseconds);

    public static ZonedDateTime InZone(long milliseconds, DateTimeZone zone)
    {
        var margin = zone == DateTimeZone.Utc ? 0 : MillisecondsPerDay;
        if (milliseconds < MinPrintable || milliseconds > MaxPrintable - margin)
            throw OutOfRange(milliseconds);
        return Instant.FromUnixTimeMilliseconds(milliseconds).InZone(zone);
    }

    public static string Print(Value value)
    {
        var time = InZone(Milliseconds(value), DateTimeZone.Utc);
        var pattern = value.Kind switch
        {
            ValueKind.Date => "uuuu-MM-dd",
            ValueKind.Time => time.Second == 0 ? "HH:mm" : "HH:mm:ss",
            _ => "uuuu-MM-dd'T'HH:mm:ss.fff",
        };
        return time.LocalDateTime.ToString(pattern, CultureInfo.InvariantCulture);
    }

    /// <summary>Parses a timestamp whose trailing parts may be missing, and returns milliseconds since the epoch.</summary>
    public static long ParseTimestamp(string text)
    {
        const string Expected = "TIMESTAMP. Use the form yyyy-MM-ddTHH:mm:ss.SSS, with an optional zone such as Z or +02:00";
        var match = TimestampText().Match(text);
        if (!match.Success)
            throw Invalid(text, Expected);
        var zone = match.Groups["zone"].Success ? TimeZones.Find(match.Groups["zone"].Value) : DateTimeZone.Utc;
        if (zone is null || DateOf(match) is not { } date || TimeOf(match) is not { } time)
            throw Invalid(text, Expected);
        var milliseconds = TimeZones.ToMilliseconds(date.At(time), zone);
        return Part(match, "hour", 0) == 24 ? milliseconds + MillisecondsPerDay : milliseconds;
    }

    public static Value ParseDate(string text)
    {
        var match = TimestampText().Match(text);
        if (!match.Success || match.Groups["hour"].Success || DateOf(match) is not { } date)
            throw Invalid(text, "DATE. Use the form yyyy-MM-dd");
        return Date(TimeZones.ToMilliseconds(date.AtMidnight(), DateTimeZone.Utc));
    }

    public static Value ParseTime(string text)
    {
        var match = TimeText().Match(text);
        if (!match.Success || TimeOf(match) is not { } time)
            throw Invalid(text, "TIME. Use the form HH:mm:ss.SSS");
        return Time(time.NanosecondOfDay / NodaConstants.NanosecondsPerMillisecond);
    }

    private static long SinceMidnight(long milliseconds) => ((milliseconds % MillisecondsPerDay) + MillisecondsPerDay) % MillisecondsPerDay;

    private static LocalDate? DateOf(Match match)
    {
        var year = Part(match, "year", 0);
        var month = Part(match, "month", 1);
        var day = Part(match, "day", 1);
        if (month is < 1 or > 12 || day < 1 || day > CalendarSystem.Iso.GetDaysInMonth(year, month))
            return null;
        return new LocalDate(year, month, day);
    }

    private static LocalTime? TimeOf(Match match)
    {
        var hour = Part(match, "hour", 0);
        var minute = Part(match, "minute", 0);
        var second = Part(match, "second", 0);
        var milliseconds = int.Parse(match.Groups["fraction"].Value.PadRight(3, '0').AsSpan(0, 3), CultureInfo.InvariantCulture);
        // ISO 8601 allows 24:00 for the end of a day.
        if (hour == 24 && minute + second + milliseconds == 0)
            return LocalTime.Midnight;
        if (hour > 23 || minute > 59 || second > 59)
            return null;
        return new LocalTime(hour, minute, second, milliseconds);
    }

    private static int Part(Match match, string name, int fallback) =>
        match.Groups[name] is { Success: true } group ? int.Parse(group.ValueSpan, CultureInfo.InvariantCulture) : fallback;

    private static EvaluationException Invalid(string text, string expected) => new($"{EvaluationLimits.Quote(text)} is not a valid {expected}.");

    private static EvaluationException OutOfRange(long milliseconds) =>
        new($"The time {milliseconds} ms after the epoch is outside the supported range of years.");

    [GeneratedRegex(@"\A(?<year>[0-9]{4})(-(?<month>[0-9]{2})(-(?<day>[0-9]{2}))?)?"
        + @"(T((?<hour>[0-9]{2})(:(?<minute>[0-9]{2})(:(?<second>[0-9]{2})(\.(?<fraction>[0-9]{1,9}))?)?)?(?<zone>Z|[+-][0-9:]{1,8})?)?)?\z")]
    private static partial Regex TimestampText();

    [GeneratedRegex(@"\A(?<hour>[0-9]{2}):(?<minute>[0-9]{2})(:(?<second>[0-9]{2})(\.(?<fraction>[0-9]{1,9}))?)?\z")]
    private static partial Regex TimeText();
}

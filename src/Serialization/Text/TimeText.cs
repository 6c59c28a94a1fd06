using System.Text.RegularExpressions;
using Platform.Serialization.Values;

namespace Platform.Serialization.Text;

/// <summary>The one parser for dates and times that users write. It accepts only text that has a single meaning.</summary>
internal static partial class TimeText
{
    public const string DateFormats = "a date such as 2026-01-31 (year, month, day)";
    public const string TimeFormats = "a time of day such as 08:30, 08:30:15 or 08:30:15.123456789";
    public const string LocalFormats = "a date and time without a time zone, such as 2026-01-31T08:30:15 (year, month, day)";
    public const string ZonedFormats = "an ISO 8601 time with a time zone, such as 2026-01-31T08:30:15Z or 2026-01-31 09:30:15.250+01:00";
    public const string TimestampFormats = "an ISO 8601 time such as 2026-01-31T08:30:15Z, 2026-01-31 09:30+01:00 or 2026-01-31 (UTC without a zone)";
    public const string DurationFormats = "a duration in seconds such as 1.5s";

    private const int NanoDigits = 9;
    private const int MaxOffsetHours = 18;
    private const int MaxLength = 100;

    /// <summary>Parses a point in time. Text without a time zone is in UTC.</summary>
    public static bool TryParseTimestamp(string text, out Timestamp time) => TryParseTimestamp(text, out time, out _);

    /// <summary>Parses a date with an optional time and time zone. Text without a time zone is returned as if it were in UTC.</summary>
    public static bool TryParseTimestamp(string text, out Timestamp time, out bool hasZone)
    {
        time = default;
        hasZone = false;
        if (text.Length > MaxLength)
            return false;
        if (TryParseUtc(text, out time))
        {
            hasZone = true;
            return time.IsInCalendar;
        }
        var match = IsoTimestamp().Match(text);
        if (!match.Success)
            return TryParseSpelledOut(text, out time, out hasZone);
        var sinceMidnight = default(Duration);
        if (!TryGetDate(match, out var date) || (match.Groups["time"] is { Success: true } clock && !TryParseTime(clock.Value, out sinceMidnight)))
            return false;
        var (offsetHours, offsetMinutes) = (Number(match, "zoneHours"), Number(match, "zoneMinutes"));
        if (offsetHours > MaxOffsetHours || offsetMinutes >= TimeSpan.MinutesPerHour)
            return false;
        var offset = (offsetHours * TimeSpan.SecondsPerHour) + (offsetMinutes * TimeSpan.SecondsPerMinute);
        var (seconds, nanos) = Duration.Split(sinceMidnight.TotalNanoseconds);
        var midnight = new DateTimeOffset(date, TimeOnly.MinValue, TimeSpan.Zero).ToUnixTimeSeconds();
        time = new Timestamp(midnight + seconds + (match.Groups["sign"].Value == "-" ? offset : -offset), nanos);
        hasZone = match.Groups["zone"].Success;
        return time.IsInCalendar;
    }

    public static bool TryParseDate(string text, out DateOnly date)
    {
        date = default;
        var match = IsoTimestamp().Match(text);
        return match.Success && !match.Groups["time"].Success && TryGetDate(match, out date);
    }

    public static bool TryParseTime(string text, out Duration sinceMidnight)
    {
        sinceMidnight = default;
        var match = TimeOfDay().Match(text);
        var (hours, minutes, seconds) = (Number(match, "hours"), Number(match, "minutes"), Number(match, "seconds"));
        if (match.Groups["half"] is { Success: true } half)
        {
            if (hours is < 1 or > 12)
                return false;
            hours = (hours % 12) + (half.Value is "P" or "p" ? 12 : 0);
        }
        if (!match.Success || hours >= TimeSpan.HoursPerDay || minutes >= TimeSpan.MinutesPerHour || seconds >= TimeSpan.SecondsPerMinute)
            return false;
        var nanos = int.Parse(match.Groups["fraction"].Value.PadRight(NanoDigits, '0'), CultureInfo.InvariantCulture);
        sinceMidnight = new Duration(((Duration)new TimeSpan(hours, minutes, seconds)).TotalNanoseconds + nanos);
        return true;
    }

    public static bool TryParseDuration(string text, out Duration duration)
    {
        const int MaxSecondDigits = 18;
        duration = default;
        if (!text.EndsWith('s') || !BigDecimal.TryParse(text.AsSpan(..^1), out var seconds))
            return false;
        if (seconds.Precision - seconds.Scale > MaxSecondDigits || !seconds.TryRescale(NanoDigits, out var nanos))
            return false;
        duration = new Duration((Int128)nanos.Unscaled);
        return true;
    }

    // Most programs write 2026-03-01T09:30:00.123Z. The named groups of the general parser take many times as long.
    private static bool TryParseUtc(ReadOnlySpan<char> text, out Timestamp time)
    {
        const int SecondsEnd = 19;
        time = default;
        if (!UtcTimestamp().IsMatch(text))
            return false;
        var year = Digits(text[..4]);
        var month = Digits(text[5..7]);
        var day = Digits(text[8..10]);
        if (year == 0 || day > DateTime.DaysInMonth(year, month))
            return false;
        var whole = new DateTimeOffset(
            year, month, day, Digits(text[11..13]), Digits(text[14..16]), Digits(text[17..SecondsEnd]), TimeSpan.Zero);
        var fraction = text[SecondsEnd..^1].TrimStart('.');
        var nanos = fraction.IsEmpty ? 0 : Digits(fraction);
        for (var count = fraction.Length; count < NanoDigits; count++)
            nanos *= 10;
        time = new Timestamp(whole.ToUnixTimeSeconds(), nanos);
        return true;
    }

    private static int Digits(ReadOnlySpan<char> text) =>
        int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);

    // .NET parses formats such as RFC 1123, but it guesses at 01.02.2026 and supplies a missing date. It only gets text without such gaps.
    private static bool TryParseSpelledOut(string text, out Timestamp time, out bool hasZone)
    {
        time = default;
        hasZone = false;
        if (!UnambiguousDate().IsMatch(text) || SubTickFraction().IsMatch(text))
            return false;
        if (!DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out var parsed))
            return false;
        time = new DateTimeOffset(parsed.Ticks, TimeSpan.Zero);
        hasZone = parsed.Kind == DateTimeKind.Utc;
        return true;
    }

    private static bool TryGetDate(Match match, out DateOnly date)
    {
        var (year, month, day) = (Number(match, "year"), Number(match, "month"), Number(match, "day"));
        var isValid = year >= 1 && month is >= 1 and <= 12 && day >= 1 && day <= DateTime.DaysInMonth(year, month);
        date = isValid ? new DateOnly(year, month, day) : default;
        return isValid;
    }

    private static int Number(Match match, string group) =>
        match.Groups[group] is { Success: true } digits ? int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture) : 0;

    [GeneratedRegex("""
        ^ [0-9]{4} - (0[1-9]|1[0-2]) - (0[1-9]|[12][0-9]|3[01])
        T ([01][0-9]|2[0-3]) : [0-5][0-9] : [0-5][0-9] (\.[0-9]{1,9})? Z \z
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex UtcTimestamp();

    [GeneratedRegex("""
        ^\s* (?<year>[0-9]{4}) [-/.] (?<month>[0-9]{1,2}) [-/.] (?<day>[0-9]{1,2})
        ( (T|\s+) (?<time>[0-9]{1,2}:[0-9:.,]+ (\s*[AP]M)?)
          \s* (?<zone> Z | UTC | GMT | (?<sign>[+-]) (?<zoneHours>[0-9]{2}) (:?(?<zoneMinutes>[0-9]{2}))? )? )? \s*\z
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex IsoTimestamp();

    [GeneratedRegex("""
        ^\s* (?<hours>[0-9]{1,2}) : (?<minutes>[0-9]{1,2}) (: (?<seconds>[0-9]{1,2}) ([.,] (?<fraction>[0-9]{1,9}) 0*)? )?
        \s* ((?<half>[AP])M \s*)? \z
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex TimeOfDay();

    // A complete date with the month's name, with the year first, or in US order with a day that cannot be a month.
    [GeneratedRegex("""
        \b[0-9]{1,2} [-.\s]+ [A-Z]{3,9} [-.,\s]+ [0-9]{4}\b
        | \b[A-Z]{3,9} \.?\s+ [0-9]{1,2} ,?\s+ [0-9]{4}\b
        | ^\s* [0-9]{4} [-/.] [0-9]{1,2} [-/.] [0-9]
        | ^\s* [0-9]{1,2} [-/.] (1[3-9]|[23][0-9]) [-/.] [0-9]{4}\b
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex UnambiguousDate();

    [GeneratedRegex("[.,][0-9]{8}")]
    private static partial Regex SubTickFraction();
}

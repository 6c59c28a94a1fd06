using Platform.Serialization.Text;

namespace Platform.Dashboard.Shared;

/// <summary>Numbers, sizes and times as people read them. Everything shown goes through here.</summary>
internal static class Fmt
{
    /// <summary>What is not known.</summary>
    public const string Unknown = "–";

    private static readonly string[] Thousands = ["", " k", " M", " G", " T"];

    /// <summary>All digits, in groups of three.</summary>
    public static string Count(long? value) => value?.ToString("N0", CultureInfo.InvariantCulture) ?? Unknown;

    /// <summary>A noun as it stands behind a number.</summary>
    public static string Noun(long? count, string noun) => count == 1 ? noun : noun + "s";

    /// <summary>An offset: all digits and nothing else, so that it can be copied.</summary>
    public static string Offset(long? value) =>
        value is null or < 0 ? Unknown : value.Value.ToString(CultureInfo.InvariantCulture);

    /// <summary>At most three digits that matter: 950, 12.3 k, 4.56 M.</summary>
    public static string Short(double? value)
    {
        if (value is not { } number)
            return Unknown;
        if (Math.Abs(number) < 10_000)
            return number == Math.Floor(number) || number >= 100
                ? number.ToString("N0", CultureInfo.InvariantCulture)
                : number.ToString("0.0", CultureInfo.InvariantCulture);
        var power = 0;
        for (; Math.Abs(number) >= 1000 && power < Thousands.Length - 1; power++)
            number /= 1000;
        return Words.ThreeDigits(number) + Thousands[power];
    }

    /// <summary>A rate per second.</summary>
    public static string Rate(double? perSecond) => perSecond is null ? Unknown : $"{Short(perSecond)}/s";

    /// <summary>Bytes a second.</summary>
    public static string ByteRate(double? perSecond) => perSecond is null ? Unknown : $"{Bytes(perSecond)}/s";

    /// <summary>Bytes in binary units.</summary>
    public static string Bytes(double? bytes) => bytes is null ? Unknown : Words.Bytes(bytes.Value);

    /// <summary>A length of time in its two largest units.</summary>
    public static string Duration(long ms)
    {
        var time = TimeSpan.FromMilliseconds(Math.Max(0, ms));
        if (time.TotalSeconds < 60)
            return $"{Math.Floor(time.TotalSeconds):0} s";
        if (time.TotalMinutes < 60)
            return time.Seconds == 0 ? $"{time.Minutes} min" : $"{time.Minutes} min {time.Seconds} s";
        if (time.TotalHours < 24)
            return time.Minutes == 0 ? $"{time.Hours} h" : $"{time.Hours} h {time.Minutes} min";
        return time.Hours == 0 ? $"{time.Days} d" : $"{time.Days} d {time.Hours} h";
    }

    /// <summary>How long somebody is behind; nothing to say when he is not.</summary>
    public static string Behind(long? ms) => ms switch { null => Unknown, < 1000 => "0 s", var late => Duration(late.Value) };

    /// <summary>How long ago something was, in words that change once a minute.</summary>
    public static string Ago(long ms, long nowMs) => Words.Ago(nowMs - ms);

    /// <summary>Time of day.</summary>
    public static string Clock(long ms, TimeZoneInfo zone) => At(ms, zone, "HH:mm:ss");

    /// <summary>Day and time of day, the day left out when it is today's.</summary>
    public static string Moment(long ms, TimeZoneInfo zone, long nowMs) =>
        At(ms, zone, "yyyy-MM-dd") == At(nowMs, zone, "yyyy-MM-dd") ? Clock(ms, zone) : At(ms, zone, "yyyy-MM-dd HH:mm:ss");

    /// <summary>Date and time with milliseconds; unknown when the client did not set it.</summary>
    public static string Timestamp(long ms, TimeZoneInfo zone) => At(ms, zone, "yyyy-MM-dd HH:mm:ss.fff");

    /// <summary>The value of a datetime-local input in ms since 1970; null if it is empty or invalid.</summary>
    public static long? ParseTime(string? text, TimeZoneInfo zone)
    {
        if (!TimeText.TryParseTimestamp(text ?? "", out var time, out var hasZone))
            return null;
        var offset = hasZone ? TimeSpan.Zero : zone.GetUtcOffset(DateTimeOffset.FromUnixTimeSeconds(time.Seconds).DateTime);
        return time.ToUnixTimeMilliseconds() - (long)offset.TotalMilliseconds;
    }

    /// <summary>Converts the value of a datetime-local input to another time zone. URLs hold UTC, so that they can be shared.</summary>
    public static string ConvertTime(string? text, TimeZoneInfo from, TimeZoneInfo to) =>
        from != to && ParseTime(text, from) is { } ms ? At(ms, to, "yyyy-MM-dd'T'HH:mm:ss") : text ?? "";

    private static string At(long ms, TimeZoneInfo zone, string format) => ms < 0 || ms > MaxTimestampMs ? Unknown
        : TimeZoneInfo.ConvertTime(DateTimeOffset.FromUnixTimeMilliseconds(ms), zone).ToString(format, CultureInfo.InvariantCulture);

    /// <summary>The largest time that can be written, in ms since 1970; records may carry any number.</summary>
    private const long MaxTimestampMs = 253_402_300_799_999;

    /// <summary>Broker ids, separated by commas.</summary>
    public static string Ids(IEnumerable<int> ids) => string.Join(", ", ids);
}

using System.Buffers;
using System.Text;
using Platform.Connect.Java;

namespace Platform.Connectors.S3;

/// <summary>The parts of object keys that come from records and clocks.</summary>
internal static class ObjectPaths
{
    private static readonly SearchValues<char> Reserved =
        SearchValues.Create([.. "\"#%'*/:=?\\{[]^\u007f", .. Enumerable.Range(0, ' ').Select(code => (char)code)]);

    // A day's margin leaves room for the offset of a time zone.
    private static readonly long MinMs = DateTimeOffset.MinValue.AddDays(1).ToUnixTimeMilliseconds();
    private static readonly long MaxMs = DateTimeOffset.MaxValue.AddDays(-1).ToUnixTimeMilliseconds();

    /// <summary>Escapes text as Hive does, so that it stays one segment of a path.</summary>
    public static string Escape(string text)
    {
        if (text is "." or "..")
            return text.Replace(".", "%2E", StringComparison.Ordinal);
        if (!text.AsSpan().ContainsAny(Reserved))
            return text;
        var escaped = new StringBuilder();
        foreach (var character in text)
        {
            if (Reserved.Contains(character))
                escaped.Append(CultureInfo.InvariantCulture, $"%{(int)character:X2}");
            else
                escaped.Append(character);
        }
        return escaped.ToString();
    }

    public static ConfigKey<TimeZoneInfo> ZoneKey(string name, string documentation) => ConfigKey.String(name, documentation, "UTC").Select(id =>
        TimeZoneInfo.TryFindSystemTimeZoneById(id is "" or "Z" ? "UTC" : id, out var zone)
            ? zone : throw new FormatException("Use a zone such as Europe/Paris"));

    /// <summary>Rounds a time down to a multiple of a duration on the zone's clock, and returns that local time in milliseconds since 1970.</summary>
    public static long PeriodOf(long timeMs, long durationMs, TimeZoneInfo zone)
    {
        if (timeMs < MinMs || timeMs > MaxMs)
            throw new DataException($"The timestamp {timeMs} is outside the years 1 to 9999. Check that its unit is milliseconds.");
        var local = timeMs + (long)zone.GetUtcOffset(DateTimeOffset.FromUnixTimeMilliseconds(timeMs)).TotalMilliseconds;
        return local - JavaCalendar.FloorModulo(local, durationMs);
    }

    public static long TimestampOf(SinkRecord record) =>
        record.Timestamp ?? throw new DataException("The record has no timestamp. Partition by the wall clock instead.");
}

using System.Text.RegularExpressions;
using NodaTime;
using Platform.Sql.Types;

namespace Platform.Sql.Values;

/// <summary>Finds time zones by the ids that Java accepts. The rules come with NodaTime, so every node has the same ones.</summary>
internal static partial class TimeZones
{
    private const int MaxOffsetSeconds = 18 * 3600;

    private static readonly BoundedCache<DateTimeZone?> Zones = new(Resolve);

    /// <summary>As in Java, an abbreviation in parsed text stands for a region, whatever the season.</summary>
    private static readonly Dictionary<string, string> Abbreviations = new (string Names, string Zone)[]
    {
        ("PST PDT", "America/Los_Angeles"), ("MST MDT", "America/Denver"), ("CST CDT", "America/Chicago"), ("EST EDT", "America/New_York"),
        ("AKST AKDT", "America/Anchorage"), ("HST", "Pacific/Honolulu"), ("AST ADT", "America/Halifax"), ("BST", "Europe/London"),
        ("WET WEST", "Europe/Lisbon"), ("CET CEST", "Europe/Paris"), ("EET EEST", "Europe/Bucharest"), ("MSK", "Europe/Moscow"),
        ("IST", "Asia/Kolkata"), ("JST", "Asia/Tokyo"), ("KST", "Asia/Seoul"), ("HKT", "Asia/Hong_Kong"), ("SGT", "Asia/Singapore"),
        ("AEST AEDT", "Australia/Sydney"), ("AWST", "Australia/Perth"), ("NZST NZDT", "Pacific/Auckland"), ("SAST", "Africa/Johannesburg"),
    }.SelectMany(entry => entry.Names.Split(' ').Select(name => KeyValuePair.Create(name, entry.Zone))).ToDictionary(StringComparer.OrdinalIgnoreCase);

    public static DateTimeZone Get(string id) => Find(id)
        ?? throw new EvaluationException($"{EvaluationLimits.Quote(id)} is not a time zone. Use an id such as UTC, Europe/London or +02:00.");

    public static DateTimeZone? Find(string id) => Zones.Get(id);

    public static DateTimeZone? FindByName(string name) => Find(Abbreviations.GetValueOrDefault(name, name));

    /// <summary>As in Java, a repeated local time is the earlier instant, and a skipped one moves forward by the length of the gap.</summary>
    public static long ToMilliseconds(LocalDateTime time, DateTimeZone zone)
    {
        try
        {
            return zone.AtLeniently(time).ToInstant().ToUnixTimeMilliseconds();
        }
        catch (OverflowException error)
        {
            throw new EvaluationException("The time is outside the supported range of years.", error);
        }
    }

    private static DateTimeZone? Resolve(string id)
    {
        if (id is "Z" or "UT" or "UTC")
            return DateTimeZone.Utc;
        var match = OffsetText().Match(id);
        if (!match.Success)
            return DateTimeZoneProviders.Tzdb.GetZoneOrNull(id);
        var seconds = (Part(match, "hours") * 3600) + (Part(match, "minutes") * 60) + Part(match, "seconds");
        if (seconds > MaxOffsetSeconds)
            return null;
        return DateTimeZone.ForOffset(Offset.FromSeconds(match.Groups["sign"].Value == "-" ? -seconds : seconds));
    }

    private static int Part(Match match, string name) =>
        match.Groups[name].Success ? int.Parse(match.Groups[name].ValueSpan, CultureInfo.InvariantCulture) : 0;

    [GeneratedRegex(@"\A(UTC|GMT|UT)?(?<sign>[+-])((?<hours>[0-9])|(?<hours>[0-9]{2})(:?(?<minutes>[0-5][0-9])(:?(?<seconds>[0-5][0-9]))?)?)\z")]
    private static partial Regex OffsetText();
}

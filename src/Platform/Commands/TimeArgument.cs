using System.Globalization;
using Platform.Serialization.Text;

namespace Platform.Commands;

/// <summary>Points in time on the command line.</summary>
internal static class TimeArgument
{
    /// <summary>The accepted forms, for help and error messages.</summary>
    public const string Formats = TimeText.TimestampFormats + ", milliseconds since 1970, or an age such as 30s, 15m, 2h or 7d";

    // A shorter number is more likely seconds or a date without separators than a time before 1973.
    private const long MinMilliseconds = 100_000_000_000;
    private const long MaxMilliseconds = 100_000_000_000_000;

    /// <summary>Returns milliseconds since 1970.</summary>
    /// <exception cref="CommandException">The text has none of the <see cref="Formats"/>.</exception>
    public static long Parse(string option, string text, DateTimeOffset now)
    {
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            if (number is 0 or (>= MinMilliseconds and < MaxMilliseconds))
                return number;
        }
        else if (UnitOf(text) is { } unit && int.TryParse(text.AsSpan(..^1), NumberStyles.None, CultureInfo.InvariantCulture, out var count))
        {
            return Math.Max(0, now.ToUnixTimeMilliseconds() - (count * unit));
        }
        else if (TimeText.TryParseTimestamp(text, out var time))
        {
            return Math.Max(0, time.ToUnixTimeMilliseconds());
        }
        throw new CommandException($"{option} takes {Formats}, not '{text}'");
    }

    /// <summary>True if a valid text is relative to the current time.</summary>
    public static bool IsAge(string text) => UnitOf(text) is not null;

    private static long? UnitOf(string text) => text switch
    {
        [.., 's'] => TimeSpan.MillisecondsPerSecond,
        [.., 'm'] => TimeSpan.MillisecondsPerMinute,
        [.., 'h'] => TimeSpan.MillisecondsPerHour,
        [.., 'd'] => TimeSpan.MillisecondsPerDay,
        _ => null,
    };
}

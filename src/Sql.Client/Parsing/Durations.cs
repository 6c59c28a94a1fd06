using Platform.Sql.Types;
using static Platform.Sql.Parsing.SqlParser;

namespace Platform.Sql.Parsing;

internal static class Durations
{
    /// <summary>Returns the milliseconds of a duration such as <c>10 SECONDS</c>.</summary>
    public static long Of(DurationContext context)
    {
        var unit = context.unit().Name() switch
        {
            "MILLISECOND" or "MILLISECONDS" => 1,
            "SECOND" or "SECONDS" => TimeSpan.MillisecondsPerSecond,
            "MINUTE" or "MINUTES" => TimeSpan.MillisecondsPerMinute,
            "HOUR" or "HOURS" => TimeSpan.MillisecondsPerHour,
            "DAY" or "DAYS" => TimeSpan.MillisecondsPerDay,
            _ => throw new SqlException(
                $"'{context.unit().Start.Excerpt()}' is not a time unit. Use MILLISECONDS, SECONDS, MINUTES, HOURS or DAYS.", context.unit().Position()),
        };
        if (!long.TryParse(context.Start.Text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) || count > ParserLimits.MaxDurationMs / unit)
        {
            throw new SqlException(
                $"The duration is longer than the limit of {ParserLimits.MaxDurationMs / TimeSpan.MillisecondsPerDay} days.", context.Position());
        }
        return count * unit;
    }

    public static long? OfOptional(DurationContext? context) => context is null ? null : Of(context);
}

namespace Platform.Operations.Admin;

/// <summary>Recognizes a timestamp that was given as an offset.</summary>
internal static class MistakenOffsets
{
    private static readonly DateTimeOffset FirstKafkaRelease = new(2011, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The ISO 8601 time that a number means in s, ms, µs or ns since 1970, if a record could have it.</summary>
    public static string? AsRecentTime(long number, DateTimeOffset now)
    {
        for (var perSecond = 1L; perSecond <= 1_000_000_000; perSecond *= 1_000)
        {
            var (seconds, fraction) = Math.DivRem(number, perSecond);
            if (seconds < FirstKafkaRelease.ToUnixTimeSeconds() || seconds > now.AddYears(1).ToUnixTimeSeconds())
                continue;
            var time = DateTimeOffset.FromUnixTimeSeconds(seconds).AddMilliseconds(fraction * 1_000 / perSecond);
            return time.ToString("yyyy-MM-dd'T'HH:mm:ss.FFF'Z'", CultureInfo.InvariantCulture);
        }
        return null;
    }
}

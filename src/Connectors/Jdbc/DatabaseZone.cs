using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>Converts between UTC and the local time of <c>db.timezone</c>, in microseconds since 1970.</summary>
internal sealed class DatabaseZone(TimeZoneInfo zone)
{
    private static readonly long MinMicros = (DateTime.MinValue.AddDays(1) - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
    private static readonly long MaxMicros = (DateTime.MaxValue.AddDays(-1) - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    private readonly bool _isUtc = zone.HasSameRules(TimeZoneInfo.Utc);

    public long ToLocal(long utc) => utc + OffsetAt(utc, DateTimeKind.Utc);

    public long ToUtc(long local) => local - OffsetAt(local, DateTimeKind.Unspecified);

    /// <summary>A time of day has the zone's offset of January 1, 1970, as in JDBC.</summary>
    public long TimeToLocal(long utc) => _isUtc ? utc : SqlTime.TimeOfDay(ToLocal(utc));

    public long TimeToUtc(long local) => _isUtc ? local : SqlTime.TimeOfDay(ToUtc(local));

    private long OffsetAt(long micros, DateTimeKind kind)
    {
        if (_isUtc || micros is >= SqlTime.Infinity or <= SqlTime.NegativeInfinity)
            return 0;
        var time = new DateTime(DateTime.UnixEpoch.Ticks + (Math.Clamp(micros, MinMicros, MaxMicros) * TimeSpan.TicksPerMicrosecond), kind);
        return zone.GetUtcOffset(time).Ticks / TimeSpan.TicksPerMicrosecond;
    }
}

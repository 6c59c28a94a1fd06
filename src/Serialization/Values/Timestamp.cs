namespace Platform.Serialization.Values;

/// <summary>A point in time with nanosecond precision, counted from 1970-01-01T00:00:00Z.</summary>
public readonly record struct Timestamp
{
    private const long MinCalendarSeconds = -62_135_596_800;
    private const long MaxCalendarSeconds = 253_402_300_799;

    /// <summary>Creates a timestamp.</summary>
    /// <param name="seconds">Seconds since 1970.</param>
    /// <param name="nanoseconds">The fraction of the second, from 0 to 999,999,999.</param>
    public Timestamp(long seconds, int nanoseconds)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)nanoseconds, (uint)Duration.NanosPerSecond, nameof(nanoseconds));
        Seconds = seconds;
        Nanoseconds = nanoseconds;
    }

    /// <summary>Seconds since 1970, rounded down.</summary>
    public long Seconds { get; }

    /// <summary>The fraction of the second, from 0 to 999,999,999.</summary>
    public int Nanoseconds { get; }

    /// <summary>Whether the year is between 1 and 9999, so that RFC 3339 and <see cref="DateTimeOffset"/> can express it.</summary>
    public bool IsInCalendar => Seconds is >= MinCalendarSeconds and <= MaxCalendarSeconds;

    internal Int128 TotalNanoseconds => ((Int128)Seconds * Duration.NanosPerSecond) + Nanoseconds;

    /// <summary>Converts a <see cref="DateTimeOffset"/>.</summary>
    public static implicit operator Timestamp(DateTimeOffset time) =>
        new(time.ToUnixTimeSeconds(), (int)(time.UtcTicks % TimeSpan.TicksPerSecond * TimeSpan.NanosecondsPerTick));

    /// <summary>Converts the timestamp to a <see cref="DateTimeOffset"/> in UTC.</summary>
    /// <exception cref="OverflowException">A <see cref="DateTimeOffset"/> cannot hold the timestamp exactly.</exception>
    public DateTimeOffset ToDateTimeOffset()
    {
        if (!IsInCalendar)
            throw new OverflowException($"{this} is outside the years 1 to 9999. Use Timestamp.");
        return DateTimeOffset.FromUnixTimeSeconds(Seconds) + new Duration(Nanoseconds).ToTimeSpan();
    }

    /// <summary>Milliseconds since 1970, rounded down: the precision of a Kafka record's timestamp.</summary>
    public long ToUnixTimeMilliseconds() => checked((Seconds * 1_000) + (Nanoseconds / 1_000_000));

    /// <summary>Prints the timestamp in RFC 3339 format, or as seconds since 1970 if it is outside the calendar.</summary>
    public override string ToString() => IsInCalendar ? ToLocalString() + "Z" : $"1970-01-01T00:00:00Z + {new Duration(TotalNanoseconds)}";

    internal string ToLocalString() =>
        DateTimeOffset.FromUnixTimeSeconds(Seconds).ToString("s", CultureInfo.InvariantCulture) + Duration.Fraction(Nanoseconds);
}

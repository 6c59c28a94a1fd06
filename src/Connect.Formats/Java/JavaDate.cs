namespace Platform.Connect.Java;

/// <summary>Kafka Connect holds a date, a time and a timestamp alike in a java.util.Date: milliseconds since 1970.</summary>
internal static class JavaDate
{
    private static readonly SimpleDateFormat IsoDate = new("yyyy-MM-dd");
    private static readonly SimpleDateFormat IsoTime = new("HH:mm:ss.SSSX");
    private static readonly SimpleDateFormat IsoTimestamp = new("yyyy-MM-dd'T'HH:mm:ss.SSSX");
    private static readonly SimpleDateFormat DateText = new("EEE MMM dd HH:mm:ss z y");

    public static bool IsTemporal(Value value) => value.Kind is ValueKind.Date or ValueKind.Time or ValueKind.Timestamp;

    public static long ToMilliseconds(Value value) =>
        value.Kind == ValueKind.Date ? value.AsDays() * TimeSpan.MillisecondsPerDay : (long)value.ToUnits(TimeUnit.Milliseconds);

    public static Value Timestamp(long milliseconds) => Value.FromUnits(ValueKind.Timestamp, milliseconds, TimeUnit.Milliseconds);

    public static Value Time(long milliseconds) => Value.FromUnits(ValueKind.Time, milliseconds, TimeUnit.Milliseconds);

    /// <summary>The number that stands for the value in its schema's plain type: days for a date, otherwise milliseconds.</summary>
    public static long ToNumber(Value value) => value.Kind == ValueKind.Date ? value.AsDays() : ToMilliseconds(value);

    /// <summary>The reverse of <see cref="ToNumber"/>.</summary>
    public static Value FromNumber(LogicalKind kind, long number) => kind switch
    {
        LogicalKind.Date when number is >= int.MinValue and <= int.MaxValue => Value.FromDays((int)number),
        LogicalKind.Time when number is >= 0 and <= TimeSpan.MillisecondsPerDay => Time(number),
        LogicalKind.Timestamp => Timestamp(number),
        _ => throw new DataException($"The number {number} is out of range for a {kind}."),
    };

    /// <summary>Prints ISO 8601. Like Kafka, it prints only the time on 1970-01-01, and only the date at midnight.</summary>
    public static string ToIsoText(Value value)
    {
        var milliseconds = ToMilliseconds(value);
        var (days, time) = Split(milliseconds);
        if (days == 0 && value.Kind != ValueKind.Date)
            return IsoTime.Format(milliseconds);
        return (time == TimeOnly.MinValue ? IsoDate : IsoTimestamp).Format(milliseconds);
    }

    /// <summary>Prints what Date.toString prints in UTC.</summary>
    public static string ToText(Value value) => DateText.Format(ToMilliseconds(value));

    public static (long Days, TimeOnly Time) Split(long milliseconds) => (
        JavaCalendar.FloorDivide(milliseconds, TimeSpan.MillisecondsPerDay),
        new TimeOnly(JavaCalendar.FloorModulo(milliseconds, TimeSpan.MillisecondsPerDay) * TimeSpan.TicksPerMillisecond));
}

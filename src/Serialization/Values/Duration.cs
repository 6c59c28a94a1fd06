namespace Platform.Serialization.Values;

/// <summary>A length of time with nanosecond precision.</summary>
/// <param name="TotalNanoseconds">The length, which may be negative.</param>
public readonly record struct Duration(Int128 TotalNanoseconds)
{
    internal const long NanosPerSecond = 1_000_000_000;

    /// <summary>Converts a <see cref="TimeSpan"/>.</summary>
    public static implicit operator Duration(TimeSpan span) => new((Int128)span.Ticks * TimeSpan.NanosecondsPerTick);

    /// <summary>Converts the duration to a <see cref="TimeSpan"/>.</summary>
    /// <exception cref="OverflowException">A <see cref="TimeSpan"/> cannot hold the duration exactly.</exception>
    public TimeSpan ToTimeSpan()
    {
        var (ticks, rest) = Int128.DivRem(TotalNanoseconds, TimeSpan.NanosecondsPerTick);
        if (rest != 0)
            throw new OverflowException("The value has nanoseconds, but .NET's time types count in steps of 100 ns. Use Timestamp or Duration.");
        return new TimeSpan(checked((long)ticks));
    }

    /// <summary>Prints the duration in seconds, such as <c>1.500s</c>.</summary>
    public override string ToString()
    {
        var (seconds, nanos) = Int128.DivRem(Int128.Abs(TotalNanoseconds), NanosPerSecond);
        return string.Create(CultureInfo.InvariantCulture, $"{(TotalNanoseconds < 0 ? "-" : "")}{seconds}{Fraction((int)nanos)}s");
    }

    /// <summary>Splits nanoseconds into seconds, rounded down, and a remainder that is never negative.</summary>
    internal static (long Seconds, int Nanos) Split(Int128 totalNanoseconds)
    {
        var (seconds, nanos) = Int128.DivRem(totalNanoseconds, NanosPerSecond);
        return nanos < 0 ? (checked((long)(seconds - 1)), (int)(nanos + NanosPerSecond)) : (checked((long)seconds), (int)nanos);
    }

    /// <summary>Prints the fraction of a second with 0, 3, 6 or 9 digits, as Protobuf's JSON mapping requires.</summary>
    internal static string Fraction(int nanos) => nanos switch
    {
        0 => "",
        _ when nanos % 1_000_000 == 0 => string.Create(CultureInfo.InvariantCulture, $".{nanos / 1_000_000:D3}"),
        _ when nanos % 1_000 == 0 => string.Create(CultureInfo.InvariantCulture, $".{nanos / 1_000:D6}"),
        _ => string.Create(CultureInfo.InvariantCulture, $".{nanos:D9}"),
    };
}

using System.Numerics;

namespace Platform.Serialization.Values;

/// <summary>A typed value of any schema format. Numbers, dates and times are stored without an allocation.</summary>
/// <remarks>The <c>As</c> methods throw <see cref="InvalidCastException"/> for a value of another kind. A value does not copy the
/// arrays that it is created from, so do not change them afterwards.</remarks>
public readonly partial struct Value : IEquatable<Value>
{
    private const int DaysBefore1970 = 719_162;

    /// <summary>The string, array or struct, or the boxed digits of a decimal that needs more than 64 bits.</summary>
    private readonly object? _reference;

    /// <summary>The integer, the bits of a floating-point number, the digits of a decimal, days, or seconds.</summary>
    private readonly long _number;

    /// <summary>The scale of a decimal, or nanoseconds.</summary>
    private readonly int _fraction;

    /// <summary>One more than the index of the union branch that the value was read from; 0 if unknown.</summary>
    private readonly ushort _branch;

    private Value(ValueKind kind, long number = 0, int fraction = 0, object? reference = null, ushort branch = 0)
    {
        Kind = kind;
        _number = number;
        _fraction = fraction;
        _reference = reference;
        _branch = branch;
    }

    /// <summary>The value of a field that is not set.</summary>
    public static Value Absent => default;

    /// <summary>Null.</summary>
    public static Value Null => new(ValueKind.Null);

    /// <summary>The kind of data that this value holds.</summary>
    public ValueKind Kind { get; }

    /// <summary>Whether the value is null or absent.</summary>
    public bool IsNull => Kind <= ValueKind.Null;

    /// <summary>The index of the union branch that the value was read from, or -1. Writers prefer this branch if several fit.</summary>
    public int Branch => _branch - 1;

    /// <summary>Gets a field of a struct.</summary>
    public Value this[string field] => AsStruct()[field];

    /// <summary>Creates a boolean.</summary>
    public static implicit operator Value(bool value) => new(ValueKind.Boolean, value ? 1 : 0);

    /// <summary>Creates an integer.</summary>
    public static implicit operator Value(long value) => new(ValueKind.Integer, value);

    /// <summary>Creates a 32-bit floating-point number.</summary>
    public static implicit operator Value(float value) => new(ValueKind.Float, BitConverter.SingleToInt32Bits(value));

    /// <summary>Creates a 64-bit floating-point number.</summary>
    public static implicit operator Value(double value) => new(ValueKind.Double, BitConverter.DoubleToInt64Bits(value));

    /// <summary>Creates a decimal.</summary>
    public static implicit operator Value(decimal value) => (BigDecimal)value;

    /// <summary>Creates a decimal.</summary>
    public static implicit operator Value(BigDecimal value) => value.Unscaled.GetBitLength() < 64
        ? FromDecimal((long)value.Unscaled, value.Scale)
        : new Value(ValueKind.Decimal, 0, value.Scale, value.Unscaled);

    /// <summary>Creates a string, or null.</summary>
    public static implicit operator Value(string? value) => value is null ? Null : new(ValueKind.String, reference: value);

    /// <summary>Creates binary data, or null.</summary>
    public static implicit operator Value(byte[]? value) => value is null ? Null : new(ValueKind.Bytes, reference: value);

    /// <summary>Creates a date.</summary>
    public static implicit operator Value(DateOnly value) => FromDays(value.DayNumber - DaysBefore1970);

    /// <summary>Creates a time of day.</summary>
    public static implicit operator Value(TimeOnly value) => FromTimeOfDay(value.ToTimeSpan());

    /// <summary>Creates a timestamp.</summary>
    public static implicit operator Value(DateTimeOffset value) => (Timestamp)value;

    /// <summary>Creates a timestamp.</summary>
    public static implicit operator Value(Timestamp value) => new(ValueKind.Timestamp, value.Seconds, value.Nanoseconds);

    /// <summary>Creates a duration.</summary>
    public static implicit operator Value(Duration value) => FromNanoseconds(ValueKind.Duration, value.TotalNanoseconds);

    /// <summary>Creates a struct, or null.</summary>
    public static implicit operator Value(StructValue? value) => value is null ? Null : new(ValueKind.Struct, reference: value);

    /// <summary>Creates an integer, or a decimal if the number exceeds <see cref="long.MaxValue"/>.</summary>
    public static Value FromUInt64(ulong value) => value <= long.MaxValue ? (Value)(long)value : (Value)new BigDecimal(value, 0);

    /// <summary>Creates a date from the number of days since 1970-01-01.</summary>
    public static Value FromDays(int days) => new(ValueKind.Date, days);

    /// <summary>Creates a time of day from the time since midnight.</summary>
    public static Value FromTimeOfDay(Duration sinceMidnight) => FromNanoseconds(ValueKind.Time, sinceMidnight.TotalNanoseconds);

    /// <summary>Creates a date and time without a time zone from the timestamp that shows the same date and time in UTC.</summary>
    public static Value FromLocalTimestamp(Timestamp value) => new(ValueKind.LocalTimestamp, value.Seconds, value.Nanoseconds);

    /// <summary>Creates an array.</summary>
    public static Value FromArray(params Value[] items) => new(ValueKind.Array, reference: items);

    /// <summary>Creates a map.</summary>
    public static Value FromMap(params KeyValuePair<Value, Value>[] entries) => new(ValueKind.Map, reference: entries);

    /// <summary>Returns the same value, marked as belonging to a branch of a union.</summary>
    public Value InBranch(int index) => new(Kind, _number, _fraction, _reference, checked((ushort)(index + 1)));

    /// <summary>Gets the boolean.</summary>
    public bool AsBoolean() => NumberOf(ValueKind.Boolean) != 0;

    /// <summary>Gets the integer.</summary>
    public long AsInt64() => NumberOf(ValueKind.Integer);

    /// <summary>Gets the 32-bit floating-point number.</summary>
    public float AsFloat() => BitConverter.Int32BitsToSingle((int)NumberOf(ValueKind.Float));

    /// <summary>Gets the floating-point number of either size.</summary>
    public double AsDouble() => Kind == ValueKind.Float ? AsFloat() : BitConverter.Int64BitsToDouble(NumberOf(ValueKind.Double));

    /// <summary>Gets the decimal, or the integer as a decimal.</summary>
    public BigDecimal AsDecimal()
    {
        if (Kind == ValueKind.Integer)
            return new BigDecimal(_number, 0);
        var digits = NumberOf(ValueKind.Decimal);
        return new BigDecimal(_reference is BigInteger large ? large : digits, _fraction);
    }

    /// <summary>Gets the string.</summary>
    public string AsString() => _reference as string ?? throw NotA(ValueKind.String);

    /// <summary>Gets the binary data.</summary>
    public ReadOnlyMemory<byte> AsBytes() => _reference as byte[] ?? throw NotA(ValueKind.Bytes);

    /// <summary>Gets the date as the number of days since 1970-01-01.</summary>
    public int AsDays() => (int)NumberOf(ValueKind.Date);

    /// <summary>Gets the date.</summary>
    /// <exception cref="OverflowException">The date is outside the years 1 to 9999.</exception>
    public DateOnly AsDate() => DateOnly.FromDateTime(new Timestamp(AsDays() * TimeSpan.SecondsPerDay, 0).ToDateTimeOffset().UtcDateTime);

    /// <summary>Gets the timestamp. A local timestamp is returned as if its time zone were UTC.</summary>
    public Timestamp AsTimestamp() =>
        Kind is ValueKind.Timestamp or ValueKind.LocalTimestamp ? new Timestamp(_number, _fraction) : throw NotA(ValueKind.Timestamp);

    /// <summary>Gets the duration, or the time of day as the time since midnight.</summary>
    public Duration AsDuration() => Kind is ValueKind.Duration or ValueKind.Time ? new Duration(TotalNanoseconds) : throw NotA(ValueKind.Duration);

    /// <summary>Gets the items of the array.</summary>
    public ReadOnlyMemory<Value> AsArray() => _reference as Value[] ?? throw NotA(ValueKind.Array);

    /// <summary>Gets the entries of the map, in the order in which they were read.</summary>
    public ReadOnlyMemory<KeyValuePair<Value, Value>> AsMap() => _reference as KeyValuePair<Value, Value>[] ?? throw NotA(ValueKind.Map);

    /// <summary>Gets the struct.</summary>
    public StructValue AsStruct() => _reference as StructValue ?? throw NotA(ValueKind.Struct);

    private Int128 TotalNanoseconds => ((Int128)_number * Duration.NanosPerSecond) + _fraction;

    internal static Value FromDecimal(long unscaled, int scale) => new(ValueKind.Decimal, unscaled, scale);

    /// <summary>Creates a time or timestamp from a count of milliseconds, microseconds or nanoseconds.</summary>
    internal static Value FromUnits(ValueKind kind, long count, TimeUnit unit)
    {
        var perSecond = (long)unit;
        var (seconds, rest) = Math.DivRem(count, perSecond);
        if (rest < 0)
        {
            seconds--;
            rest += perSecond;
        }
        return new Value(kind, seconds, (int)(rest * (Duration.NanosPerSecond / perSecond)));
    }

    /// <summary>Whether a time or timestamp is a whole number of units.</summary>
    internal bool IsMultipleOf(TimeUnit unit) => _fraction % (Duration.NanosPerSecond / (long)unit) == 0;

    /// <summary>Gets a time or timestamp as a count of units, rounded down.</summary>
    internal Int128 ToUnits(TimeUnit unit) => Math.BigMul(_number, (long)unit) + (_fraction / (Duration.NanosPerSecond / (long)unit));

    private static Value FromNanoseconds(ValueKind kind, Int128 nanoseconds)
    {
        var (seconds, fraction) = Duration.Split(nanoseconds);
        return new Value(kind, seconds, fraction);
    }

    private long NumberOf(ValueKind kind) => Kind == kind ? _number : throw NotA(kind);

    private InvalidCastException NotA(ValueKind kind) => new($"The value is of kind {Kind}, not {kind}.");
}

using static System.FormattableString;

namespace Platform.Serialization.Languages;

/// <summary>The types of columns, under the names that SQL gives them.</summary>
internal enum LogicalKind
{
    BOOLEAN, TINYINT, SMALLINT, INT, BIGINT, FLOAT, DOUBLE, DECIMAL, CHAR, VARCHAR, BINARY, VARBINARY, ENUM, DATE, TIME,
    TIMESTAMP, TIMESTAMP_LTZ, VARIANT, ARRAY, MAP, MULTISET, STRUCT, UNION,
}

/// <summary>
/// What a part of a schema is as a column of a table. Types are told apart by reference, because they may hold themselves.
/// </summary>
internal sealed class LogicalType(LogicalKind kind)
{
    private const int MaxSecondDigits = 9;

    public LogicalKind Kind { get; } = kind;

    /// <summary>Characters or bytes; 0 where VARCHAR and VARBINARY have no bound.</summary>
    public int Length { get; init; }

    /// <summary>Digits of a DECIMAL, or those of a second's fraction.</summary>
    public int Precision { get; init; }

    public int Scale { get; init; }

    public IReadOnlyList<string> Symbols { get; init; } = [];

    /// <summary>Fields of a STRUCT, branches of a UNION. Set once they were read: a type is known before what it holds.</summary>
    public IReadOnlyList<LogicalField> Fields { get; set; } = [];

    /// <summary>Keys of a MAP; what a MULTISET counts.</summary>
    public NullableType? Keys { get; set; }

    /// <summary>Items of an ARRAY, values of a MAP, counts of a MULTISET.</summary>
    public NullableType? Values { get; set; }

    public static LogicalType Decimal(int precision, int scale) =>
        new(LogicalKind.DECIMAL) { Precision = precision, Scale = scale };

    /// <summary>Text or bytes of one length, of a greatest length, or of any.</summary>
    public static LogicalType Sized((LogicalKind Fixed, LogicalKind Varying) kinds, int? least, int? most) =>
        most is not { } length || length == int.MaxValue ? new(kinds.Varying)
            : new(least == length ? kinds.Fixed : kinds.Varying) { Length = length };

    /// <summary>A time with a fraction of this many digits.</summary>
    public static LogicalType Timed(LogicalKind kind, int digits) => digits is >= 0 and <= MaxSecondDigits
        ? new(kind) { Precision = digits } : throw new LogicalTypeException(Invariant(
            $"fractional seconds must have 0 to {MaxSecondDigits} digits, not {digits}"));

    /// <summary>A map, or the map to a count that a multiset is.</summary>
    public static LogicalType Map(NullableType keys, NullableType values, bool isMultiset) =>
        !isMultiset || values.Type.Kind == LogicalKind.INT
            ? new LogicalType(isMultiset ? LogicalKind.MULTISET : LogicalKind.MAP) { Keys = keys, Values = values }
            : throw new LogicalTypeException($"the counts of a multiset must be INT, not {values.Type}");

    /// <summary>The types that this one holds.</summary>
    public IEnumerable<LogicalType> Held()
    {
        if (Keys is { } keys)
            yield return keys.Type;
        if (Values is { } values)
            yield return values.Type;
        foreach (var field in Fields)
            yield return field.Type;
    }

    public override string ToString() => Kind switch
    {
        LogicalKind.DECIMAL => Invariant($"DECIMAL({Precision}, {Scale})"),
        LogicalKind.CHAR or LogicalKind.BINARY => Invariant($"{Kind}({Length})"),
        LogicalKind.VARCHAR or LogicalKind.VARBINARY when Length != 0 => Invariant($"{Kind}({Length})"),
        LogicalKind.TIME or LogicalKind.TIMESTAMP or LogicalKind.TIMESTAMP_LTZ => Invariant($"{Kind}({Precision})"),
        _ => Kind.ToString(),
    };
}

/// <summary>A type in a place where there may or may not be a null.</summary>
internal readonly record struct NullableType(LogicalType Type, bool IsNullable);

/// <summary>What a row has that was written before its field was there.</summary>
internal enum FieldDefault
{
    None, Null, Value,
}

/// <summary>A field of a STRUCT or a branch of a UNION.</summary>
internal sealed record LogicalField(string Name, LogicalType Type, bool IsNullable)
{
    public FieldDefault Default { get; init; }

    /// <summary>Earlier names under which Avro finds the field.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>The number by which Protobuf finds the field.</summary>
    public int? Number { get; init; }
}

/// <summary>Confluent's names of what tables do not allow: first in one schema, then between two.</summary>
internal enum LogicalRule
{
    EMPTY_STRUCT, FIELD_NAME_CASE_COLLISION, CYCLIC_TYPE, PRECISION_OUT_OF_RANGE, SCALE_OUT_OF_RANGE, LENGTH_OUT_OF_RANGE,
    UNREPRESENTABLE_TYPE,
    REQUIRED_FIELD_ADDED, FIELD_DELETED, FIELD_REORDERED, FIELD_RENAMED, NULLABLE_TO_NON_NULLABLE,
    NON_NULLABLE_DEFAULT_REMOVED, MAP_KEY_TYPE_MISMATCH, ENUM_DELETED, TYPE_MISMATCH, UNSUPPORTED_TYPE_CHANGE,
}

/// <summary>A schema, or a part of it, cannot be a column of a table.</summary>
internal sealed class LogicalTypeException(string message, LogicalRule rule = LogicalRule.UNREPRESENTABLE_TYPE)
    : Exception(message)
{
    public LogicalRule Rule { get; } = rule;

    public static LogicalTypeException TooDeep() => new(string.Create(
        CultureInfo.InvariantCulture, $"columns are nested deeper than {LogicalLimits.MaxDepth}"));
}

using Platform.Serialization.Languages;

namespace Platform.Api.SchemaRegistry.Tables;

/// <summary>Finds what no table can hold, whatever came before the schema.</summary>
internal sealed class LogicalValidity
{
    /// <summary>Digits of the longest DECIMAL.</summary>
    public const int MaxDigits = 38;

    /// <summary>Digits of a second's fraction, which Iceberg's format 2 keeps in microseconds.</summary>
    public const int MaxIcebergSecondDigits = 6;

    private static readonly TableFormat[] Both = [TableFormat.FLINK, TableFormat.ICEBERG_V2];
    private static readonly TableFormat[] Iceberg = [TableFormat.ICEBERG_V2];

    private readonly IReadOnlySet<LogicalType> _cyclic;
    private readonly HashSet<LogicalType> _seen = [];
    private readonly List<LogicalIncompatibility> _found = [];

    private LogicalValidity(IReadOnlySet<LogicalType> cyclic) => _cyclic = cyclic;

    /// <param name="type">The schema.</param>
    /// <param name="cyclic">Those of its types that hold themselves.</param>
    public static IReadOnlyList<LogicalIncompatibility> Check(LogicalType type, IReadOnlySet<LogicalType> cyclic)
    {
        var validity = new LogicalValidity(cyclic);
        validity.Visit(type, ColumnPath.Root);
        return validity._found;
    }

    /// <summary>The reason why a schema has no type at all.</summary>
    public static LogicalIncompatibility Unreadable(LogicalTypeException reason) => new(reason.Rule, "", Both, reason.Message);

    // A type that several columns share is looked at where it is met first.
    private void Visit(LogicalType type, ColumnPath path)
    {
        if (_cyclic.Contains(type))
        {
            Add(LogicalRule.CYCLIC_TYPE, path, Both);
            return;
        }
        if (!_seen.Add(type))
            return;
        CheckSize(type, path);
        if (type.Kind is LogicalKind.STRUCT or LogicalKind.UNION)
            CheckFields(type, path);
        if (type.Keys is { } keys)
            Visit(keys.Type, type.Kind == LogicalKind.MULTISET ? path.Items : path.Keys);
        if (type.Values is { } values)
            Visit(values.Type, type.Kind == LogicalKind.ARRAY ? path.Items : path.Values);
        foreach (var field in type.Fields)
            Visit(field.Type, path.Field(field.Name));
    }

    // Flink has rows without fields and tells names apart by their case.
    private void CheckFields(LogicalType type, ColumnPath path)
    {
        if (type.Fields.Count == 0)
            Add(LogicalRule.EMPTY_STRUCT, path, Iceberg);
        foreach (var names in type.Fields.GroupBy(field => field.Name, StringComparer.OrdinalIgnoreCase))
        {
            if (names.Skip(1).FirstOrDefault() is { } second)
                Add(LogicalRule.FIELD_NAME_CASE_COLLISION, path, Iceberg, names.First().Name, second.Name);
        }
    }

    private void CheckSize(LogicalType type, ColumnPath path)
    {
        switch (type.Kind)
        {
            case LogicalKind.DECIMAL:
                if (type.Precision is < 1 or > MaxDigits)
                    Add(LogicalRule.PRECISION_OUT_OF_RANGE, path, Both, type.ToString());
                if (type.Scale < 0 || type.Scale > type.Precision)
                    Add(LogicalRule.SCALE_OUT_OF_RANGE, path, Both, type.ToString());
                break;
            case LogicalKind.TIMESTAMP or LogicalKind.TIMESTAMP_LTZ when type.Precision > MaxIcebergSecondDigits:
            case LogicalKind.VARIANT:
                Add(LogicalRule.UNREPRESENTABLE_TYPE, path, Iceberg, $"Iceberg tables support {type} only from format version 3");
                break;
            case LogicalKind.CHAR or LogicalKind.BINARY when type.Length < 1:
            case LogicalKind.VARCHAR or LogicalKind.VARBINARY when type.Length < 0:
                Add(LogicalRule.LENGTH_OUT_OF_RANGE, path, Both, type.ToString());
                break;
        }
    }

    private void Add(LogicalRule rule, ColumnPath path, TableFormat[] formats, string what = "", string other = "") =>
        _found.Add(new LogicalIncompatibility(rule, path.ToString(), formats, what, other));
}

using Platform.Serialization.Languages;

namespace Platform.Api.SchemaRegistry.Tables;

/// <summary>
/// What a table of Flink can follow: every change after which each value that was written is read as itself and none has to be
/// made up. Fields are found by name; one that is gone is not read.
/// </summary>
internal sealed class FlinkComparison() : TableComparison(TableFormat.FLINK)
{
    protected override void CompareFields(LogicalType written, LogicalType read, ColumnPath path)
    {
        var before = new Dictionary<string, LogicalField>(StringComparer.Ordinal);
        foreach (var field in written.Fields)
            before.TryAdd(field.Name, field);
        foreach (var field in read.Fields)
        {
            if (before.TryGetValue(field.Name, out var old))
                CompareField(old, field, path.Field(field.Name));
            else if (!field.IsNullable && field.Default != FieldDefault.Value)
                Add(LogicalRule.REQUIRED_FIELD_ADDED, path.Field(field.Name));
        }
    }

    private void CompareField(LogicalField written, LogicalField read, ColumnPath path)
    {
        if (written.IsNullable && !read.IsNullable)
            Add(LogicalRule.NULLABLE_TO_NON_NULLABLE, path);
        if (!written.IsNullable && !read.IsNullable
            && written.Default == FieldDefault.Value && read.Default != FieldDefault.Value)
            Add(LogicalRule.NON_NULLABLE_DEFAULT_REMOVED, path);
        Compare(written.Type, read.Type, path);
    }

    // A key is a value like others; what a multiset counts are its items.
    protected override void CompareKeys(LogicalType written, LogicalType read, ColumnPath path) => CompareValues(
        written.Keys!.Value, read.Keys!.Value, written.Kind == LogicalKind.MULTISET ? path.Items : path.Keys);

    protected override void CompareValues(NullableType written, NullableType read, ColumnPath path)
    {
        if (written.IsNullable && !read.IsNullable)
            Add(LogicalRule.NULLABLE_TO_NON_NULLABLE, path);
        Compare(written.Type, read.Type, path);
    }

    protected override void CompareLeaves(LogicalType written, LogicalType read, ColumnPath path)
    {
        if (!Widens(written, read))
            Add(LogicalRule.UNSUPPORTED_TYPE_CHANGE, path, written.ToString(), read.ToString());
    }

    // Flink's implicit casts, without those that lose something: a query may round, what is stored may not. The digits of a
    // time and the scale of a DECIMAL say how stored integers are read, and may not change at all.
    private static bool Widens(LogicalType from, LogicalType to) => (KindOf(from), KindOf(to)) switch
    {
        (LogicalKind.CHAR, LogicalKind.CHAR) or (LogicalKind.BINARY, LogicalKind.BINARY) => to.Length == from.Length,
        (LogicalKind.CHAR or LogicalKind.VARCHAR, LogicalKind.VARCHAR)
            or (LogicalKind.BINARY or LogicalKind.VARBINARY, LogicalKind.VARBINARY) => BoundOf(to) >= BoundOf(from),
        (LogicalKind.TIME or LogicalKind.TIMESTAMP or LogicalKind.TIMESTAMP_LTZ, _) =>
            to.Kind == from.Kind && to.Precision == from.Precision,
        (LogicalKind.DECIMAL, LogicalKind.DECIMAL) => to.Scale == from.Scale && to.Precision >= from.Precision,
        (_, LogicalKind.DECIMAL) when DigitsOf(from.Kind) is { } digits => to.Precision - to.Scale >= digits,
        (LogicalKind.TINYINT, LogicalKind.SMALLINT or LogicalKind.INT or LogicalKind.BIGINT) => true,
        (LogicalKind.SMALLINT, LogicalKind.INT or LogicalKind.BIGINT) or (LogicalKind.INT, LogicalKind.BIGINT) => true,
        (LogicalKind.TINYINT or LogicalKind.SMALLINT, LogicalKind.FLOAT or LogicalKind.DOUBLE) => true,
        (LogicalKind.INT or LogicalKind.FLOAT, LogicalKind.DOUBLE) => true,
        var (before, after) => before == after,
    };

    // Flink has no enums: they are texts.
    private static LogicalKind KindOf(LogicalType type) => type.Kind == LogicalKind.ENUM ? LogicalKind.VARCHAR : type.Kind;

    private static int BoundOf(LogicalType type) => type.Length == 0 ? int.MaxValue : type.Length;

    private static int? DigitsOf(LogicalKind kind) => kind switch
    {
        LogicalKind.TINYINT => 3,
        LogicalKind.SMALLINT => 5,
        LogicalKind.INT => 10,
        LogicalKind.BIGINT => 19,
        _ => null,
    };
}

using Platform.Serialization.Languages;

namespace Platform.Api.SchemaRegistry.Tables;

/// <summary>
/// What a table of Iceberg's format 2 can follow when all that is known of its columns is the schema: none may go, move or
/// get another name, and new ones may be null, because the format has no defaults.
/// </summary>
internal sealed class IcebergComparison() : TableComparison(TableFormat.ICEBERG_V2)
{
    // Iceberg has no multisets: they are maps to a count.
    protected override LogicalKind? ContainerOf(LogicalKind kind) =>
        kind == LogicalKind.MULTISET ? LogicalKind.MAP : base.ContainerOf(kind);

    protected override void CompareFields(LogicalType written, LogicalType read, ColumnPath path)
    {
        var places = FieldPairing.PlacesOf(read.Fields, written.Fields);
        var latest = -1;
        var latestName = "";
        for (var i = 0; i < places.Length; i++)
        {
            var field = read.Fields[i];
            var here = path.Field(field.Name);
            if (places[i] < 0)
            {
                if (!field.IsNullable && !HasEmptyDefault(field))
                    Add(LogicalRule.REQUIRED_FIELD_ADDED, here);
                continue;
            }
            if (places[i] < latest)
                Add(LogicalRule.FIELD_REORDERED, here, latestName);
            (latest, latestName) = (places[i], field.Name);
            CompareField(written.Fields[places[i]], field, here);
        }
        foreach (var gone in Enumerable.Range(0, written.Fields.Count).Except(places))
            Add(LogicalRule.FIELD_DELETED, path.Field(written.Fields[gone].Name));
    }

    private void CompareField(LogicalField written, LogicalField read, ColumnPath path)
    {
        if (written.Name != read.Name)
            Add(LogicalRule.FIELD_RENAMED, path, written.Name);
        if (written.IsNullable && !read.IsNullable && !HasEmptyDefault(read))
            Add(LogicalRule.NULLABLE_TO_NON_NULLABLE, path);
        Compare(written.Type, read.Type, path);
    }

    // Without a list or a map there is an empty one, and queries see no difference to a null.
    private static bool HasEmptyDefault(LogicalField field) => field.Default != FieldDefault.None
        && field.Type.Kind is LogicalKind.ARRAY or LogicalKind.MAP or LogicalKind.MULTISET;

    protected override void CompareKeys(LogicalType written, LogicalType read, ColumnPath path)
    {
        var (before, after) = (written.Keys!.Value.Type, read.Keys!.Value.Type);
        if (!IsSame(before, after, []))
            Add(LogicalRule.MAP_KEY_TYPE_MISMATCH, path, before.ToString(), after.ToString());
    }

    protected override void CompareValues(NullableType written, NullableType read, ColumnPath path) =>
        Compare(written.Type, read.Type, path);

    protected override void CompareLeaves(LogicalType written, LogicalType read, ColumnPath path)
    {
        if (!Widens(written, read))
            Add(LogicalRule.UNSUPPORTED_TYPE_CHANGE, path, written.ToString(), read.ToString());
        else if (written.Kind == LogicalKind.ENUM && read.Kind == LogicalKind.ENUM
            && written.Symbols.Except(read.Symbols, StringComparer.Ordinal).ToList() is { Count: > 0 } gone)
            Add(LogicalRule.ENUM_DELETED, path, string.Join(", ", gone));
    }

    private static bool Widens(LogicalType from, LogicalType to) => (ColumnOf(from), ColumnOf(to)) switch
    {
        (LogicalKind.INT, LogicalKind.BIGINT) or (LogicalKind.FLOAT, LogicalKind.DOUBLE) => true,
        (LogicalKind.DECIMAL, LogicalKind.DECIMAL) => to.Scale == from.Scale && to.Precision >= from.Precision,
        _ => IsSameLeaf(from, to),
    };

    private static bool IsSameLeaf(LogicalType one, LogicalType other) => ColumnOf(one) == ColumnOf(other)
        && IsNano(one) == IsNano(other) && (one.Kind, one.Length) switch
        {
            (LogicalKind.DECIMAL, _) => (one.Precision, one.Scale) == (other.Precision, other.Scale),
            (LogicalKind.BINARY, var length) => length == other.Length,
            _ => true,
        };

    // Without any change: a map's key is told by its type. What is deeper than a schema may be holds itself, and is refused
    // for that.
    private bool IsSame(LogicalType one, LogicalType other, HashSet<(LogicalType, LogicalType)> seen, int depth = 0)
    {
        if (ContainerOf(one.Kind) != ContainerOf(other.Kind))
            return false;
        if (ContainerOf(one.Kind) is null)
            return IsSameLeaf(one, other);
        // Whoever meets a pair again may take it for the same: had it been found to differ, nobody would be asking.
        if (depth > LogicalLimits.MaxDepth || !seen.Add((one, other)))
            return true;
        return seen.Count <= LogicalLimits.MaxPairs
            && one.Fields.Select(field => field.Name).SequenceEqual(other.Fields.Select(field => field.Name))
            && one.Held().Zip(other.Held()).All(pair => IsSame(pair.First, pair.Second, seen, depth + 1));
    }

    /// <summary>The kinds that Iceberg does not tell apart, under the name of one of them.</summary>
    private static LogicalKind ColumnOf(LogicalType type) => type.Kind switch
    {
        LogicalKind.TINYINT or LogicalKind.SMALLINT => LogicalKind.INT,
        LogicalKind.CHAR or LogicalKind.ENUM => LogicalKind.VARCHAR,
        _ => type.Kind,
    };

    private static bool IsNano(LogicalType type) => type.Kind is LogicalKind.TIMESTAMP or LogicalKind.TIMESTAMP_LTZ
        && type.Precision > LogicalValidity.MaxIcebergSecondDigits;
}

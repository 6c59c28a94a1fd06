using Platform.Serialization.Languages;

namespace Platform.Api.SchemaRegistry.Tables;

/// <summary>Finds what keeps a table from going on with another schema. What counts is up to the format of the table.</summary>
internal abstract class TableComparison(TableFormat format)
{
    private readonly TableFormat[] _formats = [format];
    private readonly HashSet<(LogicalType, LogicalType)> _compared = [];
    private readonly List<LogicalIncompatibility> _found = [];

    /// <param name="written">The schema that rows were written with.</param>
    /// <param name="read">The schema that they are to be read with.</param>
    /// <exception cref="LogicalTypeException">The two pair up too many types.</exception>
    public IReadOnlyList<LogicalIncompatibility> Compare(LogicalType written, LogicalType read)
    {
        Compare(written, read, ColumnPath.Root);
        return _found;
    }

    protected void Compare(LogicalType written, LogicalType read, ColumnPath path)
    {
        var kind = ContainerOf(written.Kind);
        if (kind != ContainerOf(read.Kind))
            Add(LogicalRule.TYPE_MISMATCH, path, written.ToString(), read.ToString());
        else if (kind is null)
            CompareLeaves(written, read, path);
        else if (IsNew(written, read, path))
            CompareContainers(written, read, path);
    }

    /// <summary>What a kind is to the table: STRUCT, ARRAY, MAP or MULTISET, or null for a single value.</summary>
    protected virtual LogicalKind? ContainerOf(LogicalKind kind) => kind switch
    {
        LogicalKind.UNION => LogicalKind.STRUCT,
        LogicalKind.STRUCT or LogicalKind.ARRAY or LogicalKind.MAP or LogicalKind.MULTISET => kind,
        _ => null,
    };

    protected abstract void CompareLeaves(LogicalType written, LogicalType read, ColumnPath path);

    protected abstract void CompareFields(LogicalType written, LogicalType read, ColumnPath path);

    protected abstract void CompareKeys(LogicalType written, LogicalType read, ColumnPath path);

    protected abstract void CompareValues(NullableType written, NullableType read, ColumnPath path);

    protected void Add(LogicalRule rule, ColumnPath path, string written = "", string read = "") =>
        _found.Add(new LogicalIncompatibility(rule, path.ToString(), _formats, written, read));

    private void CompareContainers(LogicalType written, LogicalType read, ColumnPath path)
    {
        if (written.Kind is LogicalKind.STRUCT or LogicalKind.UNION)
            CompareFields(written, read, path);
        if (written.Keys is not null)
            CompareKeys(written, read, path);
        if (written.Values is { } values)
            CompareValues(values, read.Values!.Value, written.Kind == LogicalKind.ARRAY ? path.Items : path.Values);
    }

    // Each pair once, where it is met first. Only schemas with types that hold themselves go deeper, and those are refused.
    private bool IsNew(LogicalType written, LogicalType read, ColumnPath path)
    {
        if (path.Depth > LogicalLimits.MaxDepth || !_compared.Add((written, read)))
            return false;
        return _compared.Count <= LogicalLimits.MaxPairs ? true : throw new LogicalTypeException(string.Create(
            CultureInfo.InvariantCulture, $"the two schemas have more than {LogicalLimits.MaxPairs} pairs of types to compare"));
    }
}

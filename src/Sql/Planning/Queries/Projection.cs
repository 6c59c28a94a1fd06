using Platform.Sql.Expressions;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Planning.Queries;

/// <summary>The SELECT list of a query, compiled.</summary>
internal sealed class Projection
{
    private Func<SqlKey, Value>?[] _keyReaders = [];

    private Projection(IReadOnlyList<Column> columns, IEnumerable<TypedExpression> values, ProcessingLog log)
    {
        Columns = columns;
        Evaluate = log.RowOf(values.Select(value => value.Evaluate), "SELECT");
    }

    public IReadOnlyList<Column> Columns { get; }

    /// <summary>The columns by which a client recognizes the updates of one row. Empty if a part of the key or the window is not selected.</summary>
    public IReadOnlyList<string> IdentifyingColumns { get; private init; } = [];

    /// <summary>The key columns that a persistent query with the SELECT list of a client's query would have.</summary>
    public IReadOnlyList<Column> SinkKeyColumns { get; private init; } = [];

    /// <summary>Computes the columns that do not have the role of a key. The key of the record already holds the others.</summary>
    public Func<Value[], Value[]> Evaluate { get; }

    /// <summary>Compiles all columns, in the order of the SELECT list.</summary>
    public static Projection ForClient(List<SelectedColumn> selected, QueryKey key, ExpressionCompiler compiler, ProcessingLog log)
    {
        CheckNames(selected);
        var values = selected.ConvertAll(column => Compile(column, compiler, target: null));
        return new([.. selected.Zip(values, (column, value) => new Column(column.Name, value.Type))], values, log)
        {
            _keyReaders = [.. selected.Select(column => KeyReaderOf(column, key))],
            IdentifyingColumns = IdentifyingColumnsOf(selected, key),
            SinkKeyColumns = [.. key.Parts.Select(part => SinkColumnOf(part, selected))],
        };
    }

    /// <summary>Puts the key columns first. A value is converted to the type of the target's column with the same name, if it can be.</summary>
    public static Projection ForSink(List<SelectedColumn> selected, QueryKey key, ExpressionCompiler compiler, ProcessingLog log, IReadOnlyList<Column> target)
    {
        var keys = key.Parts.Select(part => FindKey(part, selected)).ToList();
        var others = selected.FindAll(column => !keys.Exists(found => ReferenceEquals(found, column)));
        var values = others.ConvertAll(column => Compile(column, compiler, target.FirstOrDefault(wanted => wanted.Name == column.Name)?.Type));
        if (keys.IndexOf(null) is >= 0 and var missing)
        {
            throw new SqlException(
                $"A persistent query must select its key. Add {string.Join(" or ", key.Parts[missing].Names.Select(SqlText.Of))} to the SELECT list.",
                selected.FirstOrDefault()?.Position ?? default);
        }
        CheckNames(selected);
        Column[] columns =
        [
            .. keys.Zip(key.Parts, (column, part) => new Column(column!.Name, part.Type, ColumnRole.Key)),
            .. others.Zip(values, (column, value) => new Column(column.Name, value.Type)),
        ];
        return new(columns, values, log);
    }

    /// <summary>The row that tells a client about a deletion. Only the key columns and window bounds have values.</summary>
    public Value[] TombstoneOf(SqlKey key) => Array.ConvertAll(_keyReaders, read => read is null ? Value.Null : read(key));

    private static Column SinkColumnOf(KeyPart part, List<SelectedColumn> selected)
    {
        var text = SqlText.Of(part.Names[0]);
        return new Column(selected.Find(column => column.Text == text)?.Name ?? text, part.Type, ColumnRole.Key);
    }

    private static List<string> IdentifyingColumnsOf(List<SelectedColumn> selected, QueryKey key)
    {
        var keys = selected.FindAll(column => KeyReaderOf(column, key) is not null);
        var hasAllParts = key.Parts.All(part => part.Names.Any(name => keys.Exists(column => column.Text == SqlText.Of(name))));
        var hasWindow = key.Window is null || keys.Exists(column => column.Expression is ColumnReference bound && PseudoColumns.IsWindowBound(bound.Name));
        return hasAllParts && hasWindow ? keys.ConvertAll(column => column.Name) : [];
    }

    private static Func<SqlKey, Value>? KeyReaderOf(SelectedColumn column, QueryKey key)
    {
        if (key.Window is not null && column.Expression is ColumnReference bound && PseudoColumns.IsWindowBound(bound.Name))
            return bound.Name == PseudoColumns.WindowStart ? deleted => deleted.Window!.Start : deleted => deleted.Window!.End;
        var index = key.Parts.ToList().FindIndex(part => part.Names.Any(name => SqlText.Of(name) == column.Text));
        return index < 0 ? null : deleted => deleted.Columns[index];
    }

    private static SelectedColumn? FindKey(KeyPart part, List<SelectedColumn> selected)
    {
        foreach (var text in part.Names.Select(SqlText.Of))
        {
            var matches = selected.FindAll(column => column.Text == text);
            if (matches.Count > 1)
                throw new SqlException($"The key {text} is selected twice. To copy it into the value, use AS_VALUE({text}).", matches[1].Position);
            if (matches.Count == 1)
                return matches[0];
        }
        return null;
    }

    private static TypedExpression Compile(SelectedColumn column, ExpressionCompiler compiler, SqlType? target)
    {
        var value = target is null ? compiler.Compile(column.Expression) : compiler.CompileAs(column.Expression, target);
        if (value.Type.Contains(type => type.Kind == SqlKind.Null))
            throw new SqlException($"The type of {Identifiers.Quote(column.Name)} is unknown. Give NULL a type, as in CAST(NULL AS STRING).", column.Position);
        return target is null ? value : value with { Type = target };
    }

    private static void CheckNames(List<SelectedColumn> selected)
    {
        var names = new HashSet<string>();
        if (selected.Find(column => !names.Add(column.Name)) is { } repeated)
            throw new SqlException($"Two result columns are named {Identifiers.Quote(repeated.Name)}. Use AS to rename one.", repeated.Position);
    }
}

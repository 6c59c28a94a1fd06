using Platform.Sql.Expressions;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Queries;

/// <summary>A qualified expression of the SELECT list, with the name of its result column.</summary>
internal sealed record SelectedColumn(string Name, Expression Expression, TextPosition Position)
{
    public string Text { get; } = SqlText.Of(Expression);
}

/// <summary>Expands the stars of a SELECT list and names its columns.</summary>
internal sealed class SelectList(QueryScope scope, ExpressionCompiler compiler, IReadOnlyList<Expression> partitionBy, bool isPersistent)
{
    public const int MaxColumns = 10_000;

    /// <summary>Each field of <c>-&gt;*</c> repeats its operand, so a short statement can stand for a very long one.</summary>
    public const int MaxExpandedLength = 4_000_000;

    private readonly ColumnNamer _namer = new(scope);

    public List<SelectedColumn> Expand(IReadOnlyList<SelectItem> items)
    {
        var columns = new List<SelectedColumn>();
        var length = 0;
        foreach (var item in items)
        {
            var expanded = item switch
            {
                SelectAll all => Expand(all),
                SelectFields fields => Expand(fields),
                _ => [Name((SelectExpression)item)],
            };
            foreach (var column in expanded)
            {
                columns.Add(column);
                length += column.Text.Length;
                if (columns.Count > MaxColumns || length > MaxExpandedLength)
                    throw new SqlException($"SELECT expands to over {MaxColumns} columns or {MaxExpandedLength} characters. Select less.", item.Position);
            }
        }
        return columns;
    }

    private SelectedColumn Name(SelectExpression item)
    {
        var expression = scope.Qualify(item.Expression);
        var name = item.Alias ?? _namer.NameOf(expression);
        var keepsName = expression is ColumnReference column && column.Name == name;
        if (PseudoColumns.IsReserved(name) && (isPersistent || !keepsName))
            throw new SqlException($"{name} is the name of a pseudo column. Use AS to give the result column another name.", item.Position);
        return new(name, expression, item.Position);
    }

    private IEnumerable<SelectedColumn> Expand(SelectFields item)
    {
        var operand = scope.Qualify(item.Struct);
        var type = compiler.Compile(operand).Type;
        if (type.Kind != SqlKind.Struct)
            throw new SqlException($"->* needs a STRUCT, but {SqlText.Of(item.Struct)} is {type}.", item.Position);
        return type.Fields.Select(field => new SelectedColumn(field.Name, new FieldAccess(operand, field.Name) { Position = item.Position }, item.Position));
    }

    private IEnumerable<SelectedColumn> Expand(SelectAll item)
    {
        var sources = item.Source is null ? scope.Sources : [scope.SourceNamed(item.Source, item.Position)];
        List<Expression> columns = [.. sources.SelectMany(source => NamesOf(source).Select(name => source.Reference(name)))];
        if (partitionBy.Count > 0)
        {
            var texts = columns.Select(SqlText.Of).ToHashSet();
            var keys = partitionBy.Where(key => key is not Literal { Type.Kind: SqlKind.Null } && (item.Source is null || texts.Contains(SqlText.Of(key))));
            columns = [.. keys.Concat(columns).DistinctBy(SqlText.Of)];
        }
        else if (item.Source is null && scope.SyntheticKey is { } key)
        {
            columns.Insert(0, new ColumnReference(null, key.Name));
        }
        return columns.Select(column => new SelectedColumn(
            scope.IsJoin && column is ColumnReference { Source: not null } reference ? ColumnNamer.Prefixed(reference) : _namer.NameOf(column),
            column,
            item.Position));
    }

    private IEnumerable<string> NamesOf(QuerySource source)
    {
        var definition = source.Definition;
        var keys = definition.KeyColumns.Select(column => column.Name);
        var values = definition.Columns.Where(column => column.Role != ColumnRole.Key).Select(column => column.Name);

        // The sink's key holds the window, so a persistent query needs no columns for it.
        string[] bounds = definition.Window is null || (isPersistent && !scope.IsJoin) ? [] : [PseudoColumns.WindowStart, PseudoColumns.WindowEnd];
        if (partitionBy.Count == 0)
            return [.. keys, .. bounds, .. values];

        // ksqlDB moves the former key to the end. After a join, it also keeps the pseudo columns of each side.
        string[] pseudo = scope.IsJoin ? [PseudoColumns.RowTime, PseudoColumns.RowPartition, PseudoColumns.RowOffset] : [];
        return [.. values, .. pseudo, .. keys, .. bounds];
    }
}

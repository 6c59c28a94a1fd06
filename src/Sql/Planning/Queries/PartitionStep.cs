using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Planning.Queries;

/// <summary>PARTITION BY. It only changes the keys, because writing to the sink moves the records to their partitions.</summary>
internal sealed class PartitionStep
{
    private const string Clause = "PARTITION BY";

    private readonly QuerySource _source;
    private readonly Func<Value[], Value[]> _columns;
    private readonly Func<Value[], Value[]> _columnsOfTombstone;

    private PartitionStep(QueryScope scope, IReadOnlyList<Expression> expressions)
    {
        _source = scope.Sources[0];
        var values = expressions.Select(scope.CompilerOf(Clause).Compile).ToList();
        foreach (var (value, expression) in values.Zip(expressions))
        {
            if (value.Type.Kind == SqlKind.Null)
                throw new SqlException("PARTITION BY NULL removes the key, so it cannot be combined with other expressions.", expression.Position);
            SqlKey.CheckType(value.Type, expression.Position);
        }

        Evaluator unknown = _ => Value.Null;
        Key = new([.. values.Zip(expressions, (value, expression) => new KeyPart(value.Type, [expression]))], null);
        _columns = scope.Log.RowOf(values.Select(value => value.Evaluate), Clause);
        _columnsOfTombstone = scope.Log.RowOf(values.Zip(expressions, (value, expression) => UsesOnlyKey(expression) ? value.Evaluate : unknown), Clause);

        bool UsesOnlyKey(Expression expression) => !scope.IsJoin
            && ExpressionTree.Descendants(expression).OfType<ColumnReference>().All(column => scope.Find(column) is null or { Role: ColumnRole.Key });
    }

    public QueryKey Key { get; }

    /// <summary>Returns null if the records already have the key.</summary>
    public static PartitionStep? Plan(QueryScope scope, IReadOnlyList<Expression> expressions, QueryKey current)
    {
        QueryKey.CheckDistinct(expressions, Clause);
        if (expressions.Count == 0)
            return null;
        if (scope.Sources[0].IsTable)
            throw new SqlException("The primary key of a table cannot be changed with PARTITION BY. Use GROUP BY.", expressions[0].Position);
        if (current.Is(expressions) && !scope.IsJoin)
            return null;
        if (current.Window is not null)
            throw new SqlException("A windowed source cannot be repartitioned. Remove PARTITION BY.", expressions[0].Position);
        return new(scope, expressions is [Literal { Type.Kind: SqlKind.Null }] ? [] : expressions);
    }

    /// <summary>For a record without a value, only expressions over the old key can be computed.</summary>
    public SqlKey? KeyOf(SqlKey? key, Value[]? row) => SqlKey.Of(row is null ? _columnsOfTombstone(_source.RowOf(key, null, default)) : _columns(row));
}

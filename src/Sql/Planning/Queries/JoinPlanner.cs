using Platform.Sql.Formats;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Sql.Values;
using Platform.Streams.Records;

namespace Platform.Sql.Planning.Queries;

/// <summary>Checks the joins of a query from left to right, and chooses the method and the key of each.</summary>
internal sealed class JoinPlanner(QueryScope scope)
{
    private const string Clause = "the join condition";

    private readonly List<JoinStep> _steps = [];
    private QueryKey _key = QueryKey.Of(scope.Sources[0]);

    public IReadOnlyList<JoinStep> Plan(IReadOnlyList<JoinClause> joins)
    {
        foreach (var join in joins)
        {
            _steps.Add(Plan(join, scope.Sources[_steps.Count + 1]));
            _key = _steps[^1].Key;
        }
        if (_key.Parts is [{ Names: [ColumnReference { Source: null } synthetic] } part])
            scope.SyntheticKey = new(synthetic.Name, part.Type, ColumnRole.Key);
        return _steps;
    }

    private JoinStep Plan(JoinClause join, QuerySource source)
    {
        var condition = scope.Qualify(join.Condition);
        var (left, right) = SidesOf(condition, source);
        var rightKey = QueryKey.Of(source);
        var method = MethodOf(join, source, isLeftKey: _key.Is(left), isRightKey: rightKey.Is(right));
        var leftValue = _key.Is(left) ? null : scope.CompilerOf(Clause).Compile(left);
        var rightValue = rightKey.Is(right) ? null : scope.CompilerOf(Clause, isJoined: false).Compile(right);
        var leftType = leftValue?.Type ?? _key.Parts[0].Type;
        var rightType = rightValue?.Type ?? rightKey.Parts[0].Type;
        if (leftType != rightType)
        {
            throw new SqlException(
                $"The join compares {SqlText.Of(left)} ({leftType}) with {SqlText.Of(right)} ({rightType}). Use CAST to make the types equal.",
                condition.Position);
        }
        SqlKey.CheckType(leftType, condition.Position);
        CheckWindowedKeys(source, changesKey: leftValue is not null || rightValue is not null, join.Position);

        var kind = join.Type switch
        {
            JoinType.Left => JoinKind.Left,
            JoinType.Right => JoinKind.Right,
            JoinType.Full => JoinKind.Outer,
            _ => JoinKind.Inner,
        };
        var key = method == JoinMethod.ForeignKey ? _key : KeyAfter(join.Type, leftType, left, right);
        return new(method, kind, source, condition, key) { Window = WindowOf(join, method), LeftKey = KeyOf(leftValue), RightKey = KeyOf(rightValue) };
    }

    private (Expression Left, Expression Right) SidesOf(Expression condition, QuerySource joined)
    {
        if (condition is not BinaryExpression { Operator: BinaryOperator.Equal } equality)
            throw new SqlException("A join needs exactly one condition of the form a = b. Move other conditions to WHERE.", condition.Position);
        var first = SourceOf(equality.Left);
        var second = SourceOf(equality.Right);
        var earlier = scope.Sources.Take(_steps.Count + 1).ToList();
        if (earlier.Contains(first) && second == joined)
            return (equality.Left, equality.Right);
        if (earlier.Contains(second) && first == joined)
            return (equality.Right, equality.Left);
        throw new SqlException($"One side of this join condition must use {joined.Alias}, and the other side a source before it.", condition.Position);
    }

    private QuerySource SourceOf(Expression side)
    {
        var aliases = ExpressionTree.Descendants(side).OfType<ColumnReference>().Select(column => column.Source).OfType<string>().Distinct().ToList();
        if (aliases.Count == 1)
            return scope.SourceNamed(aliases[0], side.Position);

        // An unknown column is the more helpful error.
        scope.CompilerOf(Clause).Compile(side);
        throw new SqlException($"Each side of a join condition must use the columns of exactly one source, unlike {SqlText.Of(side)}.", side.Position);
    }

    private JoinMethod MethodOf(JoinClause join, QuerySource right, bool isLeftKey, bool isRightKey)
    {
        var isLeftTable = scope.Sources[0].IsTable;
        if (isLeftTable && !right.IsTable)
            throw new SqlException("A table cannot be joined with a stream. Put the stream first.", join.Position);
        if (!right.IsTable)
            return JoinMethod.StreamStream;
        if (!isRightKey)
        {
            var key = right.Definition.KeyColumns;
            var hint = key.Count == 1 ? $"Join on {right.Alias}.{key[0].Name}." : "Its key has several columns; make it a single STRUCT column.";
            throw new SqlException($"The {right.Definition} can be joined only on its primary key. {hint}", join.Condition.Position);
        }
        if (isLeftTable && isLeftKey)
            return JoinMethod.TableTable;
        if (join.Type is JoinType.Right or JoinType.Full)
            throw new SqlException($"A {(isLeftTable ? "foreign-key" : "stream-table")} join must be an INNER or LEFT join.", join.Position);
        if (isLeftTable && _steps.Count > 0)
            throw new SqlException("Only the first join of a query can use a foreign key. Move this join to a query of its own.", join.Position);
        return isLeftTable ? JoinMethod.ForeignKey : JoinMethod.StreamTable;
    }

    private void CheckWindowedKeys(QuerySource right, bool changesKey, TextPosition position)
    {
        var left = _key.Window;
        var window = right.Definition.Window;
        if (left is null && window is null)
            return;
        if (left is null || window is null)
            throw new SqlException("A windowed source can be joined only with another windowed source, because the window is a part of the key.", position);
        if ((left.Type == WindowType.Session) != (window.Type == WindowType.Session))
            throw new SqlException("A source with session windows can be joined only with another source with session windows.", position);

        // ksqlDB compares only the starts of different windows, and only for keys that it repartitions anyway.
        if (left != window && !RowFormats.UsesRegistry(right.Definition.KeyFormat.Name))
            throw new SqlException("These sources have different windows, so their keys are never equal. Join sources with the same window.", position);
        if (changesKey)
            throw new SqlException("Windowed sources cannot be repartitioned. Join them on their key columns.", position);
    }

    private static JoinWindow? WindowOf(JoinClause join, JoinMethod method)
    {
        if (method != JoinMethod.StreamStream)
            return join.Within is null ? null : throw new SqlException("WITHIN applies only to a join of two streams. Remove it.", join.Position);
        var within = join.Within ?? throw new SqlException("A join of two streams needs a window. Add, for example, WITHIN 1 HOUR before ON.", join.Position);
        WindowPlanner.CheckDurations(join.Position, within.Before, within.After, within.Grace);
        return new(within.Before, within.After, within.Grace ?? WindowPlanner.DefaultGrace(within.Before + within.After)) { IsEager = within.Grace is null };
    }

    /// <summary>In a full join, either side can be null, so neither equals the key.</summary>
    private QueryKey KeyAfter(JoinType type, SqlType keyType, Expression left, Expression right)
    {
        var leftExpressions = _key.Is(left) ? _key.Parts[0].Expressions : [left];
        List<Expression> equal = type == JoinType.Full ? [] : [.. leftExpressions, right];
        var names = equal.FindAll(expression => expression is ColumnReference);
        if (names.Count == 0)
            names.Add(new ColumnReference(null, new ColumnNamer(scope).SyntheticKey()));
        return new([new(keyType, equal) { Names = names }], _key.Window);
    }

    private Func<Value[], SqlKey?>? KeyOf(TypedExpression? value)
    {
        if (value is null)
            return null;
        var columns = scope.Log.RowOf([value.Evaluate], "JOIN");
        return row => SqlKey.Of(columns(row));
    }
}

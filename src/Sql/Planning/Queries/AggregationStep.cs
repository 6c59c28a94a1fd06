using Platform.Sql.Catalog;
using Platform.Sql.Functions;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Sql.Values;
using Platform.Streams.Records;

namespace Platform.Sql.Planning.Queries;

/// <summary>
/// GROUP BY with its aggregate functions. The state of a group is a row with the state of each function. SELECT and HAVING read a result row:
/// the key columns, the start and end of the window, and the result of each function.
/// </summary>
internal sealed class AggregationStep
{
    private const string Clause = "GROUP BY";
    private const int WindowBounds = 2;

    private readonly QueryScope _scope;
    private readonly List<string> _groups;
    private readonly List<string> _calls = [];
    private readonly List<string> _inputNames = [];
    private readonly Func<Value[], Value[]>? _groupColumns;
    private BoundAggregate[] _functions = [];
    private Evaluator[] _inputs = [];

    public AggregationStep(QueryScope scope, Query query, QueryKey current)
    {
        _scope = scope;

        // Without GROUP BY, all rows form one group.
        List<Expression> groups = query.GroupBy.Count == 0 ? [new Literal(SqlType.Integer, 1)] : [.. query.GroupBy.Select(scope.Qualify)];
        QueryKey.CheckDistinct(groups, Clause);
        _groups = groups.ConvertAll(SqlText.Of);
        Window = query.Window is null ? null : WindowPlanner.Plan(query.Window, query.Emit);
        if (Window is not null && scope.Sources[0].IsTable)
            throw new SqlException("WINDOW applies only to streams, because a table has only the latest row of each key. Remove it.", query.Window!.Position);

        var types = current.Parts.Select(part => part.Type).ToList();
        if (current.Window is not null || !current.Is(groups) || scope.Sources[0].IsTable || CanBeNullAfterJoin(query, groups[0]))
        {
            var values = groups.ConvertAll(scope.CompilerOf(node => ResolveSource(node, Clause)).Compile);
            _groupColumns = scope.Log.RowOf(values.Select(value => value.Evaluate), Clause);
            types = values.ConvertAll(value => value.Type);
        }
        foreach (var (type, group) in types.Zip(groups))
        {
            if (type.Kind == SqlKind.Null)
                throw new SqlException("GROUP BY NULL would drop every row. Group by a column.", group.Position);
            SqlKey.CheckType(type, group.Position);
        }

        var window = query.Window is { } clause ? new SourceWindow(clause.Type, clause.Type == WindowType.Session ? null : clause.Size) : null;
        Key = new([.. types.Zip(groups, (type, group) => new KeyPart(type, [group]))], window);
    }

    public QueryKey Key { get; }

    public WindowDefinition? Window { get; }

    /// <summary>Whether rows get a new key. The functions then read the narrower rows of <see cref="InputOf"/>.</summary>
    public bool Repartitions => _groupColumns is not null;

    public IReadOnlyList<string> Groups => _groups;

    /// <summary>The text of the function calls, in the order of their states.</summary>
    public IReadOnlyList<string> Calls => _calls;

    /// <summary>Resolves an expression of SELECT or HAVING in a result row.</summary>
    public TypedExpression? Resolve(Expression expression, string clause)
    {
        if (QueryScope.IsCall(expression, FunctionKind.Aggregate))
            return BindFunction((FunctionCall)expression);
        if (expression is not Literal && _groups.IndexOf(SqlText.Of(expression)) is >= 0 and var group)
            return new(Key.Parts[group].Type, row => row[group]);
        if (expression is ColumnReference bound && PseudoColumns.IsWindowBound(bound.Name) && Window is not null && clause == "SELECT" && !_scope.IsJoin)
        {
            var index = _groups.Count + (bound.Name == PseudoColumns.WindowStart ? 0 : 1);
            return new(SqlType.BigInt, row => row[index]);
        }
        if (ResolveSource(expression, clause) is null)
            return null;
        throw new SqlException(
            $"The column {Identifiers.Quote(((ColumnReference)expression).Name)} in {clause} has no single value in a group. "
            + "Add it to GROUP BY, or use an aggregate function such as LATEST_BY_OFFSET.",
            expression.Position);
    }

    /// <summary>Returns null for a row that belongs to no group, because one of the expressions is null.</summary>
    public SqlKey? GroupOf(Value[] row) => new SqlKey(_groupColumns!(row)) is var key && key.HasNullColumn() ? null : key;

    /// <summary>Keeps only the columns that the functions read.</summary>
    public Value[] InputOf(Value[] row)
    {
        var input = new Value[_inputs.Length];
        for (var i = 0; i < input.Length; i++)
            input[i] = _inputs[i](row);
        return input;
    }

    public Value[] InitialState() => Array.ConvertAll(_functions, function => function.Initial);

    public Value[] Add(Value[]? state, Value[] row) => Update(state, row, isRemoval: false);

    public Value[] Subtract(Value[] state, Value[] row) => Update(state, row, isRemoval: true);

    public Value[] Merge(Value[] earlier, Value[] later)
    {
        var merged = new Value[_functions.Length];
        for (var i = 0; i < merged.Length; i++)
        {
            try
            {
                merged[i] = _functions[i].Merge(earlier[i], later[i]);
            }
            catch (EvaluationException error)
            {
                _scope.Log.Report(ProcessingErrorKind.Evaluation, _calls[i], error);
                merged[i] = earlier[i];
            }
        }
        return merged;
    }

    public Value[] ResultOf(SqlKey key, Value[] state)
    {
        var first = _groups.Count + WindowBounds;
        var row = new Value[first + _functions.Length];
        key.Columns.CopyTo(row, 0);
        if (key.Window is { } window)
        {
            row[first - 2] = window.Start;
            row[first - 1] = window.End;
        }
        for (var i = 0; i < _functions.Length; i++)
        {
            try
            {
                row[first + i] = _functions[i].Result(state[i]);
            }
            catch (EvaluationException error)
            {
                _scope.Log.Report(ProcessingErrorKind.Evaluation, _calls[i], error);
                row[first + i] = Value.Null;
            }
        }
        return row;
    }

    /// <summary>In an outer join, a record has the join key even if the columns of its missing side are null.</summary>
    private bool CanBeNullAfterJoin(Query query, Expression group)
    {
        var isOfFirstSource = group is ColumnReference column && column.Source == _scope.Sources[0].Alias;
        return query.Joins.Any(join => join.Type != JoinType.Inner && !(join.Type == JoinType.Left && isOfFirstSource));
    }

    /// <summary>A function that fails for a row keeps its state.</summary>
    private Value[] Update(Value[]? state, Value[] row, bool isRemoval)
    {
        var updated = new Value[_functions.Length];
        for (var i = 0; i < updated.Length; i++)
        {
            var function = _functions[i];
            var current = state is null ? function.Initial : state[i];
            try
            {
                updated[i] = isRemoval ? function.Subtract!(current, row) : function.Add(current, row);
            }
            catch (EvaluationException error)
            {
                _scope.Log.Report(ProcessingErrorKind.Evaluation, _calls[i], error);
                updated[i] = current;
            }
        }
        return updated;
    }

    private TypedExpression BindFunction(FunctionCall call)
    {
        var text = SqlText.Of(call);
        if (!_calls.Contains(text))
        {
            var function = _scope.CompilerOf(node => ReferenceEquals(node, call) ? null : ResolveArgument(node, call)).CompileAggregate(call);
            if (function.Subtract is null && _scope.Sources[0].IsTable)
                throw new SqlException($"{call.Name} cannot aggregate a table, because it cannot undo a row that changes. Aggregate a stream.", call.Position);
            _calls.Add(text);
            _functions = [.. _functions, function];
        }
        var position = _calls.IndexOf(text);
        var index = _groups.Count + WindowBounds + position;
        return new(_functions[position].ResultType, row => row[index]);
    }

    private TypedExpression? ResolveArgument(Expression expression, FunctionCall call)
    {
        var column = ResolveSource(expression, $"an argument of {call.Name}");
        if (column is null || !Repartitions)
            return column;
        var name = SqlText.Of(expression);
        if (!_inputNames.Contains(name))
        {
            _inputNames.Add(name);
            _inputs = [.. _inputs, column.Evaluate];
        }
        var index = _inputNames.IndexOf(name);
        return new(column.Type, row => row[index]);
    }

    private TypedExpression? ResolveSource(Expression expression, string clause)
    {
        if (Window is not null && expression is ColumnReference column && PseudoColumns.IsWindowBound(column.Name) && _scope.Find(column) is not null)
            throw new SqlException($"A windowed aggregation can use {column.Name} only in SELECT, outside of aggregate functions.", column.Position);
        return _scope.Resolve(expression, clause);
    }
}

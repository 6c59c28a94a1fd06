using Platform.Sql.Functions;
using Platform.Sql.Planning.Queries;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Planning.Bounded;

/// <summary>
/// The groups of a bounded query, in memory. Unlike in a persistent query, null is a key like any other. SELECT, HAVING
/// and ORDER BY read a result row: the key columns, and then the result of each aggregate function.
/// </summary>
internal sealed class GroupTable
{
    private const string Clause = "GROUP BY";

    /// <summary>A key object and its entry in the dictionary.</summary>
    private const int GroupBytes = 32 + (QueryMemory.GrowthFactor * 28);

    private readonly QueryScope _scope;
    private readonly QueryMemory _memory;
    private readonly List<Evaluator> _keys = [];
    private readonly List<Accumulator> _accumulators = [];

    /// <summary>The columns of a result row, by the text of their expressions.</summary>
    private readonly Dictionary<string, TypedExpression> _columns = [];

    private readonly Dictionary<SqlKey, int> _numbers = [];

    /// <summary>Reused for each lookup, so that a row of a known group allocates no key.</summary>
    private readonly SqlKey _probe;

    public GroupTable(QueryScope scope, IEnumerable<Expression> keys, QueryMemory memory)
    {
        _scope = scope;
        _memory = memory;
        foreach (var key in keys.DistinctBy(SqlText.Of))
        {
            var value = scope.CompilerOf(Clause).Compile(key);
            _keys.Add(value.Evaluate);
            AddColumn(key, value.Type);
        }
        _probe = new SqlKey(new Value[_keys.Count]);
    }

    public bool Has(Expression expression) => _columns.ContainsKey(SqlText.Of(expression));

    /// <summary>Resolves a qualified expression in a result row.</summary>
    public TypedExpression? Resolve(Expression expression, string clause)
    {
        if (_columns.TryGetValue(SqlText.Of(expression), out var known))
            return known;
        if (QueryScope.IsCall(expression, FunctionKind.Aggregate))
            return AddColumn(expression, AddFunction((FunctionCall)expression));
        if (_scope.Resolve(expression, clause) is null)
            return null;
        var name = Identifiers.Quote(((ColumnReference)expression).Name);
        throw new SqlException($"The column {name} in {clause} has no single value in a group. "
            + "Add it to GROUP BY, or use an aggregate function such as MAX.", expression.Position);
    }

    public void Add(Value[] row)
    {
        for (var index = 0; index < _keys.Count; index++)
            _probe.Columns[index] = _scope.Log.Evaluate(_keys[index], row, Clause);
        if (!_numbers.TryGetValue(_probe, out var group))
            group = AddGroup([.. _probe.Columns]);
        foreach (var accumulator in _accumulators)
            accumulator.Add(group, row);
    }

    public IEnumerable<Value[]> Results()
    {
        // Without GROUP BY, there is one result even if there were no rows.
        if (_keys.Count == 0 && _numbers.Count == 0)
            AddGroup([]);
        foreach (var (key, group) in _numbers)
            yield return [.. key.Columns, .. _accumulators.Select(accumulator => accumulator.ResultOf(group))];
    }

    private int AddGroup(Value[] key)
    {
        _memory.Add(GroupBytes + ValueSize.OfRow(key));
        _numbers.Add(new SqlKey(key), _numbers.Count);
        foreach (var accumulator in _accumulators)
            accumulator.AddGroup();
        return _numbers.Count - 1;
    }

    private TypedExpression AddColumn(Expression expression, SqlType type)
    {
        var index = _columns.Count;
        return _columns[SqlText.Of(expression)] = new TypedExpression(type, row => row[index]);
    }

    private SqlType AddFunction(FunctionCall call)
    {
        // The built-in function estimates, because the state of a persistent query must stay small.
        if (call is { Name: "COUNT_DISTINCT", Arguments: [_] })
            call = call with { Name = "COUNT", IsDistinct = true };
        if (call is { IsDistinct: true, Arguments.Count: not 1 })
            throw new SqlException("DISTINCT applies only to a function with one argument.", call.Position);
        var compiler = _scope.CompilerOf($"an argument of {call.Name}");
        var function = compiler.CompileAggregate(call with { IsDistinct = false });

        Evaluator Argument() => compiler.NullOnFailure(compiler.CompileOperand(call.Arguments[0])).Evaluate;

        Accumulator accumulator = call.Name switch
        {
            "COLLECT_LIST" => new ListAccumulator(Argument(), compiler.Settings.CollectListLimit, _memory),
            "COLLECT_SET" => new ListAccumulator(Argument(), compiler.Settings.CollectSetLimit, _memory),
            _ => new FunctionAccumulator(call.Name, function, _memory),
        };
        if (call.IsDistinct || call.Name == "COLLECT_SET")
            accumulator = new DistinctAccumulator(Argument(), accumulator, _memory);
        _accumulators.Add(accumulator);
        return function.ResultType;
    }
}

using Platform.Sql.Functions;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Planning.Queries;

/// <summary>Turns a row into one row for each result of its table functions. The results of several functions are zipped, and padded with nulls.</summary>
internal sealed class TableFunctionStep(QueryScope scope)
{
    private readonly List<Evaluator> _functions = [];

    public bool IsUsed => _functions.Count > 0;

    /// <summary>Resolves the SELECT list of a query without aggregation.</summary>
    public TypedExpression? Resolve(Expression expression)
    {
        if (!QueryScope.IsCall(expression, FunctionKind.Table))
            return scope.Resolve(expression, "SELECT");
        var call = (FunctionCall)expression;
        if (scope.Sources[0].IsTable)
            throw new SqlException($"{call.Name} would give a table several rows for one key. Use it in a query over a stream.", call.Position);
        var compiler = scope.CompilerOf(node => ReferenceEquals(node, call) ? null : scope.Resolve(node, $"an argument of {call.Name}"));
        var function = compiler.CompileTableFunction(call);
        var index = _functions.Count;
        _functions.Add(function.Evaluate);
        return new(function.Type.Item!, row => row[row.Length - _functions.Count + index]);
    }

    public IEnumerable<Value[]> Expand(Value[] row)
    {
        var results = new ReadOnlyMemory<Value>[_functions.Count];
        var count = 0;
        for (var i = 0; i < results.Length; i++)
        {
            var items = scope.Log.Evaluate(_functions[i], row, "SELECT");
            results[i] = items.IsNull ? default : items.AsArray();
            count = Math.Max(count, results[i].Length);
        }
        for (var position = 0; position < count; position++)
        {
            var expanded = new Value[row.Length + results.Length];
            row.CopyTo(expanded, 0);
            for (var i = 0; i < results.Length; i++)
                expanded[row.Length + i] = position < results[i].Length ? results[i].Span[position] : Value.Null;
            yield return expanded;
        }
    }
}

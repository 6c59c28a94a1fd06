using Platform.Sql.Catalog;
using Platform.Sql.Expressions;
using Platform.Sql.Planning.Queries;
using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Planning.Bounded;

/// <summary>
/// One run of a SELECT without EMIT that aggregates, sorts, or names a topic. It takes the rows of its source, and
/// applies WHERE, either GROUP BY with HAVING or table functions, the SELECT list, and ORDER BY.
/// </summary>
internal sealed class BoundedQuery
{
    private const string OrderBy = "ORDER BY";

    private readonly QueryScope _scope;
    private readonly Func<Value[], bool>? _where;
    private readonly GroupTable? _groups;
    private readonly Func<Value[], bool>? _having;
    private readonly TableFunctionStep _tableFunctions;
    private readonly List<SelectedColumn> _selected;
    private readonly Projection _projection;
    private readonly List<SortValue> _sortValues;
    private readonly RowSorter? _sorter;
    private long _sequence;

    public BoundedQuery(
        Query query, SourceDefinition source, SqlSettings settings, ProcessingLog log, QueryMemory memory, long now)
    {
        Syntax = query;
        Times = TimeRange.Of(query.Where, source, now);
        Source = new QuerySource(source, query.From);
        var functions = settings.ForFunctions() with
        {
            OnNestedError = error => log.Report(ProcessingErrorKind.Evaluation, "argument", error),
            StartTime = now,
            HasStandardAggregates = true,
            RowSequence = () => _sequence,
        };
        _scope = new QueryScope([Source], functions, log);
        _tableFunctions = new TableFunctionStep(_scope);
        _where = ConditionOf(query.Where, _scope.CompilerOf("WHERE"), "WHERE");
        if (ClauseRules.Aggregates(query))
            _groups = new GroupTable(_scope, query.GroupBy.Select(key => _scope.Qualify(GroupKeyOf(key))), memory);
        _selected = new SelectList(_scope, SelectCompiler(), partitionBy: [], isPersistent: false).Expand(query.Select);
        _projection = Projection.ForClient(_selected, new QueryKey([], null), SelectCompiler(), log);
        _having = ConditionOf(query.Having, CompilerWithAliases("HAVING"), "HAVING");
        _sortValues = [.. query.OrderBy.Select(key => SortValueOf(key.Expression))];
        _sorter = query.OrderBy.Count > 0 ? new RowSorter(query, memory) : null;
        _scope.Seal();
    }

    /// <summary>Computes a sort key from a row before and after the SELECT list.</summary>
    private delegate Value SortValue(Value[] row, Value[] selected);

    public Query Syntax { get; }

    public QuerySource Source { get; }

    public TimeRange Times { get; }

    public IReadOnlyList<Column> Columns => _projection.Columns;

    /// <summary>Whether a SELECT is a bounded query, and not a push query or one of ksqlDB's pull queries.</summary>
    public static bool Handles(Query query, SqlCatalog catalog) => query.Emit == EmitMode.None
        && (NamesTopic(query, catalog) || query.OrderBy.Count > 0 || ClauseRules.Aggregates(query));

    public static bool NamesTopic(Query query, SqlCatalog catalog) =>
        query.From.IsTopic || !catalog.Sources.ContainsKey(query.From.Name);

    /// <summary>Takes a row of the source.</summary>
    /// <param name="row">The columns that <see cref="Source"/> uses.</param>
    /// <param name="sequence">Orders the rows of different partitions for EARLIEST_ and LATEST_BY_OFFSET.</param>
    /// <param name="send">Receives the results that need not wait for the end of the input.</param>
    public void Add(Value[] row, long sequence, Action<Value[]> send)
    {
        _sequence = sequence;
        if (_where?.Invoke(row) == false)
            return;
        if (_groups is not null)
        {
            _groups.Add(row);
            return;
        }
        foreach (var expanded in _tableFunctions.IsUsed ? _tableFunctions.Expand(row) : [row])
        {
            if (Select(expanded) is { } result)
                send(result);
        }
    }

    /// <summary>Returns the remaining results after the last row of the source. The caller applies LIMIT.</summary>
    public IEnumerable<Value[]> Finish(CancellationToken cancellation)
    {
        foreach (var group in _groups?.Results() ?? [])
        {
            cancellation.ThrowIfCancellationRequested();
            if (_having?.Invoke(group) != false && Select(group) is { } result)
                yield return result;
        }
        foreach (var result in _sorter?.TakeSorted(cancellation) ?? [])
            yield return result;
    }

    /// <summary>The index that a number in GROUP BY or ORDER BY stands for, or null for another expression.</summary>
    private static int? OrdinalOf(Expression expression, int count)
    {
        if (expression is not Literal literal)
            return null;
        if (literal.Value.Kind == ValueKind.Integer && literal.Value.AsInt64() is >= 1 and var place && place <= count)
            return (int)place - 1;
        throw new SqlException($"{SqlText.Of(literal)} is not a position in the SELECT list. "
            + $"Use a number from 1 to {count}, or a name without single quotes.", expression.Position);
    }

    /// <summary>Returns null if the result has to be sorted first.</summary>
    private Value[]? Select(Value[] row)
    {
        var selected = _projection.Evaluate(row);
        if (_sorter is null)
            return selected;
        var keys = new Value[_sortValues.Count];
        for (var index = 0; index < keys.Length; index++)
            keys[index] = _sortValues[index](row, selected);
        _sorter.Add(selected, keys);
        return null;
    }

    private Func<Value[], bool>? ConditionOf(Expression? condition, ExpressionCompiler compiler, string clause) =>
        condition is null
            ? null
            : _scope.Log.PredicateOf(compiler.CompileCondition(_scope.Qualify(condition), clause), clause);

    private Expression GroupKeyOf(Expression key)
    {
        if (OrdinalOf(key, Syntax.Select.Count) is { } index)
        {
            if (Syntax.Select.Take(index + 1).Any(static item => item is not SelectExpression))
                throw new SqlException("GROUP BY cannot count the columns of *. Name the column.", key.Position);
            return ((SelectExpression)Syntax.Select[index]).Expression;
        }
        if (key is not ColumnReference { Source: null, Name: var name } || Source.Find(name) is not null)
            return key;
        return Syntax.Select.OfType<SelectExpression>().FirstOrDefault(item => item.Alias == name)?.Expression ?? key;
    }

    private ExpressionCompiler SelectCompiler() =>
        _scope.CompilerOf(_groups is null ? _tableFunctions.Resolve : node => _groups.Resolve(node, "SELECT"));

    /// <summary>A name means a result column if the row has no column with that name.</summary>
    private ExpressionCompiler CompilerWithAliases(string clause) => _scope.CompilerOf(node =>
    {
        if (node is ColumnReference column && !(_groups?.Has(column) ?? _scope.Find(column) is not null)
            && _selected.Find(selected => selected.Name == column.Name) is { } aliased)
            return SelectCompiler().Compile(aliased.Expression);
        return _groups is null ? _scope.Resolve(node, clause) : _groups.Resolve(node, clause);
    });

    private SortValue SortValueOf(Expression key)
    {
        // A name that stands alone means a result column first.
        var name = key is ColumnReference { Source: null } column ? column.Name : null;
        var index = OrdinalOf(key, _selected.Count) ?? _selected.FindIndex(selected => selected.Name == name);
        var computed = index < 0 ? CompilerWithAliases(OrderBy).Compile(_scope.Qualify(key)) : null;
        var type = computed?.Type ?? Columns[index].Type;
        if (type.IsNested())
            throw new SqlException($"Values of type {type} have no order. Sort by a field or an item.", key.Position);
        if (computed is null)
            return (_, selected) => selected[index];
        return (row, _) => _scope.Log.Evaluate(computed.Evaluate, row, OrderBy);
    }
}

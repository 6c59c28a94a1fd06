using Platform.Sql.Planning.Rows;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Planning.Queries;

/// <summary>Finds the keys that the WHERE clause of a pull query can match. The clause still filters the rows that are found.</summary>
internal sealed class KeyLookups(QueryScope scope)
{
    /// <summary>A clause that names more keys is answered with a scan.</summary>
    public const int MaxKeys = 10_000;

    private readonly List<Column> _keys = [.. scope.Sources[0].Definition.KeyColumns];

    /// <summary>Returns null if the clause does not give every key column a constant, so that the table must be scanned.</summary>
    public IReadOnlyList<SqlKey>? Find(Expression? where)
    {
        var alternatives = where is null ? null : AlternativesOf(scope.Qualify(where));
        if (alternatives is null || alternatives.Exists(key => key.Contains(Value.Absent)))
            return null;
        return [.. alternatives.Select(key => new SqlKey(key)).Where(key => !key.HasNullColumn()).Distinct()];
    }

    /// <summary>Whether the clause is what ksqlDB answers with a range scan: it has exactly one bound on a single STRING key without a window.</summary>
    public bool IsRange(Expression? where)
    {
        if (where is null || _keys is not [{ Type.Kind: SqlKind.String }] || scope.Sources[0].Definition.Window is not null)
            return false;
        var onKey = ConjunctsOf(scope.Qualify(where)).Where(condition => ExpressionTree.Descendants(condition).Any(IsKey)).ToList();
        return onKey is [BinaryExpression { Operator: >= BinaryOperator.Less and <= BinaryOperator.GreaterOrEqual } bound]
            && (Constrain(bound.Left, [bound.Right]) ?? Constrain(bound.Right, [bound.Left])) is not null;

        bool IsKey(Expression expression) => expression is ColumnReference column && column.Name == _keys[0].Name;
    }

    private static IEnumerable<Expression> ConjunctsOf(Expression condition) =>
        condition is BinaryExpression { Operator: BinaryOperator.And } both ? ConjunctsOf(both.Left).Concat(ConjunctsOf(both.Right)) : [condition];

    /// <summary>Each alternative has a value for the key columns that it constrains, and leaves the others absent.</summary>
    private List<Value[]> AlternativesOf(Expression condition)
    {
        var alternatives = condition switch
        {
            BinaryExpression { Operator: BinaryOperator.Or } either => [.. AlternativesOf(either.Left), .. AlternativesOf(either.Right)],
            BinaryExpression { Operator: BinaryOperator.And } both => Combine(AlternativesOf(both.Left), AlternativesOf(both.Right)),
            BinaryExpression { Operator: BinaryOperator.Equal } equal => Constrain(equal.Left, [equal.Right]) ?? Constrain(equal.Right, [equal.Left]),
            InExpression list => Constrain(list.Operand, list.Candidates),
            _ => null,
        };
        return alternatives is { Count: <= MaxKeys } ? alternatives : [new Value[_keys.Count]];
    }

    private static List<Value[]>? Combine(List<Value[]> left, List<Value[]> right)
    {
        if ((long)left.Count * right.Count > MaxKeys)
            return null;
        var combined = new List<Value[]>();
        foreach (var first in left)
        {
            foreach (var second in right)
            {
                if (first.Zip(second).Any(pair => pair.First.Kind != ValueKind.Absent && pair.Second.Kind != ValueKind.Absent))
                    return null;
                combined.Add([.. first.Zip(second, (one, other) => one.Kind == ValueKind.Absent ? other : one)]);
            }
        }
        return combined;
    }

    private List<Value[]>? Constrain(Expression operand, IReadOnlyList<Expression> candidates)
    {
        var index = operand is ColumnReference column ? _keys.FindIndex(key => key.Name == column.Name) : -1;
        if (index < 0)
            return null;
        var alternatives = new List<Value[]>();
        foreach (var candidate in candidates)
        {
            if (ConstantOf(candidate, _keys[index]) is not { } value)
                return null;
            var key = new Value[_keys.Count];
            key[index] = value.IsNull ? Value.Null : value;
            alternatives.Add(key);
        }
        return alternatives;
    }

    private Value? ConstantOf(Expression expression, Column key)
    {
        if (ExpressionTree.Descendants(expression).Any(node => node is ColumnReference { Source: not null }))
            return null;
        if (expression is Literal { Type.Kind: SqlKind.String } && key.Type.IsNumber())
            throw new SqlException($"The key {Identifiers.Quote(key.Name)} is {key.Type}, not text. Remove the quotes.", expression.Position);
        try
        {
            return scope.CompilerOf("WHERE").CompileAs(expression, key.Type).Evaluate([]);
        }
        catch (Exception error) when (error is SqlException or EvaluationException)
        {
            // The constant is comparable with the key but does not convert to its type, as 1.5 for an INT.
            return null;
        }
    }
}

using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Expressions;

/// <summary>NOT, AND, OR, IS NULL and CASE. A null BOOLEAN is SQL's unknown.</summary>
internal static class Logic
{
    public static Operand Not(Operand operand)
    {
        var evaluate = Condition(operand, "NOT");
        return new Operand(SqlType.Boolean, row => evaluate(row) is { IsNull: false } value ? !value.AsBoolean() : Value.Null);
    }

    public static Operand Connect(BinaryOperator connective, Operand left, Operand right)
    {
        var decisive = connective == BinaryOperator.Or;
        var first = Condition(left, decisive ? "OR" : "AND");
        var second = Condition(right, decisive ? "OR" : "AND");
        return new Operand(SqlType.Boolean, row =>
        {
            var x = first(row);
            if (Is(x, decisive))
                return x;
            var y = second(row);
            return x.IsNull && !Is(y, decisive) ? Value.Null : y;
        });
    }

    public static Operand IsNull(Operand operand)
    {
        var evaluate = operand.Evaluate;
        return new Operand(SqlType.Boolean, row => evaluate(row).IsNull);
    }

    /// <summary>There is one more result than conditions: the last one is that of ELSE.</summary>
    public static Operand Case(Operand? subject, Operand[] conditions, IReadOnlyList<Operand> results)
    {
        var type = SqlType.Null;
        foreach (var result in results)
        {
            type = TypeWidening.Common(type, result.Type)
                ?? throw new SqlException($"The results of CASE must have a common type, but they are {type} and {result.Type}. Add a CAST.", result.Position);
        }
        if (type.Kind == SqlKind.Null)
            throw new SqlException("All results of CASE are NULL, so its type is unknown. Give one a type, as in CAST(NULL AS STRING).");
        var branches = results.Select(result => result.ConvertTo(type).Evaluate).ToArray();
        var tests = Array.ConvertAll(conditions, when => subject is null ? Test(when) : Comparisons.Against(BinaryOperator.Equal, subject.Type, when));
        return new Operand(type, row =>
        {
            var value = subject is null ? Value.Null : subject.Evaluate(row);
            var index = 0;
            while (index < tests.Length && !tests[index](value, row))
                index++;
            return branches[index](row);
        });
    }

    private static Func<Value, Value[], bool> Test(Operand condition)
    {
        var evaluate = Condition(condition, "WHEN");
        return (_, row) => Is(evaluate(row), true);
    }

    private static bool Is(Value value, bool expected) => !value.IsNull && value.AsBoolean() == expected;

    private static Evaluator Condition(Operand operand, string keyword) => operand.Type.Kind == SqlKind.Boolean
        ? operand.Evaluate
        : throw new SqlException($"{keyword} needs a BOOLEAN, but the operand is {operand.Type}.", operand.Position);
}

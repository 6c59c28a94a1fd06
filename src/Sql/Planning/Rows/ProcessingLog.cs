using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Planning.Rows;

/// <summary>The values are the message types of ksqlDB's processing log.</summary>
internal enum ProcessingErrorKind
{
    Evaluation = 1,
    Serialization = 3,
}

/// <summary>A failure for one row. The step is a part of the query, such as WHERE. The message may quote values of the row.</summary>
internal sealed record ProcessingError(ProcessingErrorKind Kind, string Step, string Message);

/// <summary>Reports the failures that a query survives. Several threads call the callback.</summary>
internal sealed class ProcessingLog(Action<ProcessingError> report)
{
    public static ProcessingLog None { get; } = new(_ => { });

    public void Report(ProcessingErrorKind kind, string step, Exception error) => report(new(kind, step, error.Message));

    /// <summary>Evaluates an expression. If that fails, the result is null.</summary>
    public Value Evaluate(Evaluator evaluator, Value[] row, string step)
    {
        try
        {
            return evaluator(row);
        }
        catch (EvaluationException error)
        {
            Report(ProcessingErrorKind.Evaluation, step, error);
            return Value.Null;
        }
    }

    /// <summary>Returns a function that builds a row from the results of the evaluators.</summary>
    public Func<Value[], Value[]> RowOf(IEnumerable<Evaluator> columns, string step)
    {
        Evaluator[] evaluators = [.. columns];
        return row =>
        {
            var result = new Value[evaluators.Length];
            for (var i = 0; i < result.Length; i++)
                result[i] = Evaluate(evaluators[i], row, step);
            return result;
        };
    }

    /// <summary>Returns a function that tells whether a condition is true, rather than false, null or failing.</summary>
    public Func<Value[], bool> PredicateOf(TypedExpression condition, string step)
    {
        var evaluator = condition.Evaluate;
        return row => Evaluate(evaluator, row, step) is { IsNull: false } result && result.AsBoolean();
    }
}

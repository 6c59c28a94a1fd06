using Platform.Sql.Types;

namespace Platform.Sql.Values;

/// <summary>Computes an expression for one row. Evaluators are thread-safe and throw only <see cref="EvaluationException"/>.</summary>
internal delegate Value Evaluator(Value[] row);

internal sealed record TypedExpression(SqlType Type, Evaluator Evaluate);

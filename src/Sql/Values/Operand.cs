using Platform.Sql.Types;

namespace Platform.Sql.Values;

/// <summary>A compiled expression as the operand of another one. Literals are marked, because they convert more freely.</summary>
internal sealed record Operand(SqlType Type, Evaluator Evaluate)
{
    /// <summary>Whether this is a literal, or an ARRAY, MAP or STRUCT constructor that contains only literals.</summary>
    public bool IsLiteral { get; private init; }

    /// <summary>The value, if <see cref="IsLiteral"/>.</summary>
    public Value LiteralValue { get; private init; }

    public TextPosition Position { get; init; }

    public static Operand Literal(SqlType type, Value value) => new(type, _ => value) { IsLiteral = true, LiteralValue = value };

    /// <summary>Converts as CAST does. A literal is converted at once, so an invalid one fails the statement.</summary>
    public Operand ConvertTo(SqlType type)
    {
        if (type == Type)
            return this;
        var convert = Casts.Find(Type, type) ?? throw new SqlException($"Cannot convert {Type} to {type}.", Position);
        return Convert(type, convert);
    }

    public Operand Convert(SqlType type, Func<Value, Value> convert)
    {
        var evaluate = Evaluate;
        if (!IsLiteral)
            return new Operand(type, row => convert(evaluate(row))) { Position = Position };
        try
        {
            return Literal(type, convert(LiteralValue)) with { Position = Position };
        }
        catch (EvaluationException error)
        {
            throw new SqlException(error.Message, Position, error);
        }
    }
}

using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Expressions;

/// <summary>Converts operands for CAST, for lists whose items need a common type, and for columns.</summary>
internal static class Coercion
{
    public static Operand Cast(Operand operand, SqlType type)
    {
        var convert = Casts.Find(operand.Type, type) ?? throw new SqlException($"CAST from {operand.Type} to {type} is not supported.");
        var evaluate = operand.Evaluate;
        return new Operand(type, operand.Type == type ? evaluate : row => convert(evaluate(row)));
    }

    /// <summary>Converts operands to a common type. The first one that is not NULL decides its kind, and later literals adapt to that.</summary>
    public static Operand[] Unify(IReadOnlyList<Operand> operands, string construct)
    {
        var common = SqlType.Null;
        foreach (var operand in operands)
        {
            var type = operand.IsLiteral ? Adapt(operand.Type, operand.LiteralValue, common, operand.Position) : operand.Type;
            common = TypeWidening.Common(common, type)
                ?? throw new SqlException($"The values of {construct} need a common type, but they are {common} and {type}. Add a CAST.", operand.Position);
        }
        return [.. operands.Select(operand => operand.ConvertTo(common))];
    }

    /// <summary>Converts an operand to the type of a column, without losing digits. As in ksqlDB, fields that the type lacks are dropped.</summary>
    public static Operand Assign(Operand operand, SqlType type)
    {
        if (Casts.Find(operand.Type, type, Lossless) is not { } convert)
            throw new SqlException($"Expected a value of type {type}, but it is {operand.Type}. Add a CAST.", operand.Position);
        return operand.Convert(type, convert);
    }

    private static Func<Value, Value>? Lossless(SqlType from, SqlType to)
    {
        if (!TypeWidening.IsImplicit(from.Kind, to.Kind))
            return null;
        var convert = Casts.Find(from, to)!;
        if (to.Kind != SqlKind.Decimal)
            return convert;
        return value => value.AsDecimal().TryRescale(to.Scale, out _)
            ? convert(value)
            : throw new EvaluationException($"The number {value} has more decimal places than {to}. Use CAST to round it.");
    }

    /// <summary>The type that a literal has when it is read as the wanted type. If it cannot be, the result is a type that does not fit.</summary>
    private static SqlType Adapt(SqlType type, Value value, SqlType wanted, TextPosition position)
    {
        if (wanted.Kind == SqlKind.Null)
            return type;
        if (value.IsNull)
            return SqlType.Null;
        if (wanted.Kind == SqlKind.String && !type.IsNested())
            return wanted;
        if (type.Kind == SqlKind.String && !wanted.IsNested() && wanted.Kind != SqlKind.Bytes)
            return TypeOfText(value.AsString(), wanted) ?? throw new SqlException(Casts.Invalid(value.AsString(), wanted).Message, position);
        if (type.Kind != wanted.Kind || !type.IsNested())
            return type;
        if (type.Kind == SqlKind.Array)
            return SqlType.Array(AdaptAll(type.Item!, value.AsArray().ToArray(), wanted.Item!, position));
        if (type.Kind == SqlKind.Map)
        {
            var entries = value.AsMap().ToArray();
            var key = AdaptAll(type.Key!, entries.Select(entry => entry.Key), wanted.Key!, position);
            return SqlType.Map(key, AdaptAll(type.Item!, entries.Select(entry => entry.Value), wanted.Item!, position));
        }
        return SqlType.Struct(type.Fields.Select((field, index) =>
        {
            var match = wanted.Fields.FirstOrDefault(other => other.Name == field.Name);
            return field with { Type = Adapt(field.Type, value.AsArray().Span[index], match?.Type ?? SqlType.Null, position) };
        }));
    }

    private static SqlType AdaptAll(SqlType type, IEnumerable<Value> values, SqlType wanted, TextPosition position) =>
        values.Aggregate(SqlType.Null, (common, value) => TypeWidening.Common(common, Adapt(type, value, wanted, position)) ?? type);

    private static SqlType? TypeOfText(string text, SqlType wanted)
    {
        if (wanted.Kind == SqlKind.Boolean)
            return Casts.ParseBoolean(text) is null ? null : wanted;
        if (!wanted.IsNumber())
            return wanted;
        if (long.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var integer))
            return integer == (int)integer ? SqlType.Integer : SqlType.BigInt;
        return Decimals.TryParse(text, out var number) ? Decimals.TypeOf(number) : null;
    }
}

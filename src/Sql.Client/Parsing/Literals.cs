using Antlr4.Runtime;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Parsing;

/// <summary>Gives literals their types and values.</summary>
internal static class Literals
{
    public static Literal Of(IToken token) => token.Type switch
    {
        SqlLexer.STRING => new Literal(SqlType.String, token.Unquoted()),
        SqlLexer.NULL => new Literal(SqlType.Null, Value.Null),
        _ => new Literal(SqlType.Boolean, token.Type == SqlLexer.TRUE),
    };

    /// <summary>The sign is part of the literal, because the smallest INTEGER and BIGINT have no positive counterpart.</summary>
    public static Literal OfNumber(IToken token, bool isNegative)
    {
        var text = isNegative ? "-" + token.Text : token.Text;
        return token.Type switch
        {
            SqlLexer.INTEGER => OfInteger(text, token),
            SqlLexer.DECIMAL => OfDecimal(text, token),
            _ => OfDouble(text, token),
        };
    }

    private static Literal OfInteger(string text, IToken token)
    {
        if (!long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
            throw new SqlException($"The number {token.Excerpt()} is out of range for a BIGINT. Add a decimal point to make it a DECIMAL.", token.Position());
        return new Literal(number is >= int.MinValue and <= int.MaxValue ? SqlType.Integer : SqlType.BigInt, number);
    }

    private static Literal OfDecimal(string text, IToken token)
    {
        if (token.Text.Length > ParserLimits.MaxDecimalPrecision)
            throw new SqlException($"The number has more than the limit of {ParserLimits.MaxDecimalPrecision} digits.", token.Position());
        var number = BigDecimal.Parse(text);
        // As in ksqlDB, the zero before the point counts as a digit.
        return new Literal(SqlType.Decimal(Math.Max(number.Precision, number.Scale + 1), number.Scale), number);
    }

    private static Literal OfDouble(string text, IToken token)
    {
        var number = double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
        if (!double.IsFinite(number))
            throw new SqlException($"The number {token.Excerpt()} is out of range for a DOUBLE.", token.Position());
        return new Literal(SqlType.Double, number);
    }
}

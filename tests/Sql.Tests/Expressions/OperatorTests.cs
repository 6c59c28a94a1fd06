using Platform.Sql.Parsing;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Tests.Expressions;

public sealed class OperatorTests : ExpressionTest
{
    [Theory]
    [InlineData("2147483647 + 1", "-2147483648")]
    [InlineData("9223372036854775807 * 2", "-2")]
    [InlineData("-n / 2", "-3")]
    [InlineData("-n % 4", "-3")]
    [InlineData("(-9223372036854775807 - 1) / -1", "-9223372036854775808")]
    [InlineData("n + no_int", "null")]
    [InlineData("n / 2e0 - 1", "2.5")]
    [InlineData("1e0 / 0", "Infinity")]
    [InlineData("'a' + 'b' || no_text", "ab")]
    public void Integers_wrap_around_and_divide_as_in_Java(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("0.1 + 0.25 - 1", "-0.65")]
    [InlineData("1.5 * -1.5", "-2.25")]
    [InlineData("2.0 / 3.0", "0.666667")]
    [InlineData("-7.5 % 2", "-1.5")]
    [InlineData("123456789012345678901234567890.5 * 2", "246913578024691357802469135781.0")]
    public void Decimal_arithmetic_is_exact(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("12.34 + 1.234", "DECIMAL(6, 3)")]
    [InlineData("12.34 * 1.5", "DECIMAL(7, 3)")]
    [InlineData("12.34 / 1.5", "DECIMAL(9, 6)")]
    [InlineData("12.34 % 1.5", "DECIMAL(3, 2)")]
    [InlineData("n + 1.5", "DECIMAL(12, 1)")]
    [InlineData("n + rowtime", "BIGINT")]
    [InlineData("CASE WHEN no_flag THEN n ELSE rowtime END", "BIGINT")]
    [InlineData("ARRAY[n, '3000000000']", "ARRAY<BIGINT>")]
    public void Result_types_widen(string sql, string expected) => Assert.Equal(expected, Compile(sql).Type.ToString());

    [Theory]
    [InlineData("no_int > 1", "false")]
    [InlineData("no_int <> 1", "false")]
    [InlineData("NOT (no_int > 1)", "true")]
    [InlineData("no_int IS DISTINCT FROM 1", "true")]
    [InlineData("no_int IS NOT DISTINCT FROM no_int", "true")]
    [InlineData("no_int BETWEEN 1 AND 2", "false")]
    [InlineData("no_int IN (1, NULL)", "false")]
    public void Comparisons_with_a_null_are_false(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("n = 7.00", "true")]
    [InlineData("n < 7.5e0 AND n >= 7", "true")]
    [InlineData("SQRT(-1) = SQRT(-1)", "false")]
    [InlineData("'B' < 'a'", "true")]
    [InlineData("ARRAY[7] = ARRAY[CAST(n AS BIGINT)]", "true")]
    [InlineData("FROM_DAYS(1) > FROM_UNIXTIME(5)", "true")]
    [InlineData("FROM_DAYS(1) = '1970-01-02'", "true")]
    [InlineData("rowtime BETWEEN '1970' AND '1970-01-01T01:00:01+01:00'", "true")]
    [InlineData("'1970-01-01T00:00:01' < rowtime", "false")]
    [InlineData("n IN (1, '7.0')", "true")]
    [InlineData("n IN (7.1, n + 1)", "false")]
    [InlineData("STRUCT(a := n) IN (STRUCT(a := '7'))", "true")]
    public void Comparisons_convert_to_a_common_type(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("no_flag OR true", "true")]
    [InlineData("no_flag AND true", "null")]
    [InlineData("no_flag AND false", "false")]
    [InlineData("NOT no_flag", "null")]
    [InlineData("n = 7 OR 1 / 0 = 1", "true")]
    [InlineData("CASE WHEN no_flag THEN 1 / 0 WHEN n > 1 THEN 2 END", "2")]
    [InlineData("CASE n WHEN 1 THEN 'a' WHEN 7 THEN 'b' ELSE 'c' END", "b")]
    [InlineData("CASE no_int WHEN 1 THEN 'a' END", "null")]
    public void Logic_treats_a_null_boolean_as_unknown(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("'banana' LIKE 'b%na'", "true")]
    [InlineData("'banana' LIKE 'b_n'", "false")]
    [InlineData("'a.c' LIKE 'a_c%%'", "true")]
    [InlineData("'' LIKE '_'", "false")]
    [InlineData("'50%' LIKE '50!%' ESCAPE '!'", "true")]
    [InlineData("'500' LIKE '50!%' ESCAPE '!'", "false")]
    [InlineData("'abc' LIKE LCASE('%B%')", "true")]
    [InlineData("no_text NOT LIKE 'a'", "null")]
    public void Like_matches_the_whole_text(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("ARRAY[1, 2, n][-1]", "7")]
    [InlineData("ARRAY[1, 2][0]", "null")]
    [InlineData("ARRAY[1, 2][3]", "null")]
    [InlineData("ARRAY['a', 1, true]", "[a, 1, true]")]
    [InlineData("ARRAY[false, 'ye', NULL]", "[false, true, null]")]
    [InlineData("MAP('a' := 1, 'a' := n)['a']", "7")]
    [InlineData("no_map['a']", "null")]
    [InlineData("STRUCT(a := STRUCT(b := n))->a->b", "7")]
    [InlineData("ARRAY[STRUCT(a := 1), STRUCT(b := 'x')]", "[Struct{A=1}, Struct{B=x}]")]
    public void Nested_values_are_built_and_read(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("n / 0", "Division by zero")]
    [InlineData("1.5 % 0", "Division by zero")]
    [InlineData("LPAD('a', 200000, 'a') LIKE '%' + LPAD('b', 100000, 'a')", "limit")]
    public void Invalid_values_fail_for_the_row(string sql, string reason) => AssertFailsForTheRow(sql, reason);

    [Theory]
    [InlineData("1 + true", "two numbers")]
    [InlineData("-'a'", "needs a number")]
    [InlineData("n = '7'", "Cannot compare INTEGER with STRING")]
    [InlineData("n = NULL", "IS NULL")]
    [InlineData("ARRAY[1] < ARRAY[2]", "no order")]
    [InlineData("n AND true", "needs a BOOLEAN")]
    [InlineData("n LIKE 'a'", "two strings")]
    [InlineData("n IN ('seven')", "not a valid INTEGER")]
    [InlineData("n IN (no_text)", "common type")]
    [InlineData("rowtime > 'noon'", "not a valid TIMESTAMP")]
    [InlineData("CASE WHEN true THEN 1 ELSE 'a' END", "common type")]
    [InlineData("CASE WHEN true THEN NULL END", "unknown")]
    [InlineData("ARRAY[NULL]", "unknown")]
    [InlineData("STRUCT(a := 1)->b", "does not exist")]
    [InlineData("no_items['a']", "must be INTEGER")]
    [InlineData("n[1]", "needs an ARRAY")]
    public void Type_errors_are_rejected(string sql, string reason) =>
        Assert.Contains(reason, Assert.Throws<SqlException>(() => Compile(sql)).Message, StringComparison.Ordinal);

    [Fact]
    public void An_error_has_the_position_of_the_innermost_expression()
    {
        var error = Assert.Throws<SqlException>(() => Compile("1 +\n  nope(2)"));
        Assert.Equal(new TextPosition(2, 3), error.Position);
    }

    [Fact]
    public void A_very_deep_expression_is_rejected()
    {
        var expression = StatementParser.ParseExpression("n");
        for (var depth = 0; depth < 100_000; depth++)
            expression = new UnaryExpression(UnaryOperator.Minus, expression);
        Assert.Throws<SqlException>(() => Compiler().Compile(expression));
    }

    [Fact]
    public void A_value_for_a_column_converts_without_loss()
    {
        static string Assign(string sql, SqlType type) => SqlValueText.Of(type, Compiler().CompileAs(StatementParser.ParseExpression(sql), type).Evaluate(Row));
        Assert.Equal("7.00", Assign("n", SqlType.Decimal(4, 2)));
        Assert.Equal("[2020-02-29]", Assign("ARRAY['2020-02-29']", SqlType.Array(SqlType.Date)));
        Assert.Throws<SqlException>(() => Assign("1.234", SqlType.Decimal(4, 2)));
        Assert.Throws<SqlException>(() => Assign("1.5", SqlType.Integer));
        Assert.Equal("Struct{A=2}", Assign("STRUCT(b := 1, a := 2)", SqlType.Struct(new SqlField("A", SqlType.Integer))));
    }
}

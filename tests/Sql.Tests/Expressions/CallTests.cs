using Platform.Sql.Functions;
using Platform.Sql.Parsing;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Tests.Expressions;

public sealed class CallTests : ExpressionTest
{
    [Theory]
    [InlineData("ABS(n)", "INTEGER")]
    [InlineData("ROUND(12.345)", "DECIMAL(2, 0)")]
    [InlineData("ROUND(1e0)", "BIGINT")]
    [InlineData("GREATEST(1.5, 10.25)", "DECIMAL(4, 2)")]
    [InlineData("GREATEST(n, 1e0)", "DOUBLE")]
    [InlineData("COALESCE(NULL, n, rowtime)", "BIGINT")]
    [InlineData("TRANSFORM(no_map, (k, v) => k, (k, v) => v > 1)", "MAP<STRING, BOOLEAN>")]
    public void Overloads_are_chosen_by_the_types_of_the_arguments(string sql, string expected) =>
        Assert.Equal(expected, Compile(sql).Type.ToString());

    [Theory]
    [InlineData("NOPE(1)", "does not exist")]
    [InlineData("UCASE(1)", "It accepts (text STRING)")]
    [InlineData("GREATEST(n, rowtime)", "ambiguous")]
    [InlineData("ABS(NULL)", "ambiguous")]
    [InlineData("COALESCE(NULL)", "unknown")]
    [InlineData("ARRAY_MAX(NULL)", "unknown")]
    [InlineData("ENTRIES(NULL, true)", "unknown")]
    [InlineData("COALESCE(n, 'a')", "does not accept")]
    [InlineData("SUM(n)", "aggregate function")]
    [InlineData("EXPLODE(no_items)", "table function")]
    [InlineData("DATEADD(WEEKS, 1, FROM_DAYS(1))", "DAYS")]
    [InlineData("TRANSFORM(no_items, (a, b) => a)", "lambda with 1")]
    [InlineData("TRANSFORM(no_items, a => FILTER(no_items, a => true))", "already in use")]
    [InlineData("FILTER(no_items, a => a)", "must return BOOLEAN")]
    [InlineData("REDUCE(no_items, 0, (s, a) => 'x')", "must return INTEGER")]
    public void Invalid_calls_are_rejected(string sql, string reason) =>
        Assert.Contains(reason, Assert.Throws<SqlException>(() => Compile(sql)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("TRANSFORM(ARRAY[1, 2], a => TRANSFORM(ARRAY[10, 20], b => a + b + n))", "[[18, 28], [19, 29]]")]
    [InlineData("TRANSFORM(ARRAY[1], n => n + 1)", "[2]")]
    [InlineData("TRANSFORM(MAP('a' := 1), (k, v) => UCASE(k), (k, v) => v * 2)", "{A=2}")]
    [InlineData("FILTER(ARRAY[1, NULL, 9], a => a > n)", "[9]")]
    [InlineData("FILTER(MAP('a' := 1, 'b' := 2), (k, v) => v = 2)", "{b=2}")]
    [InlineData("REDUCE(ARRAY[1.25, 2.50], CAST(0 AS DECIMAL(6, 2)), (s, a) => s + a)", "3.75")]
    [InlineData("REDUCE(MAP('b' := 1, 'a' := 2), '', (s, k, v) => s + k)", "ab")]
    [InlineData("REDUCE(no_items, n, (s, a) => s + a)", "7")]
    public void Lambdas_see_columns_and_outer_parameters(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("TRANSFORM(ARRAY[1, NULL], a => a + 1)", "is null")]
    [InlineData("TRANSFORM(MAP('a' := 1, 'b' := 2), (k, v) => 'c', (k, v) => v)", "same key")]
    [InlineData("TRANSFORM(GENERATE_SERIES(1, 100000), a => GENERATE_SERIES(1, 1000))", "limit")]
    [InlineData("REDUCE(GENERATE_SERIES(1, 64), 'a', (s, a) => s + s)", "limit")]
    public void Lambdas_fail_as_a_whole(string sql, string reason) => AssertFailsForTheRow(sql, reason);

    [Fact]
    public void A_failing_argument_is_null_and_is_reported()
    {
        var errors = new List<EvaluationException>();
        Assert.Equal("[-1, null]", Evaluate("ARRAY[IFNULL(n / 0, -1), n % 0]", new FunctionSettings { OnNestedError = errors.Add }));
        Assert.Equal(2, errors.Count);
        Assert.Throws<EvaluationException>(() => Evaluate("IFNULL(n / 0, -1)", new FunctionSettings { NestedErrorsAreNull = false }));
    }

    [Fact]
    public void Table_functions_return_an_array_of_rows()
    {
        static string Rows(string sql)
        {
            var rows = Compiler().CompileTableFunction((FunctionCall)StatementParser.ParseExpression(sql));
            return SqlValueText.Of(rows.Type, rows.Evaluate(Row));
        }
        Assert.Equal("[]", Rows("EXPLODE(no_items)"));
        Assert.Equal("[[null, null, null], [null, null, 7], [1, null, null], [1, null, 7]]", Rows("CUBE_EXPLODE(ARRAY[1, NULL, n])"));
        Assert.Throws<EvaluationException>(() => Rows("CUBE_EXPLODE(GENERATE_SERIES(1, 40))"));
    }

    [Fact]
    public void The_catalog_has_all_functions_with_valid_signatures()
    {
        Assert.Equal(152, FunctionCatalog.All.Count);
        Assert.All(FunctionCatalog.All.SelectMany(function => function.Overloads), overload => Assert.NotNull(overload.Signature.Result.Resolve([])));
        Assert.Equal(FunctionKind.Aggregate, FunctionCatalog.KindOf("topk"));
        Assert.Equal("(text STRING, position INT, [length INT])", FunctionCatalog.Find("SUBSTRING")!.Overloads[0].Signature.ToString());
    }
}

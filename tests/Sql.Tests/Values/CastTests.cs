using Platform.Sql.Tests.Expressions;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Tests.Values;

public sealed class CastTests : ExpressionTest
{
    [Theory]
    [InlineData("CAST(-2.25 AS DECIMAL(2, 1))", "-2.3")]
    [InlineData("CAST(2.675e0 AS DECIMAL(3, 2))", "2.68")]
    [InlineData("CAST(-2.9 AS INT)", "-2")]
    [InlineData("CAST(4294967297 AS INT)", "1")]
    [InlineData("CAST(1e30 AS INT)", "2147483647")]
    [InlineData("CAST(SQRT(-1) AS BIGINT)", "0")]
    [InlineData("CAST(1e10 AS STRING)", "1.0E10")]
    [InlineData("CAST(0.1 AS DOUBLE)", "0.1")]
    public void Numbers_convert_as_in_Java(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("CAST(' 12 ' AS BIGINT)", "12")]
    [InlineData("CAST('1e2' AS DECIMAL(5, 1))", "100.0")]
    [InlineData("CAST(' Ye' AS BOOLEAN)", "true")]
    [InlineData("CAST('1' AS BOOLEAN)", "false")]
    [InlineData("CAST('2024-03' AS TIMESTAMP)", "2024-03-01T00:00:00.000")]
    [InlineData("CAST('2024-03-01T10:30-0230' AS TIMESTAMP)", "2024-03-01T13:00:00.000")]
    [InlineData("CAST('2024-02-29T24' AS TIMESTAMP)", "2024-03-01T00:00:00.000")]
    [InlineData("CAST('2024-02-29' AS DATE)", "2024-02-29")]
    [InlineData("CAST('07:08:09.5' AS TIME)", "07:08:09")]
    public void Text_is_parsed(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("CAST(FROM_UNIXTIME(-1) AS DATE)", "1969-12-31")]
    [InlineData("CAST(FROM_UNIXTIME(-60000) AS TIME)", "23:59")]
    [InlineData("CAST(FROM_DAYS(2) AS TIMESTAMP)", "1970-01-03T00:00:00.000")]
    [InlineData("CAST(MAP('a' := ARRAY['1', NULL]) AS MAP<STRING, ARRAY<DOUBLE>>)", "{a=[1.0, null]}")]
    [InlineData("CAST(STRUCT(a := 1, b := 2) AS STRUCT<b DOUBLE, c INT>)", "Struct{B=2.0}")]
    public void Times_and_nested_values_convert(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("CAST('2147483648' AS INT)", "not a valid INTEGER")]
    [InlineData("CAST('NaN' AS DOUBLE)", "not a valid DOUBLE")]
    [InlineData("CAST(9.96 AS DECIMAL(2, 1))", "too large")]
    [InlineData("CAST('1e100000' AS DECIMAL(2, 1))", "not a valid")]
    [InlineData("CAST('2023-02-29' AS DATE)", "not a valid DATE")]
    [InlineData("CAST('24:01' AS TIME)", "not a valid TIME")]
    [InlineData("CAST(FROM_UNIXTIME(9223372036854775807) AS STRING)", "range")]
    public void Invalid_values_fail_for_the_row(string sql, string reason) => AssertFailsForTheRow(sql, reason);

    [Theory]
    [InlineData("CAST(true AS INT)", "not supported")]
    [InlineData("CAST(no_items AS ARRAY<BOOLEAN>)", "not supported")]
    public void Unsupported_casts_are_rejected(string sql, string reason) =>
        Assert.Contains(reason, Assert.Throws<SqlException>(() => Compile(sql)).Message, StringComparison.Ordinal);

    [Fact]
    public void Null_is_the_smallest_value_and_NaN_the_largest()
    {
        Value[] values = [double.NaN, 1.0, Value.Null, double.NegativeInfinity];
        Assert.Equal([Value.Null, double.NegativeInfinity, 1.0, double.NaN], values.Order(ValueOrder.Comparer));
    }
}

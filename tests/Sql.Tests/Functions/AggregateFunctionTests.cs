using Platform.Sql.Functions;
using Platform.Sql.Parsing;
using Platform.Sql.Syntax;
using Platform.Sql.Tests.Expressions;
using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Tests.Functions;

public sealed class AggregateFunctionTests : ExpressionTest
{
    private static readonly Value[] Numbers = [Value.Null, 4, 2, Value.Null, 4, 10, Value.Null];

    public static TheoryData<string, string> Results => new()
    {
        { "COUNT(*)", "7" },
        { "COUNT(n)", "4" },
        { "SUM(n)", "20" },
        { "SUM(n * 0.5)", "10.0" },
        { "SUM(n / (n - 2))", "5" },
        { "SUM_LIST(ARRAY[n, 1e0])", "27.0" },
        { "AVG(n)", "5.0" },
        { "AVG(n + 9000000000000000000)", "9.0E18" },
        { "AVG(n * 1e0)", "5.0" },
        { "STDDEV_SAMP(n * 3)", "108.0" },
        { "STDDEV_SAMPLE(n * 3)", "10.392304845413264" },
        { "CORRELATION(n, -n)", "-1.0" },
        { "MIN(n)", "2" },
        { "MAX(CAST(n AS STRING))", "4" },
        { "COUNT_DISTINCT(n)", "3" },
        { "COLLECT_LIST(n)", "[null, 4, 2, null, 4, 10, null]" },
        { "COLLECT_SET(n)", "[null, 4, 2, 10]" },
        { "HISTOGRAM(CAST(n % 4 AS STRING))", "{0=2, 2=2}" },
        { "ATTR(n)", "null" },
        { "ATTR(rowtime)", "1000" },
        { "TOPK(n, 3)", "[10, 4, 4]" },
        { "TOPK(n % 4, n, 2)", "[Struct{sort_col=2,col0=2}, Struct{sort_col=2,col0=10}]" },
        { "TOPKDISTINCT(n, 3)", "[10, 4, 2]" },
        { "EARLIEST_BY_OFFSET(n)", "4" },
        { "EARLIEST_BY_OFFSET(n, false)", "null" },
        { "EARLIEST_BY_OFFSET(n, 2)", "[4, 2]" },
        { "LATEST_BY_OFFSET(n)", "10" },
        { "LATEST_BY_OFFSET(n, false)", "null" },
        { "LATEST_BY_OFFSET(n, 3, false)", "[4, 10, null]" },
    };

    [Theory]
    [MemberData(nameof(Results))]
    public void Adding_and_merging_at_any_row_give_the_same_result(string sql, string expected)
    {
        var aggregate = Bind(sql);
        Assert.Equal(expected, ResultOf(aggregate, AddAll(aggregate, Numbers)));
        for (var split = 0; split <= Numbers.Length; split++)
            Assert.Equal(expected, ResultOf(aggregate, aggregate.Merge(AddAll(aggregate, Numbers[..split]), AddAll(aggregate, Numbers[split..]))));
    }

    [Theory]
    [MemberData(nameof(Results))]
    public void Subtracting_undoes_adding_where_tables_are_supported(string sql, string expected)
    {
        var aggregate = Bind(sql);
        string[] streamsOnly = ["MIN", "MAX", "COUNT_DISTINCT", "COLLECT_SET", "TOPK", "EARLIEST", "LATEST"];
        Assert.Equal(streamsOnly.Any(name => sql.StartsWith(name, StringComparison.Ordinal)), aggregate.Subtract is null);
        if (aggregate.Subtract is not { } subtract)
            return;
        var state = AddAll(aggregate, [.. Numbers, 5, Value.Null]);
        Assert.Equal(expected, ResultOf(aggregate, subtract(subtract(state, RowWith(Value.Null)), RowWith(5))));
    }

    [Fact]
    public void Merged_sessions_keep_the_order_in_which_records_arrived()
    {
        var latest = Bind("LATEST_BY_OFFSET(n)");
        var arrivedFirst = AddAll(latest, [1]);
        var arrivedSecond = AddAll(latest, [2]);
        Assert.Equal("2", ResultOf(latest, latest.Merge(arrivedSecond, arrivedFirst)));
    }

    [Theory]
    [InlineData("COLLECT_LIST(n)", "[1, 1]")]
    [InlineData("COLLECT_SET(n)", "[1, 2]")]
    public void Collecting_stops_at_the_configured_limit(string sql, string expected)
    {
        var aggregate = Bind(sql, new FunctionSettings { CollectListLimit = 2, CollectSetLimit = 2 });
        Assert.Equal(expected, ResultOf(aggregate, AddAll(aggregate, [1, 1, 2, 3])));
        Assert.Equal(expected, ResultOf(aggregate, aggregate.Merge(AddAll(aggregate, [1, 1]), AddAll(aggregate, [2, 3]))));
    }

    [Theory]
    [InlineData(2000, 0)]
    [InlineData(3000, 0.03)]
    [InlineData(100_000, 0.03)]
    public void Distinct_counts_are_exact_while_small_and_close_when_large(int count, double tolerance)
    {
        var aggregate = Bind("COUNT_DISTINCT(n)");
        Value[] values = [.. Enumerable.Range(0, count).Select(number => (Value)number)];
        var merged = aggregate.Merge(AddAll(aggregate, values[..(count / 2)]), AddAll(aggregate, values[(count / 4)..]));
        Assert.InRange(aggregate.Result(merged).AsInt64(), count * (1 - tolerance), count * (1 + tolerance));
        Assert.Equal(aggregate.Result(AddAll(aggregate, values)), aggregate.Result(merged));
    }

    [Fact]
    public void A_decimal_sum_that_exceeds_its_type_fails() =>
        Assert.Throws<SqlException>(() => AddAll(Bind("SUM(CAST(n AS DECIMAL(1, 0)))"), [5, 5]));

    [Theory]
    [InlineData("TOPK(n, n)")]
    [InlineData("TOPK(n, 0)")]
    [InlineData("SUM(no_text)")]
    [InlineData("MAX(no_items)")]
    [InlineData("SUM(COUNT(n))")]
    [InlineData("LATEST_BY_OFFSET(n, no_flag)")]
    public void Invalid_arguments_are_rejected(string sql) => Assert.Throws<SqlException>(() => Bind(sql));

    private static BoundAggregate Bind(string sql, FunctionSettings? settings = null) =>
        Compiler(settings).CompileAggregate((FunctionCall)StatementParser.ParseExpression(sql));

    private static Value[] RowWith(Value number) => [number, .. Row[1..]];

    private static Value AddAll(BoundAggregate aggregate, Value[] numbers) =>
        numbers.Aggregate(aggregate.Initial, (state, number) => aggregate.Add(state, RowWith(number)));

    private static string ResultOf(BoundAggregate aggregate, Value state) => SqlValueText.Of(aggregate.ResultType, aggregate.Result(state));
}

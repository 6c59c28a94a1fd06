using Platform.Sql.Expressions;
using Platform.Sql.Functions;
using Platform.Sql.Parsing;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Parsing;

public class ParserLimitTests
{
    private const int StackBytes = 1024 * 1024;

    public static TheoryData<string, string, string> Nestings => new()
    {
        { "(", "1", ")" },
        { "ABS(", "1", ")" },
        { "ARRAY[", "1", "][1]" },
        { "CASE WHEN TRUE THEN ", "1", " END" },
        { "CAST(", "1", " AS INT)" },
        { "STRUCT(a:=", "1", ")->a" },
        { "NOT ", "TRUE", "" },
        { "- ", "1", "" },
        { "", "1", " + 1" },
        { "", "'a'", " || 'b'" },
    };

    [Theory]
    [MemberData(nameof(Nestings))]
    public void Deepest_allowed_expression_compiles_and_runs_on_a_small_stack(string before, string core, string after)
    {
        var levels = before.Length > 0 && after.Length > 0 ? ParserLimits.MaxNesting : ParserLimits.MaxExpressionDepth;

        var error = OnSmallStack(() =>
        {
            var expression = StatementParser.ParseExpression(Nest(before, core, after, levels - 1));
            SqlText.Of(ExpressionTree.Rewrite(expression, _ => null));
            new ExpressionCompiler(_ => null, new FunctionSettings()).Compile(expression).Evaluate([]);
        });

        Assert.Null(error);
    }

    [Theory]
    [MemberData(nameof(Nestings))]
    public void Deeper_expression_is_rejected(string before, string core, string after) =>
        AssertRejected($"SELECT {Nest(before, core, after, 5_000)} FROM s;", "limit of");

    [Fact]
    public void Deep_types_lambdas_and_statements_are_rejected()
    {
        AssertRejected($"CREATE TYPE t AS {Nest("ARRAY<", "INT", ">", 5_000)};", "nested deeper");
        AssertRejected($"SELECT {Nest("f(x => ", "1", ")", 5_000)} FROM s;", "nested deeper");
        AssertRejected($"SELECT a{Nest("", "", "->b[1]", 5_000)} FROM s;", "levels of operators");
        AssertRejected($"{Nest("EXPLAIN ", "q", "", 5_000)};", "nested deeper");
        AssertRejected($"SELECT {new string('(', 40_000)}", "nested deeper");
        AssertRejected($"SELECT {Nest("a,", "a", "", ParserLimits.MaxTokens)} FROM s;", "words and symbols");
        AssertRejected($"SELECT '{new string('x', ParserLimits.MaxStatementLength)}' FROM s;", "longer than the limit");
        Assert.Contains("several requests", Assert.Throws<SqlException>(() => Script.Split(new string(';', ParserLimits.MaxScriptLength + 1))).Message);
    }

    [Fact]
    public void Thousands_of_conditions_are_accepted_in_their_order()
    {
        var expression = StatementParser.ParseExpression(string.Join(" OR ", Enumerable.Range(0, 3_000).Select(number => $"a = {number}")));

        Assert.Equal(Enumerable.Range(0, 3_000), ExpressionTree.Descendants(expression).OfType<Literal>().Select(literal => (int)literal.Value.AsInt64()));
    }

    [Fact]
    public void Custom_types_cannot_grow_without_bound()
    {
        var types = new Dictionary<string, SqlType> { ["T"] = SqlType.Integer };

        var error = Assert.Throws<SqlException>(() =>
        {
            for (var round = 0; round < 30; round++)
                types["T"] = ((CreateType)StatementParser.Parse("CREATE TYPE u AS STRUCT<a t, b t, c t>;", types)).Type;
        });

        Assert.Contains("limit of 10000 fields", error.Message);
    }

    [Fact]
    public void Variables_cannot_grow_a_statement_without_bound()
    {
        var variables = new Dictionary<string, string> { ["V"] = new('x', 100_000) };

        var error = Assert.Throws<SqlException>(() => StatementParser.Parse(Nest("${v}", ";", "", 50_000), new Dictionary<string, SqlType>(), variables));

        Assert.Contains("longer than the limit", error.Message);
    }

    private static string Nest(string before, string core, string after, int levels) =>
        string.Concat(Enumerable.Repeat(before, levels)) + core + string.Concat(Enumerable.Repeat(after, levels));

    private static void AssertRejected(string text, string message) =>
        Assert.Contains(message, Assert.IsType<SqlException>(OnSmallStack(() => StatementParser.Parse(text, new Dictionary<string, SqlType>()))).Message);

    private static Exception? OnSmallStack(Action action)
    {
        Exception? error = null;
        var thread = new Thread(() => error = Record.Exception(action), StackBytes);
        thread.Start();
        thread.Join();
        return error;
    }
}

using Platform.Sql.Parsing;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Parsing;

public class ExpressionParsingTests
{
    [Theory]
    [InlineData("a+b*c", "A + B * C")]
    [InlineData("(a+b)*c", "(A + B) * C")]
    [InlineData("a-(b-c)", "A - (B - C)")]
    [InlineData("((a-b))-c", "A - B - C")]
    [InlineData("a || (b + c)", "A || B + C")]
    [InlineData("a or (b and (not (c = 1)))", "A OR B AND NOT C = 1")]
    [InlineData("(a < b) != (c >= d)", "(A < B) <> (C >= D)")]
    [InlineData("a - -1", "A - -1")]
    [InlineData("- -a", "-(-A)")]
    [InlineData("-(1)", "-(1)")]
    [InlineData("a not between 1 and 2 and b", "NOT A BETWEEN 1 AND 2 AND B")]
    [InlineData("a not in (1, b)", "NOT A IN (1, B)")]
    [InlineData("a like 'x!%' escape '!'", "A LIKE 'x!%' ESCAPE '!'")]
    [InlineData("a is not null", "NOT A IS NULL")]
    [InlineData("a is not distinct from b", "A IS NOT DISTINCT FROM B")]
    [InlineData("case a when 1 then 'it''s' else null end", "CASE A WHEN 1 THEN 'it''s' ELSE NULL END")]
    [InlineData("case when true then 1. when false then .50 end", "CASE WHEN TRUE THEN 1. WHEN FALSE THEN 0.50 END")]
    [InlineData("cast(a as map<varchar(string), struct<x int>>)", "CAST(A AS MAP<STRING, STRUCT<`X` INTEGER>>)")]
    [InlineData("s.a[1]->\"b\"->array[-1]", "S.A[1]->`b`->`ARRAY`[-1]")]
    [InlineData("array[map('k':=1e3), struct(f:=2)][1]", "ARRAY[MAP('k' := 1000.0E0), STRUCT(F := 2)][1]")]
    [InlineData("count(*) + count()", "COUNT(*) + COUNT(*)")]
    [InlineData("reduce(a, (b), (s, x) => s + f(y => x))", "REDUCE(A, B, (S, X) => S + F((Y) => X))")]
    [InlineData("`FROM` + `a``b` + 1r + key + map + emit", "`FROM` + `a``b` + `1R` + KEY + MAP + EMIT")]
    public void Expression_prints_as_canonical_text_that_parses_to_the_same(string written, string canonical)
    {
        var expression = StatementParser.ParseExpression(written);

        Assert.Equal(canonical, SqlText.Of(expression));
        Assert.Equal(canonical, SqlText.Of(StatementParser.ParseExpression(canonical)));
        Assert.Equal(canonical, SqlText.Of(ExpressionTree.Rewrite(expression, _ => null)));
    }

    [Theory]
    [InlineData("2147483647", "INTEGER")]
    [InlineData("-2147483648", "INTEGER")]
    [InlineData("2147483648", "BIGINT")]
    [InlineData("-9223372036854775808", "BIGINT")]
    [InlineData("12.50", "DECIMAL(4, 2)")]
    [InlineData("0.005", "DECIMAL(4, 3)")]
    [InlineData("1E-3", "DOUBLE")]
    public void Form_of_a_number_decides_its_type(string text, string type) =>
        Assert.Equal(type, Assert.IsType<Literal>(StatementParser.ParseExpression(text)).Type.ToString());

    [Fact]
    public void Rewrite_replaces_nodes_and_keeps_positions()
    {
        var expression = StatementParser.ParseExpression("CASE a WHEN b THEN f(a) ELSE MAP(a := b) END");

        var rewritten = ExpressionTree.Rewrite(expression, node => node is ColumnReference { Name: "A" } column ? column with { Source = "S" } : null);

        Assert.Equal("CASE S.A WHEN B THEN F(S.A) ELSE MAP(S.A := B) END", SqlText.Of(rewritten));
        Assert.Equal([6, 13, 22, 34, 39], ExpressionTree.Descendants(rewritten).OfType<ColumnReference>().Select(column => column.Position.Column));
    }

    [Fact]
    public void Reserved_words_are_the_keywords_that_the_grammar_rejects_as_names()
    {
        var keywords = SqlLexer.ruleNames.Where(name => SqlLexer.DefaultVocabulary.GetLiteralName(Tokens.Of(name, Tokens.Start).First().Type) == $"'{name}'");

        var reserved = keywords.Where(word => Record.Exception(() => StatementParser.ParseExpression($"STRUCT({word} := {word}[1])")) is SqlException
            || StatementParser.ParseExpression($"{word}[1]") is not SubscriptExpression);

        Assert.Equal(ReservedWords.All.Order(), reserved.Order());
    }
}

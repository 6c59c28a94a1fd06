using Antlr4.Runtime;
using Platform.Sql.Types;

namespace Platform.Sql.Parsing;

/// <summary>Recognizes SQL of other dialects at a syntax error, and names the alternative.</summary>
internal static class UnsupportedSyntax
{
    public static SqlException? Find(IReadOnlyList<IToken> tokens, int index)
    {
        // The first word of a construct may have passed as an alias.
        for (var start = index; start >= Math.Max(0, index - 1); start--)
        {
            var next = start + 1 < tokens.Count ? tokens[start + 1] : tokens[start];
            if (Explain(tokens[start].Text.ToUpperInvariant(), next, isFirst: start == 0) is { } explanation)
                return new SqlException(explanation, tokens[start].Position());
        }
        return null;
    }

    private static string? Explain(string word, IToken next, bool isFirst) => (word, next.Text.ToUpperInvariant()) switch
    {
        ("ORDER", "BY") =>
            "ORDER BY belongs after WHERE, GROUP BY and HAVING, and before LIMIT, in a query without EMIT.",
        ("(", "SELECT") => "Subqueries are not supported. Create a stream or table from the inner query, and select from that.",
        ("WITH", _) when isFirst => "Common table expressions are not supported. Create a stream or table for each of them.",
        ("DISTINCT", not "FROM") => "DISTINCT is not supported here. Use GROUP BY or COUNT(DISTINCT column).",
        ("UNION", "ALL" or "SELECT") => "UNION is not supported. Use INSERT INTO to write several queries to one stream.",
        ("OVER", "(") => "OVER is not supported. Use WINDOW with GROUP BY.",
        ("OFFSET", _) when next.Type == SqlLexer.INTEGER => "OFFSET is not supported. Use WHERE to select a range of keys.",
        ("CROSS" or "NATURAL", "JOIN") or ("USING", "(") => "A join needs a condition of the form JOIN b ON a.x = b.y.",
        ("UPDATE", _) when isFirst => "UPDATE is not supported. Use INSERT INTO with the same primary key to replace a row of a table.",
        ("DELETE", _) when isFirst => "DELETE is not supported. Produce a record with the row's key and a null value to delete a row of a table.",
        ("ALTER", "SYSTEM") => "ALTER SYSTEM is not supported. Use SET, or change the server's configuration.",
        ("RUN", "SCRIPT") =>
            "The server reads no files. Use RUN SCRIPT 'file' in platform sql, or run platform sql -f FILE.",
        ("MATERIALIZED", "VIEW") => "Use CREATE TABLE name AS SELECT to create a materialized view.",
        _ => null,
    };
}

using Antlr4.Runtime;
using Platform.Sql.Parsing;

namespace Platform.Sql.Remote;

/// <summary>Reads the columns in the header of a result, such as <c>`A` STRING KEY, `B` DECIMAL(4, 2)</c>.</summary>
internal static class HeaderSchema
{
    public static IEnumerable<(string Name, string Type, bool IsKey)> Split(string schema)
    {
        var depth = 0;
        var column = new List<IToken>();
        foreach (var token in Tokens.Of(schema, Tokens.Start))
        {
            depth += token.Text switch { "<" or "(" => 1, ">" or ")" => -1, _ => 0 };
            if (token.Type != TokenConstants.EOF && (token.Text != "," || depth > 0))
            {
                column.Add(token);
                continue;
            }
            if (column is not [var name, var type, ..])
                yield break;
            var isKey = column[^1].Type == SqlLexer.KEY;
            var typeEnd = column[isKey ? ^2 : ^1].StopIndex + 1;
            yield return (name.Unquoted(), schema[type.StartIndex..typeEnd], isKey);
            column.Clear();
        }
    }
}

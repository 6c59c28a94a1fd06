using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Parsing;

internal static class StatementParser
{
    public static Statement Parse(string text, IReadOnlyDictionary<string, SqlType> types, IReadOnlyDictionary<string, string>? variables = null) => throw new NotImplementedException();

    public static Statement Parse(ScriptPart part, IReadOnlyDictionary<string, SqlType> types, IReadOnlyDictionary<string, string>? variables = null) => throw new NotImplementedException();

    public static Expression ParseExpression(string text) => throw new NotImplementedException();
}

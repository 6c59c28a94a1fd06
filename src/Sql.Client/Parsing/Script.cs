using Antlr4.Runtime;
using Platform.Sql.Types;

namespace Platform.Sql.Parsing;

/// <summary>One statement of a script, from its first token to its semicolon.</summary>
internal sealed record ScriptPart(string Text, TextPosition Position)
{
    /// <summary>The text after as much white space as makes a server's line and column numbers refer to the whole script.</summary>
    public string PaddedText => new string('\n', Position.Line - 1) + new string(' ', Position.Column - 1) + Text;
}

internal static class Script
{
    /// <summary>Whether no statement is left open. A semicolon in a string or a comment ends none.</summary>
    public static bool IsComplete(string text) =>
        Tokens.Of(text, Tokens.Start).LastOrDefault(static token => token.Type != TokenConstants.EOF) is null or { Type: SqlLexer.SEMICOLON };

    /// <summary>The path in <c>RUN SCRIPT 'path';</c>, which a client runs itself. Null for other text.</summary>
    public static string? FileToRun(ScriptPart part, IReadOnlyDictionary<string, string> variables)
    {
        var tokens = Tokens.Of(Variables.Replace(part, variables), part.Position).ToList();
        if (tokens is not [var verb, var noun, { Type: SqlLexer.STRING } path, { Type: SqlLexer.SEMICOLON }, _])
            return null;
        var isRunScript = $"{verb.Text} {noun.Text}".Equals("RUN SCRIPT", StringComparison.OrdinalIgnoreCase);
        return isRunScript && path.Unquoted().Length > 0 ? path.Unquoted() : null;
    }

    /// <summary>
    /// Splits a script at the semicolons outside strings, names and comments, and leaves out empty statements.
    /// Text after the last semicolon is a part too, so that parsing it reports what is missing.
    /// </summary>
    public static IReadOnlyList<ScriptPart> Split(string text)
    {
        if (text.Length > ParserLimits.MaxScriptLength)
            throw new SqlException($"The script is longer than the limit of {ParserLimits.MaxScriptLength} characters. Send it in several requests.");
        var parts = new List<ScriptPart>();
        IToken? first = null;
        foreach (var token in Tokens.Of(text, Tokens.Start))
        {
            if (token.Type is not (SqlLexer.SEMICOLON or TokenConstants.EOF))
            {
                first ??= token;
                continue;
            }
            var end = token.Type == TokenConstants.EOF ? text.Length : token.StopIndex + 1;
            if (first is not null)
                parts.Add(new ScriptPart(text[first.StartIndex..end], first.Position()));
            first = null;
        }
        return parts;
    }
}

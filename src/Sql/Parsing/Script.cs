using Platform.Sql.Types;

namespace Platform.Sql.Parsing;

/// <summary>One statement of a script, from its first token to its semicolon.</summary>
internal sealed record ScriptPart(string Text, TextPosition Position);

internal static class Script
{
    public static IReadOnlyList<ScriptPart> Split(string text) => throw new NotImplementedException();
}

using System.Text;
using System.Text.RegularExpressions;
using Platform.Sql.Types;

namespace Platform.Sql.Parsing;

/// <summary>Replaces <c>${name}</c> with the value from DEFINE. An unknown name stays, because connector configs use the same notation.</summary>
internal static partial class Variables
{
    public static string Replace(ScriptPart part, IReadOnlyDictionary<string, string> variables)
    {
        if (!part.Text.Contains("${", StringComparison.Ordinal))
            return part.Text;
        var values = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, value) in variables)
            values[name] = value is ['\'', .., '\''] ? value[1..^1] : value;
        var strings = new Queue<Antlr4.Runtime.IToken>(Tokens.Of(part.Text, part.Position).Where(token => token.Type == SqlLexer.STRING));
        var result = new StringBuilder();
        var copied = 0;
        foreach (Match match in Reference().Matches(part.Text))
        {
            while (strings.TryPeek(out var passed) && passed.StopIndex < match.Index)
                strings.Dequeue();
            var isInString = strings.TryPeek(out var next) && next.StartIndex < match.Index;
            result.Append(part.Text, copied, match.Index - copied).Append(ValueOf(match, values, isInString));
            copied = match.Index + match.Length;
            CheckLength(result.Length, part.Position);
        }
        result.Append(part.Text, copied, part.Text.Length - copied);
        CheckLength(result.Length, part.Position);
        return result.ToString();
    }

    private static string ValueOf(Match reference, Dictionary<string, string> values, bool isInString)
    {
        if (reference.Value.StartsWith("$$", StringComparison.Ordinal))
            return reference.Value[1..];
        if (!values.TryGetValue(reference.Groups[1].Value, out var value))
            return reference.Value;
        return isInString ? value.Replace("'", "''", StringComparison.Ordinal) : value;
    }

    private static void CheckLength(int length, TextPosition position)
    {
        if (length > ParserLimits.MaxStatementLength)
            throw new SqlException($"With its variables, the statement is longer than the limit of {ParserLimits.MaxStatementLength} characters.", position);
    }

    [GeneratedRegex(@"\$?\$\{([A-Za-z0-9_@]+)\}")]
    private static partial Regex Reference();
}

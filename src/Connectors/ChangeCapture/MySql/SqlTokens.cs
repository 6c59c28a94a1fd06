using System.Text.RegularExpressions;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Reads the words of a DDL statement, without its comments.</summary>
internal sealed partial class SqlTokens(string sql, string defaultDatabase)
{
    private readonly string[] _tokens =
        [.. Token().Matches(sql).Where(match => !match.Groups["comment"].Success).Select(match => match.Value)];

    private int _next;

    /// <summary>Consumes a sequence of keywords if the statement continues with all of them.</summary>
    public bool Accept(params ReadOnlySpan<string> words)
    {
        if (!_tokens.AsSpan(_next).StartsWith(words, StringComparer.OrdinalIgnoreCase))
            return false;
        _next += words.Length;
        return true;
    }

    public bool AcceptAny(params string[] words) => Array.Exists(words, word => Accept(word));

    public bool AcceptCondition() => Accept("IF", "EXISTS") || Accept("IF", "NOT", "EXISTS");

    public string Name() => _next < _tokens.Length ? LoggedStatement.Unquote(_tokens[_next++]) : "";

    /// <summary>Reads a table name, and MariaDB's lock timeout after it.</summary>
    public TableId Table()
    {
        var first = Name();
        var table = Accept(".") ? new TableId(first, Name()) : new TableId(defaultDatabase, first);
        if (!Accept("NOWAIT") && Accept("WAIT"))
            Name();
        return table;
    }

    public void SkipPast(string word)
    {
        while (_next < _tokens.Length && !Accept(word))
            _next++;
    }

    /// <summary>Moves past the next comma of the current list. Returns false at the end of that list.</summary>
    public bool NextItem()
    {
        for (var depth = 0; depth >= 0 && _next < _tokens.Length;)
        {
            var token = _tokens[_next++];
            if (token == "," && depth == 0)
                return true;
            depth += token switch { "(" => 1, ")" => -1, _ => 0 };
        }
        return false;
    }

    // The server executes the content of a comment that starts with an exclamation mark.
    [GeneratedRegex("""
        (?<comment>/\*M?!\d*|\*/|/\*.*?\*/|(--(?=\s)|\#)[^\n]*)
        |`(?>[^`]+|``)*`|"(?>[^"\\]+|""|\\.)*"|'(?>[^'\\]+|''|\\.)*'|[\w$\u0080-\uffff]+|[^\s`"]
        """, RegexOptions.Singleline | RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Token();
}

using System.Text.RegularExpressions;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>What a statement in the binlog does, as far as its first words tell.</summary>
/// <param name="Verb">The first word, in uppercase.</param>
/// <param name="Target">The table. For a statement about a database, its name is empty.</param>
internal sealed record LoggedStatement(string Verb, TableId Target)
{
    private const string Name = @"(`([^`]|``)+`|""[^""]+""|[\w$]+)";
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.Singleline | RegexOptions.NonBacktracking;

    private static readonly Regex Start = new(
        @"^(\s|/\*.*?\*/|(--|#)[^\n]*\n)*((?<verb>CREATE|ALTER|DROP|RENAME)\s+((OR\s+REPLACE|ONLINE|IGNORE|UNIQUE|FULLTEXT|SPATIAL)\s+)*"
        + $@"(TABLES?|(?<database>DATABASE|SCHEMA)|INDEX\s+{Name}\s+ON)\s+(IF\s+(NOT\s+)?EXISTS\s+)?"
        + @"|(?<verb>TRUNCATE)\s+(TABLE\s+)?"
        + @"|(?<verb>LOAD)\s.*?\sINTO\s+TABLE\s+"
        + @"|(?<verb>INSERT|REPLACE|UPDATE|DELETE)\s+((LOW_PRIORITY|HIGH_PRIORITY|DELAYED|QUICK|IGNORE|INTO|FROM)\s+)*)"
        + $@"((?<schema>{Name})\s*\.\s*)?(?<name>{Name})", Options);

    /// <summary>Whether the statement changes rows. The binlog has such statements only from sessions with another <c>binlog_format</c>.</summary>
    public bool ChangesRows => Verb is "INSERT" or "REPLACE" or "UPDATE" or "DELETE" or "LOAD";

    /// <summary>Returns null for a statement that is not about a table or a database. Those about users contain password hashes.</summary>
    public static LoggedStatement? Parse(string sql, string defaultDatabase)
    {
        if (Start.Match(sql) is not { Success: true, Groups: var parts })
            return null;
        var name = Unquote(parts["name"].Value);
        var database = parts["schema"].Success ? Unquote(parts["schema"].Value) : defaultDatabase;
        var verb = parts["verb"].Value.ToUpperInvariant();
        var target = parts["database"].Success ? new TableId(name, "") : new TableId(database, name);
        return new LoggedStatement(verb, target);
    }

    public static string Unquote(string name) =>
        name[0] is '`' or '"' ? name[1..^1].Replace("``", "`", StringComparison.Ordinal) : name;
}

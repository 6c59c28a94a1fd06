using System.Text.Json;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Follows the columns that DDL declares as BOOLEAN. The server shows them as TINYINT.</summary>
internal sealed class BooleanColumns(Func<TableId, bool> captures)
{
    // A table that is not captured can replace a captured one. This limit keeps such tables from inflating offsets.
    private const int MaxUncaptured = 256;

    private static readonly string[] OtherObjects =
        ["INDEX", "KEY", "UNIQUE", "PRIMARY", "FOREIGN", "FULLTEXT", "SPATIAL", "CONSTRAINT", "CHECK", "PARTITION"];

    // Each name is database.table.column. The latest declaration is last.
    private List<string> _names = [];

    /// <summary>The form that offsets store; null without such columns.</summary>
    public string? Json { get; private set; }

    public void Load(string? json)
    {
        Json = json;
        _names = json is null ? [] : JsonSerializer.Deserialize<List<string>>(json)!;
    }

    public MySqlColumn Apply(TableId table, MySqlColumn column) =>
        column.Type == "tinyint" && _names.Contains($"{table}.{column.Name}", StringComparer.OrdinalIgnoreCase)
            ? column with { Type = "boolean" }
            : column;

    public void Follow(SqlTokens ddl)
    {
        if (ddl.Accept("CREATE", "TABLE") || ddl.Accept("CREATE", "OR", "REPLACE", "TABLE"))
            Create(ddl);
        else if (ddl.Accept("ALTER"))
            Alter(ddl);
        else if (ddl.Accept("RENAME", "TABLE") || ddl.Accept("RENAME", "TABLES"))
            Rename(ddl);
        else if (ddl.Accept("DROP") || ddl.Accept("CREATE", "OR", "REPLACE"))
            Drop(ddl);
        foreach (var name in _names.Where(name => !IsCaptured(name)).SkipLast(MaxUncaptured).ToList())
            _names.Remove(name);
        Json = _names.Count == 0 ? null : JsonSerializer.Serialize(_names);
    }

    private static void ReadColumn(SqlTokens ddl, string name, List<string> booleans)
    {
        if (ddl.AcceptAny("BOOL", "BOOLEAN"))
            booleans.Add(name);
    }

    private static void ReadColumns(SqlTokens ddl, List<string> booleans)
    {
        do
        {
            if (!ddl.AcceptAny(OtherObjects))
                ReadColumn(ddl, ddl.Name(), booleans);
        }
        while (ddl.NextItem());
    }

    private static bool StartsColumnClause(SqlTokens ddl, string verb)
    {
        if (!ddl.Accept(verb) || ddl.AcceptAny(OtherObjects))
            return false;
        ddl.Accept("COLUMN");
        ddl.AcceptCondition();
        return true;
    }

    // All clauses of a statement refer to the old names, so two columns can swap theirs.
    private static void AlterColumn(SqlTokens ddl, HashSet<string> kept, List<string> added)
    {
        if (ddl.Accept("RENAME", "COLUMN"))
        {
            ddl.AcceptCondition();
            if (kept.Remove(ddl.Name()) && ddl.Accept("TO"))
                added.Add(ddl.Name());
        }
        else if (StartsColumnClause(ddl, "ADD"))
        {
            if (ddl.Accept("("))
                ReadColumns(ddl, added);
            else
                ReadColumn(ddl, ddl.Name(), added);
        }
        else if (StartsColumnClause(ddl, "MODIFY"))
        {
            var name = ddl.Name();
            kept.Remove(name);
            ReadColumn(ddl, name, added);
        }
        else if (StartsColumnClause(ddl, "CHANGE"))
        {
            kept.Remove(ddl.Name());
            ReadColumn(ddl, ddl.Name(), added);
        }
        else if (StartsColumnClause(ddl, "DROP"))
        {
            kept.Remove(ddl.Name());
        }
    }

    private void Create(SqlTokens ddl)
    {
        var isConditional = ddl.AcceptCondition();
        var table = ddl.Table();
        if (isConditional && ColumnsOf(table).Count > 0)
            return;
        List<string> columns = [];
        if (ddl.Accept("LIKE") || ddl.Accept("(", "LIKE"))
            columns = ColumnsOf(ddl.Table());
        else if (ddl.Accept("("))
            ReadColumns(ddl, columns);
        Set(table, columns);
    }

    private void Alter(SqlTokens ddl)
    {
        ddl.Accept("ONLINE");
        ddl.Accept("IGNORE");
        if (!ddl.Accept("TABLE"))
            return;
        ddl.AcceptCondition();
        var table = ddl.Table();
        var kept = ColumnsOf(table).ToHashSet(StringComparer.OrdinalIgnoreCase);
        List<string> added = [];
        Forget($"{table}.");
        do
        {
            AlterColumn(ddl, kept, added);
            if (!ddl.Accept("RENAME") || ddl.AcceptAny(OtherObjects))
                continue;
            ddl.AcceptAny("TO", "AS", "=");
            table = ddl.Table();
        }
        while (ddl.NextItem());
        Set(table, kept.Union(added));
    }

    private void Rename(SqlTokens ddl)
    {
        ddl.AcceptCondition();
        do
        {
            var table = ddl.Table();
            var columns = ColumnsOf(table);
            Forget($"{table}.");
            ddl.Accept("TO");
            Set(ddl.Table(), columns);
        }
        while (ddl.NextItem());
    }

    private void Drop(SqlTokens ddl)
    {
        var isDatabase = ddl.AcceptAny("DATABASE", "SCHEMA");
        if (!isDatabase && !ddl.AcceptAny("TABLE", "TABLES"))
            return;
        ddl.AcceptCondition();
        do
        {
            Forget(isDatabase ? $"{ddl.Name()}." : $"{ddl.Table()}.");
        }
        while (ddl.NextItem());
    }

    // A name with further dots is ambiguous, and is kept.
    private bool IsCaptured(string name) =>
        name.Split('.') is not [var database, var table, _] || captures(new TableId(database, table));

    private List<string> ColumnsOf(TableId table)
    {
        var prefix = $"{table}.";
        return _names.FindAll(name => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
            .ConvertAll(name => name[prefix.Length..]);
    }

    private void Set(TableId table, IEnumerable<string> columns)
    {
        Forget($"{table}.");
        _names.AddRange(columns.Select(column => $"{table}.{column}"));
    }

    private void Forget(string prefix) =>
        _names.RemoveAll(name => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));
}

using System.Text.Json;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>The tables and columns that DDL has added since the snapshot, and that the user may not read.</summary>
internal sealed class AddedNames(string json = "[]")
{
    /// <summary>Each offset stores the names.</summary>
    private const int MaxNames = 256;

    // Each name is database.table or database.table.column.
    private readonly string[] _names = JsonSerializer.Deserialize<string[]>(json)!;

    public string Json => json;

    public bool Contains(TableId table, string column) => _names.Contains(table.ToString())
        || _names.Contains($"{table}.{column}", StringComparer.OrdinalIgnoreCase);

    /// <summary>Adds the names of a statement about a table. Returns null if there are too many to follow.</summary>
    public AddedNames? After(TableId table, SqlTokens ddl, bool isMariaDb)
    {
        List<string> added = [];
        if (ddl.Accept("CREATE", "TABLE") || ddl.Accept("CREATE", "OR", "REPLACE", "TABLE"))
        {
            // MySQL also logs a conditional statement if the table exists.
            if (isMariaDb || !ddl.AcceptCondition())
                added.Add(table.ToString());
        }
        else if (ddl.Accept("ALTER"))
        {
            ddl.SkipPast("TABLE");
            ddl.AcceptCondition();
            ddl.Table();
            added.AddRange(NewColumns(ddl).Select(column => $"{table}.{column}"));
        }
        var names = _names.Union(added).ToList();
        return names.Count > MaxNames ? null : new AddedNames(JsonSerializer.Serialize(names));
    }

    // A column privilege does not follow a renamed column, so its new name counts too.
    private static IEnumerable<string> NewColumns(SqlTokens ddl)
    {
        do
        {
            var isRenamed = ddl.Accept("CHANGE") || ddl.Accept("RENAME", "COLUMN");
            if (!isRenamed && !ddl.Accept("ADD"))
                continue;
            ddl.Accept("COLUMN");
            ddl.AcceptCondition();
            if (isRenamed)
            {
                ddl.Name();
                ddl.Accept("TO");
            }
            var isList = ddl.Accept("(");
            yield return ddl.Name();
            while (isList && ddl.NextItem())
                yield return ddl.Name();
        }
        while (ddl.NextItem());
    }
}

namespace Platform.Connectors.Databases;

/// <summary>The name of a table.</summary>
/// <param name="Schema">The schema in PostgreSQL, or the database in MySQL. Empty for the connection's default.</param>
/// <param name="Name">The name within the schema.</param>
internal sealed record TableId(string Schema, string Name)
{
    public static string Unquote(string name) => string.Concat(name.Where(character => character is not ('"' or '`')));

    public string Quoted(char mark = '"') =>
        Schema.Length == 0 ? SqlCommands.Quote(Name, mark) : $"{SqlCommands.Quote(Schema, mark)}.{SqlCommands.Quote(Name, mark)}";

    public override string ToString() => Schema.Length == 0 ? Name : $"{Schema}.{Name}";
}

namespace Platform.Sql.Types;

internal static class Identifiers
{
    /// <summary>Quotes a name, so that it keeps its case and may contain any character.</summary>
    public static string Quote(string name) => $"`{name.Replace("`", "``", StringComparison.Ordinal)}`";
}

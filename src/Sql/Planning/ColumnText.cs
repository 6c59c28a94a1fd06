using Platform.Sql.Types;

namespace Platform.Sql.Planning;

/// <summary>Prints columns as the header of a query's result does: <c>`ID` INTEGER KEY, `NAME` STRING</c>.</summary>
internal static class ColumnText
{
    public static string Of(IEnumerable<Column> columns) => string.Join(", ", columns.Select(Of));

    public static string Of(Column column) => $"{Identifiers.Quote(column.Name)} {column.Type}" + column.Role switch
    {
        ColumnRole.Key => " KEY",
        ColumnRole.Headers => column.HeaderKey is null ? " HEADERS" : $" HEADER('{column.HeaderKey}')",
        _ => "",
    };
}

namespace Platform.Sql.Planning.Rows;

internal static class PseudoColumns
{
    public const string RowTime = "ROWTIME";
    public const string RowPartition = "ROWPARTITION";
    public const string RowOffset = "ROWOFFSET";
    public const string WindowStart = "WINDOWSTART";
    public const string WindowEnd = "WINDOWEND";

    public static bool IsWindowBound(string name) => name is WindowStart or WindowEnd;

    public static bool IsReserved(string name) => name is RowTime or RowPartition or RowOffset || IsWindowBound(name);
}

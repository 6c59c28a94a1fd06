using System.Data.Common;
using Npgsql;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>A table of the database. <c>Ancestors</c> has the partitioned tables that it is a partition of.</summary>
internal sealed record ListedTable(uint Oid, TableId Id, bool IsPartitioned, uint[] Ancestors, string ReplicaIdentity)
{
    /// <summary>The table in a FROM clause. The log has the rows of inheriting tables under their own names.</summary>
    public string From => IsPartitioned ? Id.Quoted() : $"ONLY {Id.Quoted()}";
}

/// <summary>Lists tables in the order of their names.</summary>
internal static class TableList
{
    private const string Query = """
        SELECT c.oid, n.nspname, c.relname, c.relkind = 'p',
          ARRAY(SELECT relid::oid FROM pg_partition_ancestors(c.oid) WHERE relid <> c.oid), c.relreplident::text
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relkind IN ('r', 'p') AND c.relpersistence = 'p'
          AND n.nspname NOT IN ('pg_catalog', 'information_schema')
          AND (n.nspname, c.relname) <> ('public', 'spatial_ref_sys')
        """;

    public static async Task<List<ListedTable>> ReadAsync(NpgsqlConnection connection, CancellationToken cancellation)
    {
        var tables = await connection.QueryAsync(Query, Parse, cancellation);
        return [.. tables.OrderBy(table => table.Id.ToString(), StringComparer.Ordinal)];
    }

    public static async Task<ListedTable?> FindAsync(
        NpgsqlConnection connection, TableId id, CancellationToken cancellation)
    {
        const string ByName = $"{Query} AND n.nspname = $1::name AND c.relname = $2::name";
        return (await connection.QueryAsync(ByName, Parse, cancellation, id.Schema, id.Name)).SingleOrDefault();
    }

    /// <summary>Returns the captured tables that snapshots read. If both a partitioned table and its partitions are
    /// captured, the rows get the name that the log gives them.</summary>
    public static List<ListedTable> SelectReadable(List<ListedTable> all, CaptureSettings settings, bool isViaRoot)
    {
        var captured = all.Where(table => settings.Captures(table.Id)).Select(table => table.Oid).ToHashSet();
        bool ReplacesPartitions(ListedTable parent)
        {
            var partitions = all.FindAll(table => !table.IsPartitioned && table.Ancestors.Contains(parent.Oid));
            var missing = partitions.Count(table => !captured.Contains(table.Oid));
            // The rows of a partition that is excluded by name must not appear under another name.
            return missing > 0 && (missing == partitions.Count || settings.Config.IsSet(CaptureKeys.IncludeTables));
        }

        return all.FindAll(table =>
        {
            if (!captured.Contains(table.Oid))
                return false;
            var isTopmost = !table.Ancestors.Any(captured.Contains);
            return isViaRoot ? isTopmost : !table.IsPartitioned || (isTopmost && ReplacesPartitions(table));
        });
    }

    private static ListedTable Parse(DbDataReader row) => new(
        row.GetFieldValue<uint>(0), new TableId(row.GetString(1), row.GetString(2)), row.GetBoolean(3),
        row.GetFieldValue<uint[]>(4), row.GetString(5));
}

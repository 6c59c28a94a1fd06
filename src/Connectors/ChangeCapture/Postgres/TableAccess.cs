using Npgsql;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Makes sure that the queries of a snapshot's transaction see all rows of a table.</summary>
internal static class TableAccess
{
    private const string PoliciesQuery = """
        SELECT polpermissive, pg_get_expr(polqual, polrelid) FROM pg_policy
        WHERE polrelid = $1::bigint::oid AND polcmd IN ('r', '*') AND polqual IS NOT NULL
          AND EXISTS (SELECT FROM unnest(polroles) r WHERE CASE WHEN r = 0 THEN true ELSE pg_has_role(r, 'USAGE') END)
        """;

    // The rows of pg_class are those of the transaction's snapshot, but the functions see the latest DDL.
    private const string StateQuery = """
        SELECT row_security_active($1::bigint::oid), $2::regclass::oid <> $1::bigint::oid OR EXISTS (
          SELECT FROM pg_class WHERE relfilenode <> pg_relation_filenode(oid)
            AND oid = ANY(ARRAY(SELECT relid::oid FROM pg_partition_tree($1::bigint::oid)) || $1::bigint::oid))
        """;

    /// <summary>Locks a table against DDL. Returns false if it was rewritten or replaced after the start of the
    /// transaction, to which it would then appear empty.</summary>
    /// <exception cref="DataException">Row-level security may hide rows that the log has.</exception>
    public static async Task<bool> LockAsync(
        NpgsqlConnection connection, ListedTable table, CancellationToken cancellation)
    {
        // Unlike LOCK TABLE, a query needs the privilege for only one column.
        await connection.ExecuteAsync($"SELECT FROM {table.From} LIMIT 0", cancellation);
        var (hasRowSecurity, isReplaced) = (await connection.QueryAsync(StateQuery,
            row => (row.GetBoolean(0), row.GetBoolean(1)), cancellation, (long)table.Oid, table.Id.Quoted()))[0];
        if (hasRowSecurity && !await AllowsAllRowsAsync(connection, table, cancellation))
        {
            throw new DataException($"Row-level security may hide rows of {table.Id} from the snapshot. Give the user "
                + $"{connection.UserName} the attribute BYPASSRLS, or a policy with USING (true).");
        }
        return !isReplaced;
    }

    private static async Task<bool> AllowsAllRowsAsync(
        NpgsqlConnection connection, ListedTable table, CancellationToken cancellation)
    {
        var policies = await connection.QueryAsync(
            PoliciesQuery, row => (row.GetBoolean(0), row.GetString(1)), cancellation, (long)table.Oid);
        var isAllowed = false;
        foreach (var (isPermissive, condition) in policies)
        {
            var isTrue = await IsAlwaysTrueAsync(connection, condition, cancellation);
            if (!isPermissive && !isTrue)
                return false;
            isAllowed |= isPermissive && isTrue;
        }
        return isAllowed;
    }

    // Without a FROM clause, the server rejects a condition that depends on the row.
    private static async Task<bool> IsAlwaysTrueAsync(
        NpgsqlConnection connection, string condition, CancellationToken cancellation)
    {
        await connection.ExecuteAsync("SAVEPOINT policy", cancellation);
        try
        {
            return (await connection.QueryAsync($"SELECT WHERE {condition}", _ => true, cancellation)).Count > 0;
        }
        catch (PostgresException error) when (!DatabaseErrors.IsTransient(error))
        {
            await connection.ExecuteAsync("ROLLBACK TO policy", cancellation);
            return false;
        }
    }
}

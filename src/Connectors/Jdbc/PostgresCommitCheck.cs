using System.Data.Common;
using Npgsql;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>Asks PostgreSQL for the status of a transaction id.</summary>
/// <remarks>After a crash or a failover, another transaction can get the same id. So an id counts only until the server
/// restarts. A clean shutdown needs no check, because it confirms a running commit.</remarks>
internal sealed class PostgresCommitCheck : CommitCheck
{
    // The crash of one backend leaves the start time unchanged, but its recovery resets the statistics.
    private const string ServerRunQuery = """
        SELECT concat(extract(epoch FROM pg_postmaster_start_time()), '+', extract(epoch FROM stats_reset))
        FROM pg_stat_bgwriter WHERE txid_status(NULL) IS NULL AND txid_current_if_assigned() IS NULL
        """;

    // If the COMMIT never arrived, the session can stay open until a TCP timeout.
    private const string EndSessionQuery = """
        SELECT pg_terminate_backend(pid) FROM pg_stat_activity
        WHERE backend_xid::text = ($1 % 4294967296)::text AND state = 'idle in transaction'
        """;

    /// <summary>Changes at each restart. Null for a compatible database that lacks PostgreSQL's functions.</summary>
    private string? _serverRun;

    public override async Task PrepareAsync(DbConnection connection, CancellationToken cancellation)
    {
        try
        {
            var runs = await connection.QueryAsync(ServerRunQuery, row => row.GetString(0), cancellation);
            _serverRun = runs.SingleOrDefault();
        }
        catch (PostgresException error) when (!DatabaseErrors.IsTransient(error))
        {
            _serverRun = null;
        }
    }

    public override async Task<string?> IdentifyAsync(DbConnection connection, CancellationToken cancellation)
    {
        if (_serverRun is null)
            return null;
        var ids = await connection.QueryAsync("SELECT txid_current()", row => row.GetInt64(0), cancellation);
        return $"{ids[0]}@{_serverRun}";
    }

    public override async Task<bool?> WasCommittedAsync(
        DbConnection connection, string transaction, List<RowRun>? runs, CancellationToken cancellation)
    {
        // After a crash, delivery is at least once.
        if (transaction.Split('@') is not [var number, var serverRun] || serverRun != _serverRun)
            return false;
        var id = long.Parse(number, CultureInfo.InvariantCulture);
        var status = await connection.QueryAsync("SELECT txid_status($1)", row => row.TextOrNull(0), cancellation, id);
        if (status[0] != "in progress")
            return status[0] is null ? null : status[0] == "committed";
        await connection.ExecuteAsync(EndSessionQuery, cancellation, id);
        throw new RetriableException($"The sink's previous transaction {id} is still in progress in PostgreSQL.");
    }
}

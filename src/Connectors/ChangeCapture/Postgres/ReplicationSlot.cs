using Npgsql;
using NpgsqlTypes;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>The state of the connector's replication slot.</summary>
/// <param name="Confirmed">The server no longer sends transactions that committed before this position.</param>
/// <param name="IsInvalidated">Whether the server has removed WAL that the slot needs.</param>
/// <param name="IsFailover">Whether standbys synchronize the slot.</param>
internal sealed record ReplicationSlot(long Confirmed, bool IsInvalidated, bool IsFailover)
{
    // Older servers lack some of these columns, and the JSON form then has null.
    private const string Query = """
        SELECT plugin, database, (confirmed_flush_lsn - '0/0')::bigint,
          wal_status = 'lost' OR j->>'conflicting' = 'true' OR j->>'invalidation_reason' IS NOT NULL,
          active_pid, j @> '{"failover": true}'
        FROM pg_replication_slots s, to_jsonb(s) j WHERE slot_name = $1
        """;

    /// <summary>Returns null if the slot does not exist.</summary>
    public static async Task<ReplicationSlot?> FindAsync(NpgsqlConnection connection, Config config, CancellationToken cancellation)
    {
        var name = config.Get(PostgresKeys.Slot);
        var rows = await connection.QueryAsync(Query, row => (Plugin: row.TextOrNull(0), Database: row.TextOrNull(1), Process: row.TextOrNull(4),
            Slot: new ReplicationSlot(row.IsDBNull(2) ? 0 : row.GetInt64(2), !row.IsDBNull(3) && row.GetBoolean(3),
                row.GetBoolean(5))), cancellation, name);
        if (rows is not [var found])
            return null;
        if (found.Plugin != "pgoutput" || found.Database != connection.Database)
        {
            throw new ConnectException($"The replication slot {name} belongs to the plugin {found.Plugin} and the database {found.Database}, but the "
                + $"connector needs pgoutput and {connection.Database}. Set {PostgresKeys.Slot.Name} to another name.");
        }
        if (found.Process is not null)
            throw new RetriableException(
                $"The replication slot {name} is in use by process {found.Process}. Each connector needs its own {PostgresKeys.Slot.Name}.");
        return found.Slot;
    }

    /// <summary>Explains why streaming cannot continue at an offset without a gap, or returns null if it can.</summary>
    public static string? FindGap(ReplicationSlot? slot, PostgresOffset offset, long serverLsn) => slot switch
    {
        null => "does not exist",
        { IsInvalidated: true } => "was invalidated by the server (see max_slot_wal_keep_size)",
        _ when slot.Confirmed > offset.Confirmable =>
            $"is already at {Print(slot.Confirmed)}, so it was recreated, another client has read it, "
            + "or the connector's offsets were restored from a backup or by a failover",
        _ when offset.Reached > serverLsn =>
            $"is on a server whose log ends at {Print(serverLsn)}, so the database was restored or replaced",
        _ => null,
    };

    public static string Print(long lsn) => new NpgsqlLogSequenceNumber((ulong)lsn).ToString();
}

using Npgsql;
using Npgsql.Replication;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Where a task starts.</summary>
/// <param name="Lsn">The position at which streaming starts.</param>
/// <param name="Offset">The stored offset, unless the task starts anew.</param>
/// <param name="IsViaRoot">Whether the publication reports changes of partitions under their partitioned table.</param>
internal sealed record StartPoint(long Lsn, PostgresOffset? Offset, bool IsViaRoot)
{
    /// <summary>Whether the connection is in the transaction of a snapshot that must be read first.</summary>
    public bool NeedsSnapshot { get; init; }

    public SnapshotMark? Mark { get; init; }

    public List<SnapshotResumption> Resumptions { get; init; } = [];
}

/// <summary>Prepares the publication and the slot, and checks that the slot still has all changes after the stored offset.</summary>
internal sealed class PostgresStartup(NpgsqlConnection connection, string connectionString, CaptureSettings settings, bool isExactlyOnce)
{
    private readonly string _slot = settings.Config.Get(PostgresKeys.Slot);

    public static async Task<long> ReadServerLsnAsync(NpgsqlConnection connection, CancellationToken cancellation) => (await connection.QueryAsync(
        "SELECT (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_insert_lsn() END - '0/0')::bigint",
        row => row.GetInt64(0), cancellation))[0];

    public async Task<StartPoint> PrepareAsync(PostgresOffset? stored, CancellationToken cancellation)
    {
        if (settings.Config.Get(PostgresKeys.Plugin) is var plugin and not "pgoutput")
            settings.Plugin.Logger.LogWarning("The connector uses pgoutput instead of {Plugin}", plugin);
        var slot = await ReplicationSlot.FindAsync(connection, settings.Config, cancellation);
        if (stored is not null && ReplicationSlot.FindGap(slot, stored, await ReadServerLsnAsync(connection, cancellation)) is { } gap)
        {
            if (!settings.Config.Get(PostgresKeys.DropSlot))
                settings.OnGap($"The replication slot {_slot} {gap}", ReplicationSlot.Print(stored.Start));
            stored = null;
        }
        // The publication must be older than the slot, because the server looks it up as of each change.
        var isViaRoot = await Publication.PrepareAsync(connection, settings, cancellation);
        if (slot is { IsInvalidated: true })
        {
            await connection.ExecuteAsync("SELECT pg_drop_replication_slot($1)", cancellation, _slot);
            slot = null;
        }

        var needsSnapshot = settings.Snapshot != SnapshotMode.NoData && (stored is null || stored.IsInSnapshot);
        var resumptions = stored?.ReadResumptions() ?? [];
        if (slot is not null && !needsSnapshot)
            return new StartPoint(stored?.Start ?? slot.Confirmed, stored, isViaRoot) { Resumptions = resumptions };

        var created = await CreateSlotAsync(isTemporary: slot is not null, needsSnapshot, cancellation);
        if (slot is not null && stored?.Mark is { } mark)
        {
            if (isExactlyOnce)
                resumptions.Add(new SnapshotResumption(mark, created));
            return new StartPoint(stored.Start, stored, isViaRoot) { NeedsSnapshot = true, Mark = mark, Resumptions = resumptions };
        }
        // An interrupted snapshot of Debezium starts again, and the stream replays what has happened to its rows since.
        var isRepeated = slot is not null && stored is not null;
        return new StartPoint(isRepeated ? slot!.Confirmed : created, Offset: null, isViaRoot) { NeedsSnapshot = needsSnapshot };
    }

    /// <summary>Creates a slot and returns its position. A temporary slot serves only to start a snapshot at an exactly known position.</summary>
    private async Task<long> CreateSlotAsync(bool isTemporary, bool needsSnapshot, CancellationToken cancellation)
    {
        await using var replication = new LogicalReplicationConnection(connectionString);
        await replication.Open(cancellation);
        var mode = needsSnapshot ? LogicalSlotSnapshotInitMode.Export : LogicalSlotSnapshotInitMode.NoExport;
        var name = isTemporary ? $"snapshot_{Guid.NewGuid():N}" : _slot;
        var slot = await replication.CreatePgOutputReplicationSlot(name, isTemporary, mode, cancellationToken: cancellation);
        if (needsSnapshot)
            await PostgresSnapshot.BeginAsync(connection, slot.SnapshotName, cancellation);
        return (long)(ulong)slot.ConsistentPoint;
    }
}

using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Captures the changes of a PostgreSQL database through logical replication.</summary>
[Plugin("io.debezium.connector.postgresql.PostgresConnector", TaskClass = "io.debezium.connector.postgresql.PostgresConnectorTask")]
public sealed class PostgresConnector : ChangeCaptureConnector
{
    private const int OldestVersion = 13;

    private protected override IReadOnlyList<ConfigKey> OwnKeys => ConfigKey.DeclaredIn(typeof(PostgresKeys));

    public override SourceTask CreateTask(SourceTaskContext context) => new PostgresTask(context);

    public override async ValueTask<bool> AlterOffsetsAsync(
        PluginContext context, IReadOnlyDictionary<OffsetMap, OffsetMap?> offsets, CancellationToken cancellation)
    {
        foreach (var offset in offsets.Values.OfType<OffsetMap>())
            _ = new PostgresOffset(offset).Start;
        var settings = PostgresTask.ReadSettings(context);
        if (settings.Snapshot == SnapshotMode.NoData || !offsets.TryGetValue(settings.Partition, out var own) || own is not null)
            return true;
        try
        {
            // The next snapshot contains the changes that wait in the slot.
            await using var connection = await PostgresTask.ConnectAsync(context, cancellation);
            if (await ReplicationSlot.FindAsync(connection, context.Config, cancellation) is { IsInvalidated: false })
                await connection.ExecuteAsync("SELECT pg_replication_slot_advance($1, pg_current_wal_lsn())", cancellation, context.Config.Get(PostgresKeys.Slot));
            return true;
        }
        catch (Exception error) when (DatabaseErrors.IsFromDatabase(error) || error is RetriableException)
        {
            context.Logger.LogWarning("The replication slot was not advanced, so its changes will follow the next snapshot: {Reason}", error.Message);
            return false;
        }
    }

    private protected override async Task CheckAsync(PluginContext context, CancellationToken cancellation)
    {
        var settings = PostgresTask.ReadSettings(context);
        _ = new NameFilter(context.Config, PostgresKeys.IncludeMessages, PostgresKeys.ExcludeMessages);
        await using var connection = await PostgresTask.ConnectAsync(context, cancellation);
        if (connection.PostgreSqlVersion.Major < OldestVersion)
            throw new ConfigException(CaptureKeys.Hostname.Name, $"Change capture needs PostgreSQL {OldestVersion} or later, not {connection.ServerVersion}.");
        var level = (await connection.QueryAsync("SHOW wal_level", row => row.GetString(0), cancellation))[0];
        if (level != "logical" && settings.Snapshot != SnapshotMode.InitialOnly)
        {
            throw new ConfigException(CaptureKeys.Hostname.Name,
                $"The server has wal_level={level}, but change capture needs logical. Run ALTER SYSTEM SET wal_level = logical, and restart PostgreSQL.");
        }
    }

    private protected override ConfigKey KeyOf(Exception error) => DatabaseErrors.IsUnknownDatabase(error) ? PostgresKeys.Database : base.KeyOf(error);
}

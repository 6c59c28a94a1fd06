using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Captures the changes of a PostgreSQL database through logical replication.</summary>
[Plugin("io.debezium.connector.postgresql.PostgresConnector", TaskClass = "io.debezium.connector.postgresql.PostgresConnectorTask")]
public sealed class PostgresConnector : ChangeCaptureConnector
{
    private const int OldestVersion = 13;

    private protected override IReadOnlyList<ConfigKey> OwnKeys => ConfigKey.DeclaredIn(typeof(PostgresKeys));

    public override SourceTask CreateTask(SourceTaskContext context) => new PostgresTask(context);

    private protected override void CheckOffset(OffsetMap offset) => _ = new PostgresOffset(offset).Start;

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

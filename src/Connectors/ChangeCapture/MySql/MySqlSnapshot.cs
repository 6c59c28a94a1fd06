using MySqlConnector;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Reads the existing rows in one transaction.</summary>
internal sealed class MySqlSnapshot(MySqlConnection connection, MySqlCatalog catalog, CaptureSettings settings, EventWriter events)
{
    private const int LockTimeoutSeconds = 10;

    /// <summary>Starts the transaction. Returns its position in the binlog, or an earlier one if the server cannot tell.</summary>
    public async Task<BinlogCoordinates> BeginAsync(CancellationToken cancellation)
    {
        const string Begin = "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; START TRANSACTION WITH CONSISTENT SNAPSHOT";
        if (catalog.IsMariaDb)
        {
            await connection.ExecuteAsync(Begin, cancellation);
            var status = await connection.QueryAsync("SHOW STATUS LIKE 'binlog_snapshot_%'", row => (row.GetString(0), row.GetString(1)), cancellation);
            var values = status.ToDictionary(StringComparer.OrdinalIgnoreCase);
            return new(values["binlog_snapshot_file"], long.Parse(values["binlog_snapshot_position"], CultureInfo.InvariantCulture));
        }
        if (settings.Config.Get(MySqlKeys.Locking) != "none")
            await connection.ExecuteAsync($"SET lock_wait_timeout = {LockTimeoutSeconds}; FLUSH TABLES WITH READ LOCK", cancellation);
        var end = (await catalog.ListLogsAsync(cancellation))[^1];
        await connection.ExecuteAsync($"{Begin}; UNLOCK TABLES", cancellation);
        return end;
    }

    /// <summary>Delivers the rows after <paramref name="mark"/>. Streaming will start at <paramref name="position"/>.</summary>
    public async Task ReadAsync(BinlogPosition position, SnapshotMark? mark, CancellationToken cancellation)
    {
        var micros = SourceInfo.Micros(settings.Plugin.Time.GetUtcNow());
        var start = position.Transaction;
        StructValue Source(TableId table, string marker) => settings.Source.Create(settings.Prefix, micros, marker, table.Schema, sequence: null,
            table.Name.Length == 0 ? null : table.Name, 0, Value.Null, start.File, start.Position, 0, Value.Null, Value.Null);

        var writer = new SnapshotWriter(events, position.Offset, mark, Source);
        writer.Begin();
        var captured = await catalog.ListAsync(cancellation);
        var tables = captured.FindAll(table => settings.Snapshot != SnapshotMode.NoData && settings.Snapshots(table));
        tables = writer.Plan(tables, table => table);
        // The metadata locks last until the commit, and keep the tables from being altered.
        foreach (var table in tables)
            await connection.ExecuteAsync($"SELECT 1 FROM {table.Quoted('`')} LIMIT 0", cancellation);
        // The task counts as started only now, so that DDL which follows the start cannot change the columns of the snapshot.
        events.Queue.MarkReady();
        var schemaChanges = new SchemaChanges(settings, events);
        if (schemaChanges.IsEnabled && mark is not { Table.Length: > 0 })
        {
            foreach (var (target, ddl) in await DescribeSchemaAsync(captured, cancellation))
                schemaChanges.Write(target.Schema, ddl, Source(target, "true"), offset: null);
        }
        foreach (var table in tables)
            await ReadTableAsync(await catalog.DescribeAsync(table, cancellation), writer, cancellation);
        await connection.ExecuteAsync("COMMIT", cancellation);
        writer.Complete();
        settings.Plugin.Logger.LogInformation("The snapshot is complete");
    }

    /// <summary>Lists the statements that recreate the captured tables, as Debezium does.</summary>
    private async Task<List<(TableId Target, string Ddl)>> DescribeSchemaAsync(List<TableId> tables, CancellationToken cancellation)
    {
        async Task<string> TextAsync(string sql, params object[] parameters) =>
            (await connection.QueryAsync(sql, row => row.GetString(row.FieldCount - 1), cancellation, parameters))[0];

        List<(TableId, string)> statements =
        [
            (new TableId("", ""),
                await TextAsync("SELECT CONCAT('SET character_set_server=', @@character_set_server, ', collation_server=', @@collation_server)")),
            .. tables.Select(table => (table, $"DROP TABLE IF EXISTS {table.Quoted('`')}")),
        ];
        foreach (var group in tables.GroupBy(table => table.Schema))
        {
            var (database, name) = (new TableId(group.Key, ""), SqlCommands.Quote(group.Key, '`'));
            var options = await TextAsync("SELECT CONCAT('CHARSET ', default_character_set_name, ' COLLATE ', default_collation_name) "
                + "FROM information_schema.schemata WHERE schema_name = ?", group.Key);
            statements.AddRange((database, $"DROP DATABASE IF EXISTS {name}"), (database, $"CREATE DATABASE {name} {options}"), (database, $"USE {name}"));
            foreach (var table in group)
                statements.Add((table, await TextAsync($"SHOW CREATE TABLE {table.Quoted('`')}")));
        }
        return statements;
    }

    private async Task ReadTableAsync(MySqlTable table, SnapshotWriter writer, CancellationToken cancellation)
    {
        var key = string.Join(", ", table.KeyColumns.Select(column => SqlCommands.Quote(column.Name, '`')));
        var query = $"SELECT {string.Join(", ", table.Columns.Select(column => SqlCommands.Quote(column, '`')))} FROM {table.Captured.Id.Quoted('`')}"
            + (writer.ResumeKey(table) is { } after ? $" WHERE ({key}) > {table.KeyLiteral(after)}" : "") + (key.Length > 0 ? $" ORDER BY {key}" : "");
        await using var command = new MySqlCommand(query, connection);
        // Only a prepared statement returns all digits of a FLOAT.
        await command.PrepareAsync(cancellation);
        await using var result = await command.ExecuteReaderAsync(cancellation);
        try
        {
            while (await result.ReadAsync(cancellation))
            {
                var row = new Value[result.FieldCount];
                for (var index = 0; index < row.Length; index++)
                    row[index] = MySqlValues.Read(result, index);
                await writer.AddAsync(table, table.Captured.FillRequired(row), cancellation);
            }
        }
        catch (OperationCanceledException)
        {
            // Disposing the result would otherwise read all remaining rows.
            command.Cancel();
            throw;
        }
    }
}

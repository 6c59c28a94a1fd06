using Npgsql;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Reads the existing rows in one transaction.</summary>
internal sealed class PostgresSnapshot(NpgsqlConnection connection, CaptureSettings settings, EventWriter events, SnapshotOverlap overlap)
{
    private readonly PostgresCatalog _catalog = new(connection, settings);
    private readonly int _fetchSize = settings.Config.Get(PostgresKeys.FetchSize);

    /// <summary>Starts the transaction, at the position of a slot's exported snapshot if there is one.</summary>
    public static async Task BeginAsync(NpgsqlConnection connection, string? exportedName, CancellationToken cancellation)
    {
        // With row security, a snapshot would silently lack rows that the log has.
        await connection.ExecuteAsync("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET LOCAL row_security = off", cancellation);
        if (exportedName is not null)
            await connection.ExecuteAsync($"SET TRANSACTION SNAPSHOT {SqlCommands.Quote(exportedName, '\'')}", cancellation);
    }

    /// <summary>Delivers the rows after <paramref name="mark"/>. Streaming will start at <paramref name="startLsn"/>.</summary>
    public async Task ReadAsync(long startLsn, SnapshotMark? mark, bool isViaRoot, CancellationToken cancellation)
    {
        var transactionId = (await connection.QueryAsync("SELECT txid_snapshot_xmax(txid_current_snapshot())", row => row.GetInt64(0), cancellation))[0];
        var micros = SourceInfo.Micros(settings.Plugin.Time.GetUtcNow());
        var database = settings.Config.Get(PostgresKeys.Database);
        var position = overlap.Offset((PostgresOffset.Lsn, startLsn), (PostgresOffset.TransactionId, transactionId), (PostgresOffset.Micros, micros));
        var writer = new SnapshotWriter(events, position, mark, (table, marker) => settings.Source.Create(settings.Prefix, micros, marker, database,
            $"[null,\"{startLsn}\"]", table.Schema, table.Name, transactionId, startLsn, Value.Null, Value.Null, Value.Null));
        writer.Begin();

        var tables = (await _catalog.ListAsync(cancellation)).FindAll(table =>
            settings.Snapshots(table.Id) && (isViaRoot ? !table.IsPartition : !table.IsPartitioned));
        tables = writer.Plan(tables, table => table.Id);
        // A table that is rewritten after the transaction has started would appear empty.
        foreach (var table in tables)
            await connection.ExecuteAsync($"LOCK TABLE {From(table)} IN ACCESS SHARE MODE", cancellation);
        foreach (var table in tables)
            await ReadTableAsync(table, writer, cancellation);
        await connection.ExecuteAsync("COMMIT", cancellation);
        writer.Complete();
        settings.Plugin.Logger.LogInformation("The snapshot is complete");
    }

    private static string From(PostgresCatalog.ListedTable table) => table.IsPartitioned ? table.Id.Quoted() : $"ONLY {table.Id.Quoted()}";

    private async Task ReadTableAsync(PostgresCatalog.ListedTable listed, SnapshotWriter writer, CancellationToken cancellation)
    {
        var table = await _catalog.DescribeAsync(listed, cancellation);
        var key = string.Join(", ", table.Key.Select(column => SqlCommands.Quote(table.Columns[column])));
        var after = writer.ResumeKey(table);
        var query = $"SELECT {string.Join(", ", table.Columns.Select(column => SqlCommands.Quote(column)))} FROM {From(listed)}"
            + (after is null ? "" : $" WHERE ({key}) > {table.KeyParameters(first: 1)}") + (key.Length > 0 ? $" ORDER BY {key}" : "");
        await connection.ExecuteAsync($"DECLARE rows NO SCROLL CURSOR FOR {query}", cancellation, [.. after ?? []]);

        await using var fetch = new NpgsqlCommand($"FETCH {_fetchSize} FROM rows", connection) { AllResultTypesAreUnknown = true };
        for (var fetched = _fetchSize; fetched == _fetchSize;)
        {
            await using var reader = await fetch.ExecuteReaderAsync(cancellation);
            for (fetched = 0; await reader.ReadAsync(cancellation); fetched++)
            {
                var row = new Value[table.Columns.Count];
                for (var index = 0; index < row.Length; index++)
                    row[index] = reader.IsDBNull(index) ? Value.Null : reader.GetString(index);
                await writer.AddAsync(table, row, cancellation);
            }
        }
        await connection.ExecuteAsync("CLOSE rows", cancellation);
    }
}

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
        await connection.ExecuteAsync("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY", cancellation);
        if (exportedName is not null)
            await connection.ExecuteAsync($"SET TRANSACTION SNAPSHOT {SqlCommands.Quote(exportedName, '\'')}", cancellation);
    }

    /// <summary>Delivers the rows after <paramref name="mark"/>. Streaming will start at <paramref name="startLsn"/>.</summary>
    public async Task ReadAsync(
        long startLsn, OffsetMap history, SnapshotMark? mark, bool isViaRoot, CancellationToken cancellation)
    {
        var transactionId = (await connection.QueryAsync("SELECT txid_snapshot_xmax(txid_current_snapshot())", row => row.GetInt64(0), cancellation))[0];
        var micros = SourceInfo.Micros(settings.Plugin.Time.GetUtcNow());
        var database = settings.Config.Get(PostgresKeys.Database);
        var position = overlap.Offset(history, (PostgresOffset.Lsn, startLsn),
            (PostgresOffset.TransactionId, transactionId), (PostgresOffset.Micros, micros));
        var writer = new SnapshotWriter(events, position, mark, (table, marker) => settings.Source.Create(settings.Prefix, micros, marker, database,
            $"[null,\"{startLsn}\"]", table.Schema, table.Name, transactionId, startLsn, Value.Null, Value.Null, Value.Null));
        writer.Begin();

        var readable = TableList.SelectReadable(await TableList.ReadAsync(connection, cancellation), settings, isViaRoot);
        var tables = writer.Plan(readable.Where(table => settings.Snapshots(table.Id)), table => table.Id);
        await LockAsync(tables, cancellation);
        foreach (var table in tables)
            await ReadTableAsync(table, writer, cancellation);
        await connection.ExecuteAsync("COMMIT", cancellation);
        writer.Complete();
        settings.Plugin.Logger.LogInformation("The snapshot is complete");
    }

    private async Task LockAsync(List<ListedTable> tables, CancellationToken cancellation)
    {
        var timeoutMs = settings.Config.Get(PostgresKeys.LockTimeoutMs);
        // For the server, 0 means no limit.
        timeoutMs = timeoutMs < 0 ? 0 : Math.Clamp(timeoutMs, 1, int.MaxValue);
        await connection.ExecuteAsync($"SET LOCAL lock_timeout = {timeoutMs}", cancellation);
        foreach (var table in tables)
        {
            try
            {
                if (!await TableAccess.LockAsync(connection, table, cancellation))
                    throw new RetriableException($"The table {table.Id} was rewritten while the snapshot started.");
            }
            catch (PostgresException error) when (error.SqlState == PostgresErrorCodes.UndefinedTable)
            {
                throw new RetriableException($"The table {table.Id} was dropped while the snapshot started.", error);
            }
            catch (DataException error)
            {
                // errors.tolerance must not skip a table.
                throw new ConnectException(error.Message);
            }
        }
    }

    private async Task ReadTableAsync(ListedTable listed, SnapshotWriter writer, CancellationToken cancellation)
    {
        var table = await _catalog.DescribeAsync(listed, includesGenerated: true, cancellation);
        var key = string.Join(", ", table.Key.Select(column => SqlCommands.Quote(table.Columns[column])));
        var query = table.Select(listed, table.Key.Contains);
        if (writer.ResumeKey(table) is { } after)
            query += $" AND ({key}) > {table.KeyLiteral(after)}";
        if (key.Length > 0)
            query += $" ORDER BY {key}";
        await connection.ExecuteAsync($"DECLARE rows NO SCROLL CURSOR FOR {query}", cancellation);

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

using Npgsql;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Reads the existing rows in one transaction.</summary>
internal sealed class PostgresSnapshot(NpgsqlConnection connection, CaptureSettings settings, EventWriter events, SnapshotOverlap overlap)
{
    private const int RowsPerBlock = 256;

    private readonly PostgresCatalog _catalog = new(connection, settings);
    private readonly int _fetchSize = settings.Config.Get(PostgresKeys.FetchSize);

    // The latest blocks of rows. Each task completes when a poll has turned its block into records.
    private readonly Queue<Task> _blocks = new();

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

        var readable =
            TableList.SelectReadable(await TableList.ReadAsync(connection, cancellation), settings, isViaRoot);
        var tables = writer.Plan(readable.Where(table => settings.Snapshots(table.Id)), table => table.Id);
        await LockAsync(tables, cancellation);
        // An index delivers the first row at once, and needs no temporary files.
        await connection.ExecuteAsync("SET LOCAL enable_sort = off; SET LOCAL jit = off", cancellation);
        foreach (var table in tables)
            await ReadTableAsync(table, writer, cancellation);
        await connection.ExecuteAsync("COMMIT", cancellation);
        await events.Queue.Defer(writer.Complete, size: 0).WaitAsync(cancellation);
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

        var blockRows = Math.Min(_fetchSize, RowsPerBlock);
        await foreach (var block in CopyText.ReadBlocksAsync(connection, query, blockRows, cancellation))
        {
            _blocks.Enqueue(events.Queue.Defer(() => WriteBlock(block, table, writer), block.Length));
            if (_blocks.Count >= _fetchSize / blockRows)
                await _blocks.Dequeue().WaitAsync(cancellation);
            await events.Queue.WaitForRoomAsync(cancellation);
        }
    }

    private static void WriteBlock(ReadOnlySpan<byte> block, PostgresTable table, SnapshotWriter writer)
    {
        while (!block.IsEmpty)
            writer.Add(table, CopyText.ParseRow(ref block, table.Columns.Count));
    }
}

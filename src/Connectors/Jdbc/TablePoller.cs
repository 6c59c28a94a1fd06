using System.Data.Common;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>Reads the new rows of one table, or of the connector's query.</summary>
internal sealed class TablePoller
{
    private readonly PluginContext _plugin;
    private readonly Config _config;
    private readonly SqlDialect _dialect;
    private readonly DatabaseZone _zone;
    private readonly TableId? _table;
    private readonly string _topic;
    private readonly string _from;
    private readonly OffsetMap _partition;
    private RowCursor _last;

    // Ids and timestamps are drawn before their transactions commit, so a limit is safe only when the writers that were open then have ended.
    private (RowCursor Limit, List<string> Writers)? _pending;
    private (List<SqlColumn> Columns, ResultSchema Schema)? _schema;

    public TablePoller(
        PluginContext plugin, SqlDialect dialect, TableId? table, IReadOnlyDictionary<OffsetMap, OffsetMap> offsets)
    {
        _plugin = plugin;
        var config = _config = plugin.Config;
        _dialect = dialect;
        _zone = new DatabaseZone(config.Get(JdbcKeys.TimeZone));
        _table = table;
        _topic = config.Get(SourceKeys.TopicPrefix) + table?.Name;
        _from = table is null ? $"({config.Get(SourceKeys.Query)!.TrimEnd(';')}\n)" : dialect.Quote(table);
        _partition = table is null ? new OffsetMap(("query", "query")) : new OffsetMap(("protocol", "1"), ("table", table.ToString()));
        var stored = offsets.GetValueOrDefault(_partition) ?? offsets.GetValueOrDefault(new OffsetMap(("table", table?.Name)));
        _last = stored is null ? default : RowCursor.From(stored);
    }

    /// <summary>Whether open transactions delay the next rows.</summary>
    public bool IsWaiting => _pending is not null;

    public async Task PollAsync(DbConnection connection, RecordQueue queue, CancellationToken cancellation)
    {
        var declared = _table is null ? [] : await _dialect.DescribeAsync(connection, _table, cancellation);
        // The connector removes a dropped table from the task when it next lists the tables.
        if (_table is not null && declared.Count == 0)
            return;
        var suffix = _config.Get(SourceKeys.QuerySuffix);
        if (_config.Get(SourceKeys.Mode) == (false, false))
        {
            var all = _table is null ? _config.Get(SourceKeys.Query)!.TrimEnd(';') : $"SELECT * FROM {_from}";
            await ReadAsync(connection, $"{all}\n{suffix}", declared, cursor: null, queue, cancellation);
            return;
        }
        var cursor = new CursorColumns(_config, _dialect, _zone, _table, _table is null ? await QueryColumnsAsync(connection, cancellation) : declared);
        if (await FindLimitAsync(connection, cursor, queue, cancellation) is not { } limit)
            return;
        var positions = string.Join(", ", cursor.Order.Select((expression, index) => $"{expression} AS connect_position_{index}"));
        var sql = $"SELECT q.*, {positions} FROM {_from} q WHERE {cursor.Between(_last, limit)} ORDER BY {string.Join(", ", cursor.Order)} {suffix}";
        await ReadAsync(connection, sql, declared, cursor, queue, cancellation);
    }

    private async Task<List<SqlColumn>> QueryColumnsAsync(DbConnection connection, CancellationToken cancellation)
    {
        await using var command = connection.Command($"SELECT * FROM {_from} q WHERE 1 = 0");
        await using var result = await _dialect.QueryAsync(command, cancellation);
        return _dialect.ColumnsOf(result);
    }

    private async Task<Value> ScalarAsync(DbConnection connection, string sql, CancellationToken cancellation)
    {
        await using var command = connection.Command(sql);
        await using var result = await _dialect.QueryAsync(command, cancellation);
        return await result.ReadAsync(cancellation) ? _dialect.Read(result, 0) : Value.Null;
    }

    /// <summary>Returns the position up to which no more rows can appear, or null if there is nothing to read yet.</summary>
    private async Task<RowCursor?> FindLimitAsync(DbConnection connection, CursorColumns cursor, RecordQueue queue, CancellationToken cancellation)
    {
        var limit = _pending?.Limit ?? (cursor.Timestamp is null
            ? cursor.Read([await ScalarAsync(connection, $"SELECT max({cursor.Id}) FROM {_from} q", cancellation)])
            : await TimeLimitAsync(connection, queue, cancellation));
        if (cursor.Timestamp is null)
            _last = _last with { Id = _last.Id ?? _config.Get(SourceKeys.InitialId) };
        WarnIfAhead(limit.Id);
        if (limit == default || limit.Id <= _last.Id)
            return null;
        var writers = await _dialect.FindWritersAsync(connection, _from, cancellation);
        if (_pending is { } pending)
            writers = [.. writers.Intersect(pending.Writers)];
        _pending = writers.Count == 0 ? null : (limit, writers);
        return IsWaiting ? null : limit;
    }

    // Deleting the latest rows looks the same as a restore, so the task does not fail.
    private void WarnIfAhead(long? highestId)
    {
        var isAhead = highestId < _last.Id && _last.Id != _config.Get(SourceKeys.InitialId);
        _plugin.SetWarning($"ids of {_table}", !isAhead ? null
            : $"All ids of {_table?.ToString() ?? "the query"} are below the offset {_last.Id}. If the table was "
                + "recreated or restored, the connector skips its new rows until you reset the offsets.");
    }

    private async Task<RowCursor> TimeLimitAsync(DbConnection connection, RecordQueue queue, CancellationToken cancellation)
    {
        var now = ResultSchema.MicrosOf(await ScalarAsync(connection, _dialect.NowQuery, cancellation));
        if (_last.Micros is null && _config.Get(SourceKeys.InitialTimestampMs) is { } initialMs)
        {
            _last = new RowCursor(initialMs < 0 ? now : initialMs * 1000, Id: null);
            queue.Advance(_partition, _last.ToOffset()!);
        }
        // A column without fractional seconds can get the current second again.
        var seconds = SqlTime.FloorDivide(now - (_config.Get(SourceKeys.DelayMs) * 1000), SqlTime.MicrosPerSecond);
        return new RowCursor(seconds * SqlTime.MicrosPerSecond, Id: null);
    }

    private async Task ReadAsync(
        DbConnection connection, string sql, List<SqlColumn> declared, CursorColumns? cursor, RecordQueue queue, CancellationToken cancellation)
    {
        await using var command = connection.Command(sql);
        await using var result = await _dialect.QueryAsync(command, cancellation);
        var schema = SchemaOf(_dialect.ColumnsOf(result)[..^(cursor?.Order.Count ?? 0)], declared);
        try
        {
            // Rows can share a position. Only the last of them carries the offset, so that a restart cannot skip the others.
            (Value[] Row, RowCursor Position)? held = null;
            while (await result.ReadAsync(cancellation))
            {
                var row = new Value[result.FieldCount];
                for (var index = 0; index < row.Length; index++)
                    row[index] = _dialect.Read(result, index);
                var position = cursor?.Read(row) ?? default;
                if (held is { } previous)
                    Add(queue, schema, previous.Row, previous.Position == position ? default : previous.Position);
                held = (row, position);
                await queue.WaitForRoomAsync(cancellation);
            }
            if (held is { } last)
                Add(queue, schema, last.Row, last.Position);
        }
        catch (OperationCanceledException)
        {
            // Disposing the result would otherwise read all remaining rows.
            command.Cancel();
            throw;
        }
    }

    private ResultSchema SchemaOf(List<SqlColumn> result, List<SqlColumn> declared)
    {
        var columns = result.ConvertAll(column => column with { IsNullable = SqlColumn.Find(declared, column.Name)?.IsNullable ?? true });
        if (_schema is not { } known || !known.Columns.SequenceEqual(columns))
            _schema = known = (columns, new ResultSchema(_config, _zone, _table?.Name, columns));
        return known.Schema;
    }

    private void Add(RecordQueue queue, ResultSchema schema, Value[] row, RowCursor position)
    {
        var offset = position.ToOffset();
        if (offset is not null)
            _last = position;
        try
        {
            queue.Add(new SourceRecord { Topic = _topic, Value = schema.Convert(row), SourcePartition = _partition, SourceOffset = offset },
                RecordQueue.SizeOf(row));
        }
        catch (DataException error)
        {
            queue.Report(offset is null ? error : new DataException($"{error.Message} The row is at {offset}.", error));
            if (offset is not null)
                queue.Advance(_partition, offset);
        }
    }
}

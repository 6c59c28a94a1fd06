using System.Buffers.Binary;
using System.IO.Hashing;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Turns the events of the binlog into change events.</summary>
internal sealed class BinlogDecoder(
    CaptureSettings settings, MySqlCatalog catalog, BinlogTables tables, EventWriter events, BinlogPosition position, SnapshotOverlap overlap)
{
    private const int HeaderSize = 19;
    private const int ChecksumSize = 4;

    private readonly RowChanges _changes = new(events, position, overlap);
    private readonly SchemaChanges _schemaChanges = new(settings, events);
    private readonly bool _includesQuery = settings.Config.Get(MySqlKeys.IncludeQuery);

    // Where the event after the current one starts.
    private long _nextPosition;

    private enum EventType : byte
    {
        Query = 2, Rotate = 4, FormatDescription = 15, Xid = 16, TableMap = 19, WriteRowsV1 = 23, UpdateRowsV1 = 24, DeleteRowsV1 = 25, Incident = 26,
        RowsQuery = 29, WriteRows = 30, UpdateRows = 31, DeleteRows = 32, Gtid = 33, XaPrepare = 38, PartialUpdateRows = 39, CompressedTransaction = 40,
        AnnotateRows = 160, MariaDbGtid = 162, FirstCompressed = 165, LastCompressed = 171,
    }

    /// <summary>Whether events end with a CRC. Each file says so, but the stream's first event follows the server's current setting.</summary>
    public required bool HasChecksums { get; set; }

    public async ValueTask DecodeAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        var (type, body, originId) = ReadHeader(bytes);
        switch (type)
        {
            case EventType.TableMap:
                await tables.MapAsync(body, cancellation);
                break;
            case (>= EventType.WriteRowsV1 and <= EventType.DeleteRowsV1) or (>= EventType.WriteRows and <= EventType.DeleteRows):
                await RowsAsync(type, body, cancellation);
                break;
            case EventType.Query:
                await QueryAsync(body, cancellation);
                break;
            case EventType.Xid or EventType.XaPrepare:
                Commit();
                break;
            case EventType.Gtid:
                body.Take(1);
                position.Gtid = $"{new Guid(body.Take(16).Span, bigEndian: true)}:{body.Unsigned(8)}";
                break;
            case EventType.MariaDbGtid:
                MariaDbGtid(body, originId);
                break;
            case EventType.RowsQuery or EventType.AnnotateRows when _includesQuery:
                body.Take(type == EventType.RowsQuery ? 1 : 0);
                position.Query = body.Text(body.Rest.Length);
                break;
            case EventType.Rotate:
                Rotate(next: body.Unsigned(8), file: body.TerminatedText());
                break;
            case EventType.PartialUpdateRows or EventType.CompressedTransaction or (>= EventType.FirstCompressed and <= EventType.LastCompressed):
                throw new ConnectException($"The binlog has a compressed or partial event after {position.Transaction}, which is not supported. Disable "
                    + "log_bin_compress, binlog_transaction_compression and binlog_row_value_options, and reset the connector's offsets.");
            case EventType.Incident:
                throw new ConnectException($"The server reports that its binlog lacks changes after {position.Transaction}. Reset the connector's offsets.");
        }
    }

    private (EventType Type, PacketReader Body, long OriginId) ReadHeader(ReadOnlyMemory<byte> bytes)
    {
        var header = new PacketReader(bytes);
        var seconds = header.Unsigned(4);
        var type = (EventType)header.Byte();
        var originId = header.Unsigned(4);
        var size = header.Unsigned(4);
        var end = header.Unsigned(4);
        // Recent MariaDB versions do not record the positions of events within a transaction.
        if (Enum.IsDefined(type) && type is not (EventType.Rotate or EventType.FormatDescription))
        {
            _nextPosition = end > 0 ? end : _nextPosition + size;
            position.MoveTo(_nextPosition - size, seconds, originId);
        }
        if (type == EventType.FormatDescription)
            HasChecksums = bytes.Span[^(ChecksumSize + 1)] == 1;
        var content = HasChecksums ? bytes[..^ChecksumSize] : bytes;
        if (HasChecksums && type != EventType.FormatDescription
            && Crc32.HashToUInt32(content.Span) != BinaryPrimitives.ReadUInt32LittleEndian(bytes.Span[^ChecksumSize..]))
            throw new ConnectException($"A binlog event after {position.Transaction} is corrupt. "
                + "Check the file with mysqlbinlog, or reset the connector's offsets.");
        return (type, new PacketReader(content[HeaderSize..]), originId);
    }

    private void MariaDbGtid(PacketReader body, long originId)
    {
        const int Standalone = 1;
        var sequence = body.Unsigned(8);
        position.Gtid = $"{body.Unsigned(4)}-{originId}-{sequence}";
        if ((body.Byte() & Standalone) == 0)
            Begin();
    }

    private void Begin()
    {
        position.Begin();
        events.Begin(position);
    }

    private void Commit()
    {
        position.Complete(position.Transaction with { Position = _nextPosition });
        events.Commit(position, position.Offset);
        position.EndTransaction();
        tables.EndTransaction();
    }

    // The stream starts with a rotation to the requested position, which must not replace an offset within a transaction.
    private void Rotate(long next, string file)
    {
        if (file == position.Transaction.File)
            return;
        position.EndTransaction();
        position.Complete(new BinlogCoordinates(file, next));
        events.Advance(position.Offset);
    }

    private async ValueTask RowsAsync(EventType type, PacketReader body, CancellationToken cancellation)
    {
        if (tables[body.Unsigned(6)] is not var (_, columns, table))
            return;
        body.Take(2);
        if (type >= EventType.WriteRows)
            body.Take(body.Unsigned(2) - 2);
        var isUpdate = type is EventType.UpdateRows or EventType.UpdateRowsV1;
        var count = body.Packed();
        if (!HasAllColumns(body, count) || (isUpdate && !HasAllColumns(body, count)))
        {
            events.Report(new DataException($"A change of {table.Captured.Name} lacks columns, because its session did not use binlog_row_image=FULL."));
            return;
        }
        // A zero date in a NOT NULL column is read as null, and becomes the column's default or 1970.
        Value[] ReadRow() => table.Captured.FillRequired(BinlogValues.ReadRow(body, columns));

        for (; !body.IsEmpty; position.Row++)
        {
            if (isUpdate)
                await _changes.UpdateAsync(table, ReadRow(), isWholeRow: true, ReadRow(), cancellation);
            else if (type is EventType.WriteRows or EventType.WriteRowsV1)
                await _changes.InsertAsync(table, ReadRow(), cancellation);
            else
                await _changes.DeleteAsync(table, ReadRow(), cancellation);
        }
    }

    private static bool HasAllColumns(PacketReader body, int count)
    {
        var present = body.Take((count + 7) / 8);
        return Enumerable.Range(0, count).All(index => TableMap.IsSet(present.Span, index));
    }

    private async ValueTask QueryAsync(PacketReader body, CancellationToken cancellation)
    {
        // The skipped fields are the execution time, the error code and the session's variables.
        var thread = body.Unsigned(4);
        body.Take(4);
        var databaseLength = body.Byte();
        body.Take(2);
        body.Take(body.Unsigned(2));
        var database = body.Text(databaseLength + 1)[..^1];
        var sql = body.Text(body.Rest.Length);
        if (position.TransactionId is null && (sql == "BEGIN" || sql.StartsWith("XA START", StringComparison.Ordinal)))
        {
            position.Thread = thread;
            Begin();
            return;
        }
        if (sql is not ("COMMIT" or "ROLLBACK") && LoggedStatement.Parse(sql, database) is { } statement)
            await StatementAsync(statement, sql, cancellation);
        if (position.TransactionId is null || sql is "COMMIT" or "ROLLBACK")
            Commit();
    }

    private async Task StatementAsync(LoggedStatement statement, string sql, CancellationToken cancellation)
    {
        var target = statement.Target;
        var isCaptured = target.Name.Length > 0 && catalog.Captures(target);
        if (statement.ChangesRows)
        {
            if (isCaptured)
                events.Report(new DataException($"A change of {target} was logged as a statement, because its session did not use binlog_format=ROW."));
            return;
        }
        tables.OnSchemaChange();
        if (isCaptured)
            RememberBooleans(statement);
        if (_schemaChanges.IsEnabled && catalog.CapturesDatabase(target.Schema) && position.OffsetAfter(ChangeStep.Begin) is { } offset)
            _schemaChanges.Write(target.Schema, sql, position.Source(target), offset);
        if (isCaptured && statement.Verb == "TRUNCATE")
            _changes.Truncate((await catalog.DescribeAsync(target, cancellation)).Captured);
    }

    private void RememberBooleans(LoggedStatement statement)
    {
        var prefix = $"{statement.Target}.";
        if (statement.DropsTable)
            position.BooleanColumns.RemoveWhere(name => name.StartsWith(prefix, StringComparison.Ordinal));
        foreach (var (name, isBoolean) in statement.TinyColumns)
        {
            if (isBoolean)
                position.BooleanColumns.Add(prefix + name);
            else
                position.BooleanColumns.Remove(prefix + name);
        }
        position.StoreBooleanColumns();
    }
}

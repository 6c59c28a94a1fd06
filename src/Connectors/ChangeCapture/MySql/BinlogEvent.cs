namespace Platform.Connectors.ChangeCapture.MySql;

internal enum EventType : byte
{
    Query = 2, Rotate = 4, FormatDescription = 15, Xid = 16, LoadQuery = 18, TableMap = 19,
    WriteRowsV1 = 23, UpdateRowsV1 = 24, DeleteRowsV1 = 25, Incident = 26, Heartbeat = 27, RowsQuery = 29,
    WriteRows = 30, UpdateRows = 31, DeleteRows = 32, Gtid = 33, AnonymousGtid = 34, PreviousGtids = 35,
    XaPrepare = 38, PartialUpdateRows = 39, CompressedTransaction = 40, HeartbeatV2 = 41, TaggedGtid = 42,

    // Only MariaDB writes these.
    AnnotateRows = 160, MariaDbGtid = 162, GtidList = 163, CompressedQuery = 165,
    CompressedWriteRows = 166, CompressedUpdateRows = 167, CompressedDeleteRows = 168,
    FirstUnsupportedRows = 169, LastUnsupportedRows = 172,
}

/// <summary>An event of the binlog.</summary>
/// <param name="Type">The type, which may be unknown.</param>
/// <param name="Seconds">The time at which its statement began.</param>
/// <param name="OriginId">The id of the server that first executed it.</param>
/// <param name="Body">The content, without header and checksum.</param>
internal sealed record BinlogEvent(EventType Type, long Seconds, long OriginId, ReadOnlyMemory<byte> Body)
{
    public const int HeaderSize = 19;

    /// <summary>The start in its file. The events of a compressed transaction share one position.</summary>
    public long Position { get; init; }

    /// <summary>The start of the next event.</summary>
    public long End { get; init; }

    /// <summary>The number of events before it in its compressed transaction.</summary>
    public int Index { get; init; }

    public bool IsGtid =>
        Type is EventType.Gtid or EventType.AnonymousGtid or EventType.TaggedGtid or EventType.MariaDbGtid;

    public bool IsQuery => Type is EventType.Query or EventType.CompressedQuery or EventType.LoadQuery;

    public bool IsInsert => Type is EventType.WriteRows or EventType.WriteRowsV1 or EventType.CompressedWriteRows;

    public bool IsUpdate => Type is EventType.UpdateRows or EventType.UpdateRowsV1 or EventType.CompressedUpdateRows;

    public bool IsDelete => Type is EventType.DeleteRows or EventType.DeleteRowsV1 or EventType.CompressedDeleteRows;

    public bool HasRows => IsInsert || IsUpdate || IsDelete || Type == EventType.PartialUpdateRows;

    /// <summary>Whether the event belongs to the transaction of the preceding GTID event.</summary>
    public bool ContinuesTransaction => HasRows || IsQuery || Type is EventType.TableMap or EventType.Xid
        or EventType.XaPrepare or EventType.RowsQuery or EventType.AnnotateRows or EventType.CompressedTransaction;

    /// <summary>The number by which row events refer to their table map.</summary>
    public long TableNumber => new PacketReader(Body).Unsigned(6);

    public (long Thread, string Database, string Sql) ReadQuery()
    {
        const int LoadFieldsSize = 13;
        var body = new PacketReader(Body);
        // The skipped fields are the execution time, the error code and the session's variables.
        var thread = body.Unsigned(4);
        body.Take(4);
        var databaseLength = body.Byte();
        body.Take(2);
        body.Take(body.Unsigned(2) + (Type == EventType.LoadQuery ? LoadFieldsSize : 0));
        var database = body.Text(databaseLength);
        body.Take(1);
        if (Type == EventType.CompressedQuery)
            body = BinlogCompression.Inflate(body);
        return (thread, database, body.Text(body.Rest.Length));
    }

    /// <summary>Returns the rows of a row event, or null if they lack columns.</summary>
    public PacketReader? ReadRows(int columns)
    {
        if (Type == EventType.PartialUpdateRows)
        {
            throw new ConnectException("The binlog has a partial JSON update, which is not supported. "
                + "Clear binlog_row_value_options, and reset the connector's offsets.");
        }
        var body = new PacketReader(Body);
        body.Take(8);
        if (Type is >= EventType.WriteRows and <= EventType.DeleteRows)
            body.Take(body.Unsigned(2) - 2);
        if (body.Packed() != columns)
            throw PacketReader.Corrupt("a row does not fit its table map");
        if (!HasAllColumns(body, columns) || (IsUpdate && !HasAllColumns(body, columns)))
            return null;
        return Type >= EventType.CompressedWriteRows ? BinlogCompression.Inflate(body) : body;
    }

    private static bool HasAllColumns(PacketReader body, int count)
    {
        var present = body.Take((count + 7) / 8).Span;
        for (var index = 0; index < count; index++)
        {
            if (!TableMap.IsSet(present, index))
                return false;
        }
        return true;
    }
}

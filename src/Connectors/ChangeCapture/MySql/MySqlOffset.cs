using System.Text.Json;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>A place in a server's binlog.</summary>
internal readonly record struct BinlogCoordinates(string File, long Position)
{
    /// <summary>The position of a file's first event.</summary>
    public const long FirstPosition = 4;

    /// <summary>The number at the end of the file's name, or 0.</summary>
    public long Sequence =>
        long.TryParse(File.AsSpan(File.LastIndexOf('.') + 1), CultureInfo.InvariantCulture, out var last) ? last : 0;

    /// <summary>One number that orders all places. Positions have 32 bits.</summary>
    public long Order => (Sequence << 32) | Position;

    public static BinlogCoordinates StartOf(string file) => new(file, FirstPosition);

    public override string ToString() => $"{File}:{Position}";
}

/// <summary>A position in the binlog. It has Debezium's entries, and further ones for resuming within a transaction.</summary>
internal sealed class MySqlOffset(OffsetMap entries) : CaptureOffset(entries)
{
    public const string File = "file";

    /// <summary>The start of the transaction that is partly delivered, or else of the next one.</summary>
    public const string Position = "pos";

    public const string Seconds = "ts_sec";

    /// <summary>The position of the event, the row in it and the step of the last delivered record.</summary>
    public const string EventPosition = "event_pos";
    public const string EventRow = "event_row";
    public const string Step = "event_step";

    /// <summary>The same record as a <see cref="PartialTransaction"/>, for another server.</summary>
    public const string EventGtid = "event_gtid";
    public const string EventTable = "event_table";
    public const string EventTableRow = "event_table_row";

    /// <summary>The transactions that were partly delivered from other servers, as JSON.</summary>
    public const string Partial = "partial_transactions";

    /// <summary>The completely delivered transactions.</summary>
    public const string Gtids = "gtids";

    /// <summary>After a failover, the <see cref="BinlogCoordinates.Order"/> of the last delivered transaction.
    /// A replica can log transactions in another order, so undelivered ones may precede it.</summary>
    public const string DeliveredUntil = "gtids_until";

    /// <summary>Debezium's entry for the server that first executed the last event.</summary>
    public const string Origin = "server_id";

    /// <summary>The creation time of the file. A server that was reset or restored uses the same names again.</summary>
    public const string Created = "binlog_created_sec";

    /// <summary>The id of the server whose binlog this is. Another server has other files and positions.</summary>
    public const string Server = "binlog_server_id";
    public const string ServerUuid = "binlog_server_uuid";

    /// <summary>The columns that were declared BOOLEAN after the snapshot. Neither the binlog nor the catalog tells them from TINYINT.</summary>
    public const string BooleanColumns = "boolean_columns";

    /// <summary>The <see cref="AddedNames"/>. Only a snapshot by a user with limited privileges starts them.</summary>
    public const string Added = "added_after_snapshot";

    public BinlogCoordinates Start => Entries[File] is { Kind: ValueKind.String } file && Number(Position) is { } position and >= 0 and <= uint.MaxValue
        ? new BinlogCoordinates(file.AsString(), position)
        : throw new ConnectException($"The offset {Entries} is invalid: it needs a name as {File} and a number as {Position}. Correct or reset the offsets.");

    /// <summary>False for an offset of Debezium.</summary>
    public bool NamesServer => Number(Server) is not null;

    public (long Event, long Row, long Step)? LastRecord =>
        Number(EventPosition) is { } position ? (position, Number(EventRow) ?? 0, Number(Step) ?? 0) : null;

    /// <summary>Whether the offset has a time, and that time is earlier than another one.</summary>
    public bool Predates(long seconds) => Number(Seconds) is { } own and > 0 && own < seconds;

    public GtidSet? ReadGtids() => Text(Gtids) is { } text ? GtidSet.Parse(text) : null;

    public List<PartialTransaction> ReadPartial(bool includesCurrent)
    {
        var partial = JsonSerializer.Deserialize<List<PartialTransaction>>(Text(Partial) ?? "[]")!;
        if (includesCurrent && Text(EventGtid) is { Length: > 0 } gtid)
        {
            partial.RemoveAll(earlier => earlier.Gtid == gtid);
            partial.Add(new(gtid, Text(EventTable) ?? "", Number(EventTableRow) ?? 0, (ChangeStep)(Number(Step) ?? 0)));
        }
        return partial;
    }
}

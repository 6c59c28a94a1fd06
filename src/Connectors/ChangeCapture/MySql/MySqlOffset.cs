namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>A place in a server's binlog.</summary>
internal readonly record struct BinlogCoordinates(string File, long Position)
{
    /// <summary>One number that orders all places. A file's name ends with its sequence number, and positions have 32 bits.</summary>
    public long Order => (long.Parse(File.AsSpan(File.LastIndexOf('.') + 1), CultureInfo.InvariantCulture) << 32) | Position;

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

    /// <summary>The id of the server whose binlog this is. Another server has other files and positions.</summary>
    public const string Server = "binlog_server_id";

    /// <summary>The columns that were declared BOOLEAN after the snapshot. Neither the binlog nor the catalog tells them from TINYINT.</summary>
    public const string BooleanColumns = "boolean_columns";

    public BinlogCoordinates Start => Entries[File] is { Kind: ValueKind.String } file && Number(Position) is { } position and >= 0 and <= uint.MaxValue
        ? new BinlogCoordinates(file.AsString(), position)
        : throw new ConnectException($"The offset {Entries} is invalid: it needs a name as {File} and a number as {Position}. Correct or reset the offsets.");

    public string? Booleans => Entries[BooleanColumns].IsNull ? null : Entries[BooleanColumns].ToString();
}

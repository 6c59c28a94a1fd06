using System.Text.Json;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Follows the stream's position. A task reads a partly delivered transaction again, and this class recognizes its delivered records.</summary>
internal sealed class BinlogPosition(CaptureSettings settings, SnapshotOverlap overlap, long serverId, BinlogCoordinates start, MySqlOffset? stored)
    : ILogPosition
{
    private readonly BinlogCoordinates _resumedTransaction = start;

    private readonly (long Event, long Row, long Step) _delivered =
        (stored?.Number(MySqlOffset.EventPosition) ?? -1, stored?.Number(MySqlOffset.EventRow) ?? 0, stored?.Number(MySqlOffset.Step) ?? 0);

    private string? _booleans = stored?.Booleans;
    private long _originId;

    /// <summary>The start of the current transaction, or of the next one.</summary>
    public BinlogCoordinates Transaction { get; private set; } = start;

    public long EventPosition { get; private set; }

    public int Row { get; set; }

    public string? Gtid { get; set; }

    public string? Query { get; set; }

    public long? Thread { get; set; }

    public string? TransactionId { get; private set; }

    public long Micros { get; private set; }

    /// <summary>The full names of the columns that records show as booleans.</summary>
    public SortedSet<string> BooleanColumns { get; } = new(
        stored?.Booleans is { } json ? JsonSerializer.Deserialize<string[]>(json)! : [], StringComparer.OrdinalIgnoreCase);

    /// <summary>The offset that has only the start of the current transaction.</summary>
    public OffsetMap Offset => CreateOffset();

    public void StoreBooleanColumns() => _booleans = BooleanColumns.Count == 0 ? null : JsonSerializer.Serialize(BooleanColumns);

    public void MoveTo(long eventPosition, long seconds, long originId)
    {
        EventPosition = eventPosition;
        Micros = seconds * SqlTime.MicrosPerSecond;
        _originId = originId;
        Row = 0;
    }

    public void Begin() => TransactionId = Gtid ?? $"file={Transaction.File},pos={Transaction.Position}";

    /// <summary>Records that everything before a place is delivered.</summary>
    public void Complete(BinlogCoordinates next)
    {
        Transaction = next;
        overlap.Pass(next.Order);
    }

    public void EndTransaction()
    {
        TransactionId = Gtid = Query = null;
        Thread = null;
    }

    public StructValue Source(TableId table) => settings.Source.Create(settings.Prefix, Micros, snapshot: null, table.Schema, sequence: null,
        table.Name.Length == 0 ? null : table.Name, _originId, Gtid, Transaction.File, EventPosition, Row, Thread ?? Value.Null, Query);

    public OffsetMap? OffsetAfter(ChangeStep step) => Transaction == _resumedTransaction && (EventPosition, (long)Row, (long)step).CompareTo(_delivered) <= 0
        ? null
        : CreateOffset((MySqlOffset.EventPosition, EventPosition), (MySqlOffset.EventRow, Row), (MySqlOffset.Step, (int)step));

    private OffsetMap CreateOffset(params ReadOnlySpan<(string, Value)> within)
    {
        (string, Value)[] entries =
        [
            (MySqlOffset.Seconds, Micros / SqlTime.MicrosPerSecond), (MySqlOffset.File, Transaction.File), (MySqlOffset.Position, Transaction.Position),
            (MySqlOffset.Server, serverId), .. within,
        ];
        return overlap.Offset(_booleans is null ? entries : [.. entries, (MySqlOffset.BooleanColumns, _booleans)]);
    }
}

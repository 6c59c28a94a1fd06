using System.Text.Json;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Follows the stream's position, and recognizes the delivered records of a repeated transaction.</summary>
internal sealed class BinlogPosition : ILogPosition
{
    private readonly CaptureSettings _settings;
    private readonly SnapshotOverlap _overlap;
    private readonly BinlogServer _server;
    private readonly MySqlAccess _access;
    private readonly long _deliveredUntil;
    private readonly List<PartialTransaction> _partial;
    private readonly ChangeCounter _counter = new();

    // The last delivered record of the first transaction, on the server that the offset names.
    private (long Event, long Row, long Step)? _delivered;

    // The entries that stay the same within a transaction.
    private OffsetMap _shared;
    private long? _created;
    private BinlogEvent? _event;
    private LoggedTransaction? _current;
    private string? _gtid;
    private int _row;

    public BinlogPosition(CaptureSettings settings, SnapshotOverlap overlap, BinlogServer server,
        MySqlCatalog catalog, BinlogStart start, MySqlOffset? stored)
    {
        _settings = settings;
        _overlap = overlap;
        _server = server;
        _created = start.Created;
        _deliveredUntil = start.DeliveredUntil;
        _partial = stored?.ReadPartial(includesCurrent: start.IsRelocated) ?? [];
        _delivered = start.IsRelocated ? null : stored?.LastRecord;
        _access = catalog.Access;
        Booleans = catalog.Booleans;
        Transaction = start.Coordinates;
        Gtids = start.Gtids;
        Micros = (stored?.Number(MySqlOffset.Seconds) ?? 0) * SqlTime.MicrosPerSecond;
        _shared = CreateShared();
    }

    /// <summary>The start of the current transaction, or of the next one.</summary>
    public BinlogCoordinates Transaction { get; private set; }

    /// <summary>The completely delivered transactions; null without GTIDs.</summary>
    public GtidSet? Gtids { get; private set; }

    /// <summary>Offsets show a change of these only after its transaction, because a restart repeats the DDL.</summary>
    public BooleanColumns Booleans { get; }

    public string? Query { get; set; }

    public string? TransactionId { get; private set; }

    public long Micros { get; private set; }

    /// <summary>The offset that has only the start of the current transaction.</summary>
    public OffsetMap Offset => new(_shared, [(MySqlOffset.Seconds, Micros / SqlTime.MicrosPerSecond)]);

    /// <summary>Whether the offset is within the next transaction.</summary>
    public bool IsResuming => _delivered is not null;

    /// <summary>Whether the next transaction was delivered from another server.</summary>
    public bool HasDelivered(LoggedTransaction next) =>
        _deliveredUntil > 0 && Transaction.Order <= _deliveredUntil && next.Gtid.Id is { } id
        && Gtids?.Contains(id) == true;

    public void Open(LoggedTransaction transaction)
    {
        _current = transaction;
        _gtid = transaction.Gtid.Id?.ToString();
        _counter.Restart(_partial.Count == 0 ? null : _partial.Find(partial => partial.Gtid == _gtid));
        TransactionId = Query = null;
    }

    public void Begin() => TransactionId = _gtid ?? $"file={Transaction.File},pos={Transaction.Position}";

    public void MoveTo(BinlogEvent logged)
    {
        _event = logged;
        _row = -1;
        Micros = _current?.Gtid.CommitMicros is { } micros and > 0 ? micros : logged.Seconds * SqlTime.MicrosPerSecond;
    }

    /// <summary>Moves to the next row of the event. BEGIN and a statement count as rows without a table.</summary>
    public void NextChange(string table = "")
    {
        _row++;
        _counter.Count(table);
    }

    /// <summary>Records that the current transaction is delivered.</summary>
    public void Complete(long end)
    {
        _counter.CheckComplete();
        if (_partial.Count > 0)
            _partial.RemoveAll(partial => partial.Gtid == _gtid);
        if (_current?.Gtid.Id is { } id)
            Gtids?.Add(id);
        else
            Gtids = null;
        Skip(end);
    }

    public void Skip(long end)
    {
        _delivered = null;
        MoveTo(Transaction with { Position = end });
    }

    public void EnterFile(string file, long created)
    {
        if (file == Transaction.File && created != _created)
            throw new RetriableException($"The binlog file {file} was replaced while the connector was reading it.");
        if (file == Transaction.File)
            return;
        var start = BinlogCoordinates.StartOf(file);
        if (start.Sequence <= Transaction.Sequence)
            throw new RetriableException("The binlog was reset while the connector was reading it.");
        _created = created;
        MoveTo(start);
    }

    public StructValue Source(TableId table) => _settings.Source.Create(
        _settings.Prefix, Micros, snapshot: null, table.Schema, sequence: null, NameOf(table), _event!.OriginId, _gtid,
        Transaction.File, _event.Position, _row, _current!.Thread ?? Value.Null, Query);

    public StructValue SnapshotSource(TableId table, string marker, long micros) => _settings.Source.Create(
        _settings.Prefix, micros, marker, table.Schema, sequence: null, NameOf(table), 0, Value.Null,
        Transaction.File, Transaction.Position, 0, Value.Null, Value.Null);

    public OffsetMap? OffsetAfter(ChangeStep step)
    {
        var place = _event!.Position + _event.Index;
        if (_delivered?.CompareTo((place, _row, (long)step)) >= 0 || _counter.WasDelivered(step))
            return null;
        return new OffsetMap(_shared,
        [
            (MySqlOffset.Seconds, Micros / SqlTime.MicrosPerSecond), (MySqlOffset.EventPosition, place),
            (MySqlOffset.EventRow, _row), (MySqlOffset.Step, (int)step), (MySqlOffset.EventGtid, _gtid ?? ""),
            (MySqlOffset.EventTable, _counter.Table), (MySqlOffset.EventTableRow, _counter.Number),
        ]);
    }

    private static string? NameOf(TableId table) => table.Name.Length == 0 ? null : table.Name;

    private void MoveTo(BinlogCoordinates next)
    {
        Transaction = next;
        _overlap.Pass(next.Order);
        _shared = CreateShared();
    }

    private OffsetMap CreateShared()
    {
        Span<(string Name, Value Value)> entries =
        [
            (MySqlOffset.File, Transaction.File), (MySqlOffset.Position, Transaction.Position),
            (MySqlOffset.Server, _server.Id), (MySqlOffset.ServerUuid, _server.Uuid),
            (MySqlOffset.Created, _created ?? Value.Null), (MySqlOffset.Gtids, Gtids?.ToString()),
            (MySqlOffset.DeliveredUntil, Transaction.Order <= _deliveredUntil ? _deliveredUntil : Value.Null),
            (MySqlOffset.Partial, _partial.Count == 0 ? null : JsonSerializer.Serialize(_partial)),
            (MySqlOffset.BooleanColumns, Booleans.Json), (MySqlOffset.Added, _access.Added?.Json),
        ];
        var count = 0;
        foreach (var entry in entries)
        {
            if (!entry.Value.IsNull)
                entries[count++] = entry;
        }
        return _overlap.Offset([.. entries[..count]]);
    }
}

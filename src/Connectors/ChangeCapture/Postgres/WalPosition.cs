using Npgsql.Replication.PgOutput.Messages;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Follows the stream's position. The server sends a partly delivered transaction again, and this class recognizes its delivered records.</summary>
internal sealed class WalPosition(
    CaptureSettings settings, SnapshotOverlap overlap, long startLsn, PostgresOffset? stored, ServerHistory server)
    : ILogPosition
{
    private static readonly int StepsPerChange = Enum.GetValues<ChangeStep>().Length;

    private readonly string _database = settings.Config.Get(PostgresKeys.Database);
    private readonly long _resumedTransaction = stored?.Number(PostgresOffset.TransactionLsn) ?? 0;
    private readonly (long Lsn, long Step) _delivered = (stored?.Number(PostgresOffset.Lsn) ?? 0, stored?.Number(PostgresOffset.Step) ?? 0);
    private bool _hasCommitted = stored?.Number(PostgresOffset.CommitLsn) is not null;
    private OffsetMap _history = server.AtStart(startLsn, stored);
    private long? _xid;
    private long _transactionLsn;
    private long _lsn;

    // The number of earlier changes of the transaction that have the same LSN.
    private int _changesAtLsn;
    private string _messageType = "";
    private (string Name, long Lsn)? _origin;

    /// <summary>The end of the last complete transaction.</summary>
    public long CommitLsn { get; private set; } = startLsn;

    /// <summary>Whether no transaction is partly delivered.</summary>
    public bool IsBetweenTransactions => _xid is null && CommitLsn > _resumedTransaction;

    public string? TransactionId => _xid is { } xid ? $"{xid}:{_lsn}" : null;

    public long Micros { get; private set; }

    public void Begin(BeginMessage begin)
    {
        _xid = begin.TransactionXid;
        _transactionLsn = (long)(ulong)begin.TransactionFinalLsn;
        _lsn = (long)(ulong)begin.WalStart;
        _changesAtLsn = -1;
        _messageType = "BEGIN";
        Micros = SourceInfo.Micros(begin.TransactionCommitTimestamp);
        overlap.Pass(_transactionLsn);
    }

    public void SetOrigin(OriginMessage origin) => _origin = (origin.OriginName, (long)(ulong)origin.OriginCommitLsn);

    public void MoveTo(PgOutputReplicationMessage change, string messageType)
    {
        var lsn = (long)(ulong)change.WalStart;
        _changesAtLsn = lsn == _lsn ? _changesAtLsn + 1 : 0;
        _lsn = lsn;
        _messageType = messageType;
        if (_xid is null)
            Micros = SourceInfo.Micros(change.ServerClock);
    }

    /// <summary>Records that everything up to a position is delivered, and returns the offset for it.</summary>
    public OffsetMap Complete(long lsn)
    {
        CommitLsn = _lsn = lsn;
        _hasCommitted = true;
        if (_xid is not null)
            _history = server.After(lsn, Micros);
        overlap.Pass(lsn);
        return overlap.Offset(_history, (PostgresOffset.ProcessedLsn, lsn),
            (PostgresOffset.MessageType, "COMMIT"), (PostgresOffset.CommitLsn, lsn),
            (PostgresOffset.Lsn, lsn), (PostgresOffset.TransactionId, _xid ?? Value.Null), (PostgresOffset.Micros, Micros));
    }

    public void EndTransaction()
    {
        _xid = null;
        _origin = null;
    }

    public StructValue Source(TableId table)
    {
        var sequence = _hasCommitted ? $"[\"{CommitLsn}\",\"{_lsn}\"]" : $"[null,\"{_lsn}\"]";
        return settings.Source.Create(settings.Prefix, Micros, snapshot: null, _database, sequence,
            table.Schema, table.Name, _xid ?? Value.Null, _lsn, Value.Null, _origin?.Name, _origin?.Lsn ?? Value.Null);
    }

    public OffsetMap? OffsetAfter(ChangeStep step)
    {
        if (_xid is not { } xid)
            return Complete(_lsn);
        long number = (Math.Max(_changesAtLsn, 0) * StepsPerChange) + (int)step;
        if (_transactionLsn == _resumedTransaction && (_lsn, number).CompareTo(_delivered) <= 0)
            return null;
        return overlap.Offset(_history, (PostgresOffset.ProcessedLsn, _lsn),
            (PostgresOffset.MessageType, _messageType), (PostgresOffset.CommitLsn, CommitLsn),
            (PostgresOffset.Lsn, _lsn), (PostgresOffset.TransactionId, xid), (PostgresOffset.Micros, Micros),
            (PostgresOffset.TransactionLsn, _transactionLsn), (PostgresOffset.Step, number));
    }
}

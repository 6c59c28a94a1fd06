using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>A transaction of the binlog, or a statement outside of one.</summary>
internal sealed class LoggedTransaction : IDisposable
{
    public GtidEvent Gtid { get; init; }

    /// <summary>The event that stands for BEGIN; null for a single statement.</summary>
    public BinlogEvent? Begin { get; set; }

    public long? Thread { get; set; }

    /// <summary>The statements and the changes of captured tables that were not rolled back.</summary>
    public EventBuffer Events { get; } = new();

    /// <summary>The id in XA COMMIT. The changes are in the earlier transaction that ended with XA PREPARE.</summary>
    public string? CommittedXid { get; set; }

    public void Dispose() => Events.Dispose();
}

/// <summary>Groups events into transactions, and removes the changes that the server logs but rolls back.</summary>
internal sealed class TransactionAssembler(Func<TableId, bool> captures, bool includesQueries) : IDisposable
{
    private const int MaxCachedTables = 10_000;

    private readonly Dictionary<TableId, bool> _isCaptured = [];
    private readonly Dictionary<string, LoggedTransaction> _prepared = [];

    // These describe the open transaction.
    private readonly HashSet<long> _ignoredTables = [];
    private readonly Dictionary<string, long> _savepoints = new(StringComparer.OrdinalIgnoreCase);
    private LoggedTransaction? _open;
    private string _xid = "";

    public bool IsInTransaction => _open is not null;

    private LoggedTransaction Open => _open ??= new LoggedTransaction();

    /// <summary>Returns the transaction that the event completes, if any. The caller disposes it.</summary>
    public LoggedTransaction? Add(BinlogEvent logged)
    {
        switch (logged.Type)
        {
            case EventType.FormatDescription:
                // A crash of the server can leave an incomplete transaction at the end of a file.
                Close()?.Dispose();
                return null;
            case var _ when logged.IsGtid:
                Close()?.Dispose();
                var gtid = GtidEvent.Parse(logged);
                _open = new LoggedTransaction { Gtid = gtid, Begin = gtid.IsBegin ? logged : null };
                return null;
            case var _ when logged.IsQuery:
                return AddQuery(logged);
            case EventType.TableMap:
                AddTableMap(logged);
                return null;
            case var _ when logged.HasRows && !_ignoredTables.Contains(logged.TableNumber):
            case EventType.RowsQuery or EventType.AnnotateRows when includesQueries:
                Open.Events.Add(logged);
                return null;
            case EventType.Xid:
                return Close();
            case EventType.XaPrepare:
                var isOnePhase = new PacketReader(logged.Body).Byte() != 0;
                return isOnePhase ? Close() : Prepare();
            case EventType.CompressedTransaction:
                return BinlogCompression.Unpack(logged).Select(Add).FirstOrDefault(complete => complete is not null)
                    ?? throw PacketReader.Corrupt("a compressed transaction has no end");
            default:
                return null;
        }
    }

    /// <summary>Removes a prepared XA transaction. The caller disposes it.</summary>
    public LoggedTransaction? TakePrepared(string xid) => _prepared.Remove(xid, out var prepared) ? prepared : null;

    /// <summary>Drops the prepared changes of a transaction that is not delivered.</summary>
    public void ForgetCommitted(LoggedTransaction transaction)
    {
        if (transaction.CommittedXid is { } xid)
            TakePrepared(xid)?.Dispose();
    }

    /// <summary>Takes over the prepared XA transactions of an assembler that is at the same position.</summary>
    public void AdoptPrepared(TransactionAssembler other)
    {
        foreach (var xid in other._prepared.Keys.Except(_prepared.Keys).ToList())
            _prepared[xid] = other.TakePrepared(xid)!;
    }

    public void Dispose()
    {
        _open?.Dispose();
        foreach (var prepared in _prepared.Values)
            prepared.Dispose();
    }

    private static string? After(string prefix, string sql) =>
        sql.StartsWith(prefix, StringComparison.Ordinal) ? sql[prefix.Length..].Trim('`', '"') : null;

    private void AddTableMap(BinlogEvent map)
    {
        var table = TableMap.ReadName(new PacketReader(map.Body));
        if (_isCaptured.Count >= MaxCachedTables)
            _isCaptured.Clear();
        if (!_isCaptured.TryGetValue(table, out var isCaptured))
            _isCaptured[table] = isCaptured = captures(table);
        if (!isCaptured)
        {
            _ignoredTables.Add(map.TableNumber);
            return;
        }
        _ignoredTables.Remove(map.TableNumber);
        Open.Events.Add(map);
    }

    private LoggedTransaction? AddQuery(BinlogEvent query)
    {
        var (thread, _, sql) = query.ReadQuery();
        var open = Open;
        switch (sql)
        {
            case "BEGIN":
            case var _ when After("XA START ", sql) is not null:
                open.Begin ??= query;
                open.Thread = thread;
                return null;
            case "COMMIT":
                return Close();
            case "ROLLBACK":
                // Rows of non-transactional tables stay, but the server logs those as transactions of their own.
                open.Events.Truncate(0);
                return Close();
            case var _ when After("SAVEPOINT ", sql) is { } name:
                _savepoints[name] = open.Events.Length;
                return null;
            case var _ when After("ROLLBACK TO ", sql) is { } name:
                // A savepoint before the first change need not be logged.
                open.Events.Truncate(_savepoints.GetValueOrDefault(name));
                return null;
            case var _ when After("XA END ", sql) is { } xid:
                _xid = xid;
                return null;
            case var _ when After("XA COMMIT ", sql) is { } xid:
                open.CommittedXid = xid;
                return Close();
            case var _ when After("XA ROLLBACK ", sql) is { } xid:
                TakePrepared(xid)?.Dispose();
                return Close();
            default:
                open.Events.Add(query);
                return open.Begin is null ? Close() : null;
        }
    }

    private LoggedTransaction Prepare()
    {
        var prepared = Open;
        TakePrepared(_xid)?.Dispose();
        _prepared[_xid] = prepared;
        Close();
        if (_prepared.Values.Sum(other => other.Events.MemoryBytes) > EventBuffer.MaxMemoryBytes)
            _prepared.Values.MaxBy(other => other.Events.MemoryBytes)!.Events.Spill();
        return new LoggedTransaction { Gtid = prepared.Gtid };
    }

    private LoggedTransaction? Close()
    {
        var closed = _open;
        _open = null;
        _savepoints.Clear();
        _ignoredTables.Clear();
        return closed;
    }
}

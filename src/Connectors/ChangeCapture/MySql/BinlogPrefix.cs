namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>The facts that a binlog file has about a position in it.</summary>
internal sealed class BinlogPrefix
{
    private readonly HashSet<long> _origins = [];
    private long _oldestSeconds = long.MaxValue;
    private bool _hasTransactions;

    private BinlogPrefix(BinlogCoordinates position, GtidSet purged)
    {
        Start = position;
        Gtids = purged;
    }

    /// <summary>The position, or the start of the transaction that contains it.</summary>
    public BinlogCoordinates Start { get; private set; }

    /// <summary>The transactions before <see cref="Start"/>.</summary>
    public GtidSet Gtids { get; }

    /// <summary>The transaction at <see cref="Start"/>, if the server has written one.</summary>
    public Gtid? Next { get; private set; }

    /// <summary>Whether the position is between two events.</summary>
    public bool IsBoundary { get; private set; }

    public static async Task<BinlogPrefix> ReadAsync(
        BinlogServer server, BinlogCoordinates position, CancellationToken cancellation)
    {
        var prefix = new BinlogPrefix(position, await server.ReadPurgedAsync(cancellation));
        prefix.IsBoundary = position.Position <= BinlogCoordinates.FirstPosition;
        var transactionStart = position.Position;
        await foreach (var logged in server.ReadAsync(position.File, cancellation))
        {
            prefix.Observe(logged);
            if (logged.IsGtid)
            {
                prefix.MoveTo(GtidEvent.Parse(logged).Id);
                transactionStart = logged.Position;
            }
            if (logged.Position < position.Position || !logged.ContinuesTransaction)
                continue;
            prefix.Start = position with { Position = Math.Min(transactionStart, position.Position) };
            return prefix;
        }
        prefix.MoveTo(null);
        return prefix;
    }

    /// <summary>Whether all events are later than an offset's time, or come from other servers than its own.</summary>
    /// <remarks>Before the first transaction of a file, an offset describes an event of an earlier file.</remarks>
    public bool Contradicts(MySqlOffset offset)
    {
        if (!_hasTransactions)
            return false;
        if (offset.Number(MySqlOffset.Origin) is { } origin and > 0 && !_origins.Contains(origin))
            return true;
        return offset.Predates(_oldestSeconds);
    }

    private void Observe(BinlogEvent logged)
    {
        IsBoundary |= logged.Position == Start.Position || logged.End == Start.Position;
        _hasTransactions |= logged.IsGtid && logged.Position < Start.Position;
        _origins.Add(logged.OriginId);
        if (logged.Seconds > 0)
            _oldestSeconds = Math.Min(_oldestSeconds, logged.Seconds);
        if (logged.Type is EventType.PreviousGtids or EventType.GtidList)
            Gtids.Add(GtidSet.Parse(logged));
    }

    private void MoveTo(Gtid? next)
    {
        if (Next is { } passed)
            Gtids.Add(passed);
        Next = next;
    }
}

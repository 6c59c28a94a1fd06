namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>Passes each transaction of the binlog to the decoder when it has committed.</summary>
internal sealed class BinlogStream(CaptureSettings settings, BinlogServer server, MySqlCatalog catalog,
    BinlogDecoder decoder, EventWriter events, BinlogPosition position) : IDisposable
{
    private readonly EventParser _parser = new(position.Transaction, server.HasChecksums);
    private readonly TransactionAssembler _assembler = CreateAssembler(settings, catalog);

    /// <summary>The end of the last event that was read.</summary>
    public BinlogCoordinates End => new(_parser.File, _parser.Next);

    public bool IsInTransaction => _assembler.IsInTransaction;

    public async ValueTask AddAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        var logged = _parser.Parse(bytes);
        switch (logged.Type)
        {
            case EventType.FormatDescription:
                position.EnterFile(_parser.File, logged.Seconds);
                if (!position.IsResuming)
                    events.Advance(position.Offset);
                break;
            case EventType.Incident:
                throw new ConnectException("The server reports that its binlog lacks changes after "
                    + $"{position.Transaction}. Reset the connector's offsets.");
            case >= EventType.FirstUnsupportedRows and <= EventType.LastUnsupportedRows:
                throw new ConnectException($"The binlog has rows in an event of type {(int)logged.Type} after "
                    + $"{position.Transaction}, which is not supported. Reset the connector's offsets.");
        }
        using var transaction = _assembler.Add(logged);
        if (transaction is null)
            return;
        var isDelivered = position.HasDelivered(transaction);
        if (transaction.CommittedXid is { } wanted && !isDelivered)
        {
            using var prepared = _assembler.TakePrepared(wanted) ?? await FindPreparedAsync(wanted, cancellation);
            transaction.Thread = prepared.Thread;
            await decoder.DecodeAsync(transaction, prepared, logged, cancellation);
        }
        else if (!isDelivered)
        {
            await decoder.DecodeAsync(transaction, transaction, logged, cancellation);
        }
        else
        {
            _assembler.ForgetCommitted(transaction);
            position.Skip(logged.End);
            events.Advance(position.Offset);
        }
    }

    public void Dispose() => _assembler.Dispose();

    private static TransactionAssembler CreateAssembler(CaptureSettings settings, MySqlCatalog catalog) => new(
        table => catalog.Captures(table) || settings.IsSignalTable(table), settings.Config.Get(MySqlKeys.IncludeQuery));

    /// <summary>Searches backwards for an XA transaction that was prepared before the stream's start.</summary>
    private async Task<LoggedTransaction> FindPreparedAsync(string xid, CancellationToken cancellation)
    {
        var commit = position.Transaction;
        var files = await server.ListAsync(cancellation);
        foreach (var (file, _) in files.Where(end => end.Sequence <= commit.Sequence).Reverse())
        {
            using var earlier = CreateAssembler(settings, catalog);
            await foreach (var logged in server.ReadAsync(file, cancellation))
            {
                if (file == commit.File && logged.Position >= commit.Position)
                    break;
                using var complete = earlier.Add(logged);
                if (complete is not null)
                    earlier.ForgetCommitted(complete);
            }
            var prepared = earlier.TakePrepared(xid);
            if (file == commit.File)
                _assembler.AdoptPrepared(earlier);
            if (prepared is not null)
                return prepared;
        }
        throw new ConnectException($"The XA transaction {xid} commits at {commit}, but the binlog file with its "
            + "changes was purged. Reset the connector's offsets.");
    }
}

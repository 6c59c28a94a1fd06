using System.Data.Common;
using Platform.Client;
using Platform.Connectors.Databases;
using ConnectionState = System.Data.ConnectionState;

namespace Platform.Connectors.Jdbc;

/// <summary>Writes each batch in one transaction, in the order of its records.</summary>
/// <remarks>The database writes a large batch while the worker converts the next one. The next put or commit then
/// handles its outcome.</remarks>
internal sealed class JdbcSinkTask(SinkTaskContext context) : SinkTask
{
    private const int StatementTimeoutSeconds = 120;
    private const int MinOverlappedRecords = 500;
    private const string SkipAdvice = "To skip such records, set errors.deadletterqueue.topic.name.";

    private readonly SinkSettings _settings = new(context.Plugin);
    private readonly FieldHistory _history = new();
    private readonly CancellationTokenSource _disposing = new();
    private DbConnection? _connection;
    private RowMapper? _mapper;
    private ShutdownProbe? _shutdown;

    /// <summary>The records of an earlier put that are not known to be written.</summary>
    private IReadOnlyList<SinkRecord> _earlier = [];

    /// <summary>The transaction for <see cref="_earlier"/>, which returns false after a rollback. It owns the
    /// connection while it runs. Null after a failure.</summary>
    private Task<bool>? _writing;

    /// <summary>The records of the last put that returned. The worker does not pass them again.</summary>
    private IReadOnlyList<SinkRecord> _returned = [];

    /// <summary>The id and the rows of the last transaction that got no response to its COMMIT.</summary>
    private (string Id, List<RowRun> Runs)? _lostCommit;

    internal override string OffsetMetadata => _history.Metadata;

    private UnconfirmedCommits Unconfirmed => field ??= new(context, _history);

    public override async ValueTask StartAsync(CancellationToken cancellation)
    {
        try
        {
            await ConnectAsync(cancellation);
        }
        catch (Exception error) when (DatabaseErrors.IsFromDatabase(error))
        {
            throw DatabaseErrors.Explain(error, _settings.Dialect.Description);
        }
    }

    public override async ValueTask OpenAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        // A running transaction can add to the unconfirmed commits.
        await Background.WhenEnded(WhenConnectionIdle().WaitAsync(cancellation));
        foreach (var (partition, committed) in await context.CommittedAsync(partitions, cancellation))
            _history.Load(Unconfirmed.Load(partition, committed));
    }

    public override async ValueTask PutAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
    {
        var known = _history.Metadata;
        // An aborted task must end the earlier transaction too, or it could not commit its offsets in time.
        await using var abort = cancellation.Register(_disposing.Cancel);
        try
        {
            await LeaveIfShuttingDownAsync(cancellation);
            await WriteAsync(records, cancellation);
            _returned = records;
            if (_history.Metadata != known)
                context.RequestCommit();
        }
        catch (Exception error)
        {
            _history.DiscardPending();
            // Closing the connection rolls back its transaction.
            await DisconnectAsync();
            if (DatabaseErrors.IsFromDatabase(error))
                throw DatabaseErrors.Explain(error, _settings.Dialect.Description);
            throw;
        }
    }

    public override async ValueTask<IReadOnlyDictionary<TopicPartition, long>> PreCommitAsync(
        IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation)
    {
        try
        {
            await PutAsync([], cancellation);
        }
        catch (RetriableException)
        {
            // The next put repeats the batch. An outage must not block a rebalance.
        }
        return await Unconfirmed.SaveAsync(BeforeEarlier(offsets), cancellation);
    }

    internal override async ValueTask<IReadOnlyDictionary<TopicPartition, long>> PreCommitAfterFailureAsync(
        IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation)
    {
        await DisconnectAsync();
        return await Unconfirmed.SaveAsync(BeforeEarlier(offsets), cancellation);
    }

    public override async ValueTask CloseAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        // The rows of a lost partition must not follow those of its next owner.
        await Background.WhenEnded(WhenConnectionIdle().WaitAsync(cancellation));
        Unconfirmed.Remove(partitions);
        // The next owner may write some of these rows, so they no longer show the outcome.
        _lostCommit = null;
        _earlier = [.. _earlier.Where(record => !partitions.Contains(record.Origin))];
        _returned = [.. _returned.Where(record => !partitions.Contains(record.Origin))];
    }

    public override async ValueTask DisposeAsync()
    {
        await _disposing.CancelAsync();
        await DisconnectAsync();
        _disposing.Dispose();
        await base.DisposeAsync();
    }

    private Dictionary<TopicPartition, long> BeforeEarlier(IReadOnlyDictionary<TopicPartition, long> offsets)
    {
        var allowed = offsets.ToDictionary();
        foreach (var first in _earlier.DistinctBy(record => record.Origin))
            allowed[first.Origin] = first.Offset;
        return allowed;
    }

    private async ValueTask<DbConnection> ConnectAsync(CancellationToken cancellation)
    {
        // A confirmed commit can be the last statement of a session. The driver then throws no database error.
        if (_connection is { State: ConnectionState.Closed or ConnectionState.Broken })
            throw new RetriableException($"{_settings.Dialect.Description} closed the connection.");
        if (_connection is not null)
            return _connection;
        _connection = await OpenConnectionAsync(cancellation);
        if (_settings.CommitCheck is { } check)
            await check.PrepareAsync(_connection, cancellation);
        return _connection;
    }

    private Task<DbConnection> OpenConnectionAsync(CancellationToken cancellation) =>
        _settings.Dialect.OpenAsync(StatementTimeoutSeconds, cancellation);

    private RowMapper CreateMapper(DbConnection connection) =>
        new(context, _settings, connection, _history, AwaitOpenConnectionAsync);

    private async Task AwaitOpenConnectionAsync()
    {
        await WhenConnectionIdle();
        await ConnectAsync(_disposing.Token);
    }

    private Task WhenConnectionIdle() => _writing ?? Task.CompletedTask;

    private async ValueTask LeaveIfShuttingDownAsync(CancellationToken cancellation)
    {
        if (_connection is null || _settings.Dialect is not PostgresDialect)
            return;
        _shutdown ??= new ShutdownProbe(OpenConnectionAsync, context.Plugin.Time);
        if (await _shutdown.IsShuttingDownAsync(cancellation))
            await DisconnectAsync();
    }

    private async ValueTask DisconnectAsync()
    {
        await Background.WhenEnded(WhenConnectionIdle());
        if (_writing is { IsCompletedSuccessfully: true } && await _writing)
            _earlier = [];
        _writing = null;
        var connection = _connection;
        _connection = null;
        _mapper = null;
        if (connection is not null)
            await connection.DisposeAsync();
    }

    private async Task WriteAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
    {
        var runs = _writing is null ? null : await TryMapAsync(records, cancellation);
        if (!await FinishEarlierAsync(cancellation))
            runs = null;
        Unconfirmed.RemovePassed(_returned);
        var unwritten = await WithoutCommittedAsync(records, cancellation);
        if (unwritten.Count < records.Count)
            runs = null;
        records = unwritten;
        if (records.Count == 0)
            return;
        runs ??= await TryMapAsync(records, cancellation);
        // The next batch must be mapped with the facts of this one, and they count only after its commit.
        if (runs is not null && records.Count >= MinOverlappedRecords && !_history.HasPending)
        {
            var stop = _disposing.Token;
            _earlier = records;
            _writing = Task.Run(() => TryWriteTogetherAsync(records, runs, stop), stop);
            return;
        }
        try
        {
            if (runs is null || !await TryWriteTogetherAsync(records, runs, cancellation))
                await WriteOneByOneAsync(records, cancellation);
            _history.CommitPending();
        }
        catch (Exception) when (Unconfirmed.Covers(records[0]))
        {
            // The worker asks for a commit only after a put has returned, and a stop must save the note.
            _earlier = records;
            await DisconnectAsync();
        }
    }

    private ValueTask<IReadOnlyList<SinkRecord>> WithoutCommittedAsync(
        IReadOnlyList<SinkRecord> records, CancellationToken cancellation) =>
        Unconfirmed.WithoutCommittedAsync(records, async (transaction, accepted) =>
        {
            var connection = await ConnectAsync(cancellation);
            var ownRuns = _lostCommit is { } own && own.Id == transaction ? own.Runs : null;
            var runs = ownRuns ?? await TryMapAsync(accepted, cancellation);
            return _settings.CommitCheck is { } check
                ? await check.WasCommittedAsync(connection, transaction, runs, cancellation)
                : false;
        }, cancellation);

    /// <summary>Returns false if the earlier batch had to be written again, which outdates mapped rows.</summary>
    private async Task<bool> FinishEarlierAsync(CancellationToken cancellation)
    {
        var isWritten = _writing is not null && await _writing.WaitAsync(cancellation);
        // After an outage, the rows themselves are probably fine.
        var mayFitTogether = _writing is null;
        _writing = null;
        if (!isWritten && _earlier.Count > 0)
        {
            _history.DiscardPending();
            var runs = mayFitTogether ? await TryMapAsync(_earlier, cancellation) : null;
            // The batch was one transaction, so the database has all of it or nothing.
            var isMissing = (await WithoutCommittedAsync(_earlier, cancellation)).Count > 0;
            if (isMissing && (runs is null || !await TryWriteTogetherAsync(_earlier, runs, cancellation)))
                await WriteOneByOneAsync(_earlier, cancellation);
            _history.CommitPending();
        }
        _earlier = [];
        return isWritten;
    }

    /// <summary>Returns null if a record does not fit its table.</summary>
    private async Task<List<RowRun>?> TryMapAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
    {
        var connection = await ConnectAsync(cancellation);
        _mapper ??= CreateMapper(connection);
        var runs = new List<RowRun>();
        foreach (var record in records)
        {
            try
            {
                if (await _mapper.MapAsync(record, cancellation) is not var (shape, values))
                    continue;
                if (runs.Count == 0 || runs[^1].Shape != shape)
                    runs.Add(new RowRun(shape, []));
                runs[^1].Rows.Add(values);
            }
            catch (ConnectException error) when (error is not RetriableException)
            {
                return null;
            }
        }
        return runs;
    }

    private async Task<bool> TryWriteTogetherAsync(
        IReadOnlyList<SinkRecord> records, List<RowRun> runs, CancellationToken cancellation)
    {
        if (runs.Count == 0)
            return true;
        var connection = await ConnectAsync(cancellation);
        await connection.ExecuteAsync("BEGIN", cancellation);
        try
        {
            await _settings.Dialect.WriteAsync(connection, runs, cancellation);
            // A deferred constraint fails only here.
            await CommitAsync(connection, records, runs, rejected: [], cancellation);
            return true;
        }
        catch (DbException error) when (!DatabaseErrors.IsTransient(error))
        {
            await connection.ExecuteAsync("ROLLBACK", cancellation);
            return false;
        }
    }

    private async Task CommitAsync(
        DbConnection connection, IReadOnlyList<SinkRecord> records, List<RowRun> runs, List<SinkRecord> rejected,
        CancellationToken cancellation)
    {
        // Repeating any other statement is harmless.
        var transaction = _settings.CommitCheck is { } check && runs.Exists(run => run.Shape.Kind == WriteKind.Insert)
            ? await check.IdentifyAsync(connection, cancellation)
            : null;
        try
        {
            await _settings.Dialect.CommitAsync(connection, cancellation);
        }
        catch (Exception error) when (transaction is not null && DatabaseErrors.MayHaveCommitted(error))
        {
            _lostCommit = (transaction, runs);
            Unconfirmed.Add(transaction, records, rejected);
            throw;
        }
    }

    // A later record of the batch can show what a field of an earlier one means.
    private static async Task LearnFieldsAsync(
        RowMapper mapper, IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
    {
        foreach (var record in records.Where(record => record.Value.Value.Kind is ValueKind.Map or ValueKind.Struct))
        {
            try
            {
                await mapper.MapAsync(record, cancellation);
            }
            catch (ConnectException)
            {
                // The caller maps the record again, and handles the error if it remains.
            }
        }
    }

    // If all later records had the new field too, the task would discard the rest of the topic.
    private static void ThrowIfSchemaMayHaveChanged(List<(SinkRecord Record, RowRun? Row, DataException? Error)> steps)
    {
        var continuing = new HashSet<TopicPartition>();
        foreach (var (record, row, error) in Enumerable.Reverse(steps))
        {
            if (record.Value.Value.Kind != ValueKind.Struct)
                continue;
            if (row is not null)
                continuing.Add(record.Origin);
            else if (TableDefinitions.IsStrayField(error) && !continuing.Contains(record.Origin))
                throw new ConnectException($"{error!.Message} {SkipAdvice}");
        }
    }

    /// <summary>Finds the records that the database rejects, and writes the others.</summary>
    private async Task WriteOneByOneAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
    {
        var connection = await ConnectAsync(cancellation);
        // The failure may come from a table that was altered, so the tables are described again. That precedes BEGIN, because MySQL commits on DDL.
        _mapper = CreateMapper(connection);
        await LearnFieldsAsync(_mapper, records, cancellation);
        _history.DiscardPending();
        var steps = new List<(SinkRecord Record, RowRun? Row, DataException? Error)>();
        foreach (var record in records)
        {
            try
            {
                if (await _mapper.MapAsync(record, cancellation) is var (shape, values))
                    steps.Add((record, new RowRun(shape, [values]), null));
            }
            catch (DataException error)
            {
                steps.Add((record, null, error));
            }
        }
        if (!_settings.HasDeadLetterTopic)
            ThrowIfSchemaMayHaveChanged(steps);
        var search = new RejectionSearch(_settings.Dialect, connection, cancellation);
        List<RowRun> rows = [.. steps.Select(step => step.Row).OfType<RowRun>()];
        var rejections = await search.WriteAsync(rows);
        var rejected = new List<SinkRecord>();
        foreach (var (record, row, mappingError) in steps)
        {
            if ((mappingError ?? rejections.GetValueOrDefault(row!)) is not { } error)
                continue;
            await context.ReportErrorAsync(record, error, cancellation);
            rejected.Add(record);
        }
        var accepted = rows.FindAll(row => !rejections.ContainsKey(row));
        await CommitAsync(connection, records, accepted, rejected, cancellation);
    }
}

using System.Data.Common;
using Platform.Connectors.Databases;

namespace Platform.Connectors.Jdbc;

/// <summary>Writes each batch in one transaction, in the order of its records. Nothing is buffered, so every offset that was put can be committed.</summary>
internal sealed class JdbcSinkTask(SinkTaskContext context) : SinkTask
{
    private const int StatementTimeoutSeconds = 120;
    private const string SkipAdvice = "To skip such records, set errors.deadletterqueue.topic.name.";

    private readonly SinkSettings _settings = new(context.Plugin);
    private readonly FieldHistory _history = new();
    private DbConnection? _connection;
    private RowMapper? _mapper;

    internal override string OffsetMetadata => _history.Metadata;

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
        foreach (var committed in (await context.CommittedAsync(partitions, cancellation)).Values)
            _history.Load(committed.Metadata);
    }

    public override async ValueTask PutAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
    {
        if (records.Count == 0)
            return;
        var known = _history.Metadata;
        try
        {
            if (!await TryWriteTogetherAsync(records, cancellation))
                await WriteOneByOneAsync(records, cancellation);
            _history.CommitPending();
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

    public override async ValueTask DisposeAsync()
    {
        await DisconnectAsync();
        await base.DisposeAsync();
    }

    private async ValueTask<DbConnection> ConnectAsync(CancellationToken cancellation) =>
        _connection ??= await _settings.Dialect.OpenAsync(StatementTimeoutSeconds, cancellation);

    private RowMapper CreateMapper(DbConnection connection) => new(context, _settings, connection, _history);

    private async ValueTask DisconnectAsync()
    {
        var connection = _connection;
        _connection = null;
        _mapper = null;
        if (connection is not null)
            await connection.DisposeAsync();
    }

    private async Task<bool> TryWriteTogetherAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
    {
        var connection = await ConnectAsync(cancellation);
        _mapper ??= CreateMapper(connection);
        var runs = new List<RowRun>();
        try
        {
            foreach (var record in records)
            {
                if (await _mapper.MapAsync(record, cancellation) is not var (shape, values))
                    continue;
                if (runs.Count == 0 || runs[^1].Shape != shape)
                    runs.Add(new RowRun(shape, []));
                runs[^1].Rows.Add(values);
            }
        }
        catch (ConnectException)
        {
            return false;
        }
        if (runs.Count == 0)
            return true;
        await connection.ExecuteAsync("BEGIN", cancellation);
        try
        {
            await _settings.Dialect.WriteAsync(connection, runs, cancellation);
            // A deferred constraint fails only here.
            await connection.ExecuteAsync("COMMIT", cancellation);
            return true;
        }
        catch (DbException error) when (!DatabaseErrors.IsTransient(error))
        {
            await connection.ExecuteAsync("ROLLBACK", cancellation);
            return false;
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
        var rejections = await search.WriteAsync([.. steps.Select(step => step.Row).OfType<RowRun>()]);
        foreach (var (record, row, mappingError) in steps)
        {
            if ((mappingError ?? rejections.GetValueOrDefault(row!)) is { } error)
                await context.ReportErrorAsync(record, error, cancellation);
        }
        await connection.ExecuteAsync("COMMIT", cancellation);
    }
}

using Platform.Client.Consuming;
using Platform.Sql.Parsing;
using Platform.Sql.Planning;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Streams.Runtime;

namespace Platform.Sql.Engine;

/// <summary>Runs one SELECT or PRINT for a client. Topics are read as the caller, so the caller's ACLs apply.</summary>
internal sealed class SelectRunner(SqlEngine engine, SqlSession session)
{
    private const int RowsPerBatch = 500;
    private const string LimitReached = "Limit Reached";
    private const string Completed = "Query Completed";

    private string _queryId = $"query_{Random.Shared.NextInt64()}";

    public async Task RunAsync(string sql, IResultSink sink, RemotePull remote, CancellationToken cancellation)
    {
        var statement = await ParseAsync(sql, cancellation);
        var query = statement is SelectStatement select ? await CompileAsync(select, cancellation) : null;
        if (query is TablePullQuery pull)
        {
            await PullAsync(pull, sink, remote, cancellation);
            return;
        }
        // The query ends before its last message is sent, because a client that has stopped reading would keep it counted against the limit.
        var finalMessage = await RunUntilClosedAsync(statement, query as StreamingQuery, sink, cancellation);
        await sink.EndAsync(finalMessage, cancellation);
    }

    /// <summary>Runs a pull query on this server's partitions only, for another server.</summary>
    public async Task<PartitionRows> ReadLocalAsync(string sql, IReadOnlyCollection<int> partitions, CancellationToken cancellation) =>
        await ParseAsync(sql, cancellation) is SelectStatement select && await CompileAsync(select, cancellation) is TablePullQuery pull
            ? new TablePull(engine, pull).ReadLocal(partitions)
            : throw new SqlException("Only a pull query over a table can be limited to partitions.");

    // Returns the final message. A PRINT has no query.
    private async Task<string?> RunUntilClosedAsync(Statement statement, StreamingQuery? query, IResultSink sink, CancellationToken cancellation)
    {
        using var entry = engine.ClientQueries.Add(query?.Plan.Sources[0].Name ?? "PRINT", statement.Text, session.Caller, cancellation);
        _queryId = entry.Id;
        var closing = entry.Closing.Token;
        string[] topics = query is null ? [((PrintTopic)statement).Topic] : [.. query.Plan.Topics.Distinct()];
        await using var watch = new DeletedTopicWatch(session.Caller.Admin, topics, engine.Services.Options.Time, entry.Closing);
        try
        {
            if (query is not null)
                return await StreamAsync(query, sink, closing);
            await new TopicPrinter(engine.Services.Registry, session.Caller).RunAsync((PrintTopic)statement, sink, closing);
            return null;
        }
        catch (OperationCanceledException) when (closing.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            if (watch.Deleted is { } topic)
                throw new SqlException($"The topic '{topic}' was deleted while the query was reading it.");
            if (engine.ClientQueries.IsShuttingDown)
                throw new SqlServiceException(SqlErrorCodes.Unavailable, "The SQL server is shutting down. Run the query again later, or on another server.");
            return "Query Terminated";
        }
    }

    private async Task<Statement> ParseAsync(string sql, CancellationToken cancellation)
    {
        var parts = Script.Split(sql);
        var state = engine.Servers.Urls.Count == 1 ? engine.Commands.State : await engine.Commands.CatchUpAsync(cancellation);
        foreach (var (index, part) in parts.Index())
        {
            var statement = session.Parse(part, state.Catalog);
            if (index == parts.Count - 1 && statement is SelectStatement or PrintTopic)
                return statement;
            session = session.After(statement)
                ?? throw new SqlException("This endpoint runs one SELECT or PRINT. Send other statements to /ksql.", part.Position);
        }
        throw new SqlException("The request has no SELECT or PRINT.");
    }

    private async Task<ClientQuery> CompileAsync(SelectStatement select, CancellationToken cancellation)
    {
        var query = QueryCompiler.Compile(select.Query, engine.Commands.State.Catalog, session.Settings, error =>
            engine.Services.ProcessingLog.Write(_queryId, error));
        await session.Caller.RequireAsync(AclOperation.Read, query.Plan.Topics, cancellation);
        return query;
    }

    private async Task PullAsync(TablePullQuery query, IResultSink sink, RemotePull remote, CancellationToken cancellation)
    {
        await using var batches = new TablePull(engine, query).ReadAsync(remote, cancellation).Take(query.Limit ?? int.MaxValue)
            .Select(static row => new ResultRow(row, IsTombstone: false)).Chunk(RowsPerBatch).GetAsyncEnumerator(cancellation);
        // The first batch is read before the header is sent, so most failures can still be an HTTP error.
        var hasBatch = await batches.MoveNextAsync();
        await sink.BeginAsync(_queryId, query.Columns, cancellation);
        for (; hasBatch; hasBatch = await batches.MoveNextAsync())
            await sink.WriteAsync(batches.Current, cancellation);
        await sink.EndAsync(finalMessage: null, cancellation);
    }

    // Returns the final message.
    private async Task<string> StreamAsync(StreamingQuery query, IResultSink sink, CancellationToken cancellation)
    {
        var services = engine.Services;
        await StatementPlanner.CheckTopicsAsync(query.Plan, new CallerCluster(session.Caller, services.Registry), cancellation);
        var rows = new List<ResultRow>();
        var remaining = query.Limit ?? long.MaxValue;
        var topology = query.BuildTopology($"transient-{Guid.NewGuid()}", services.Registry, row =>
        {
            if (rows.Count < remaining)
                rows.Add(row);
        });
        var skipped = new SkippedRecordNotice(services.Options.ServiceId);
        var options = services.StreamsOptionsOf(session.Settings) with
        {
            Client = session.Caller.Client,
            OnSkippedRecord = record =>
            {
                skipped.Add(record);
                services.ProcessingLog.Write(_queryId, record);
            },
        };
        await using var run = new TransientRun(topology, query.IsPull ? options with { AutoOffsetReset = AutoOffsetReset.Earliest } : options, services.State)
        {
            IsBounded = query.IsPull,
        };
        await run.OpenAsync(cancellation);
        await sink.BeginAsync(_queryId, query.Columns, cancellation);
        while (remaining > 0)
        {
            cancellation.ThrowIfCancellationRequested();
            if (!await run.StepAsync(cancellation))
                return skipped.AppendTo(Completed);
            await skipped.WarnAsync(sink, cancellation);
            if (rows.Count > 0)
                await sink.WriteAsync(rows, cancellation);
            remaining -= rows.Count;
            rows.Clear();
        }
        return LimitReached;
    }
}

using Platform.Sql.Planning;
using Platform.Sql.Planning.Bounded;
using Platform.Streams.Runtime;

namespace Platform.Sql.Engine;

/// <summary>Runs a push query, or a pull query that returns the records of a stream in timestamp order.</summary>
internal sealed class StreamingRun(SqlEngine engine, SqlSession session, StreamingQuery query, QueryNotices notices)
{
    private bool _hasWarnedOfLateRecords;

    /// <summary>Returns the final message.</summary>
    public async Task<string> RunAsync(IResultSink sink, CancellationToken cancellation)
    {
        var cluster = new CallerCluster(session.Caller, engine.Services.Registry);
        await StatementPlanner.CheckTopicsAsync(query.Plan, cluster, cancellation);
        var snapshot = query.IsPull ? await TakeSnapshotAsync(cancellation) : null;
        using var results = new ResultQueue(engine.Services.State, query.Limit);
        await using var run = CreateRun(results, snapshot);
        await run.OpenAsync(cancellation);
        await sink.BeginAsync(notices.QueryId, query.Columns, cancellation);
        while (!results.HasReachedLimit && await run.StepAsync(() => results.IsFull, cancellation))
        {
            cancellation.ThrowIfCancellationRequested();
            WarnOfLateRecords(run);
            await WaitForClientAsync(notices.SendWarningsAsync(sink, cancellation));
            while (results.SendPage(sink, cancellation) is { } write)
                await WaitForClientAsync(write);
            if (snapshot?.Offsets is not { } total)
                continue;
            var read = total - run.RemainingOffsets;
            await WaitForClientAsync(notices.SendProgressAsync(sink, read, total, cancellation));
        }
        if (snapshot is not null)
            await snapshot.VerifyAsync(session.Caller.Admin, cancellation);
        var finishing = notices.FinishAsync(sink, results.HasReachedLimit, cancellation);
        await WaitForClientAsync(finishing);
        return await finishing;

        Task WaitForClientAsync(Task write) => engine.ClientQueries.WaitForClientAsync(write, run.ReleaseMemory);
    }

    private async Task<TopicSnapshot> TakeSnapshotAsync(CancellationToken cancellation)
    {
        var source = query.Plan.Sources[0];
        var now = engine.Services.Options.Time.GetUtcNow().ToUnixTimeMilliseconds();
        var times = TimeRange.Of(query.Plan.Syntax.Where, source, now);
        var snapshot = await TopicSnapshot.TakeAsync(session.Caller.Admin, source.Topic, cancellation);
        return await snapshot.SeekAsync(session.Caller.Admin, times.From, cancellation);
    }

    private TransientRun CreateRun(ResultQueue results, TopicSnapshot? snapshot)
    {
        var services = engine.Services;
        var topology = query.BuildTopology($"transient-{Guid.NewGuid()}", services.Registry, results.Add);
        var options = services.StreamsOptionsOf(session.Settings) with
        {
            Client = session.Caller.Client,
            OnSkippedRecord = notices.OnSkipped,
            WatchPartitioning = new MisplacedKeys(query.Plan.Sources, notices.Warn).Watch,
        };
        return new TransientRun(topology, options, services.State, engine.ClientQueries.Buffers)
        {
            Ranges = snapshot?.Ranges,
            UsesStreamTime = query.UsesStreamTime,
        };
    }

    private void WarnOfLateRecords(TransientRun run)
    {
        if (_hasWarnedOfLateRecords || run.Counters.Late == 0)
            return;
        _hasWarnedOfLateRecords = true;
        notices.Warn("The query drops records that arrive after their window has closed. "
            + "A longer GRACE PERIOD includes them.");
    }
}

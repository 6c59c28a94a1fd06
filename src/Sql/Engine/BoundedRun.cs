using Platform.Protocol.Records;
using Platform.Sql.Planning.Bounded;
using Platform.Streams;
using Platform.Streams.Runtime;

namespace Platform.Sql.Engine;

/// <summary>Runs a bounded query. It sends totals and sorted rows only after it has read all of its input.</summary>
internal sealed class BoundedRun : IDisposable
{
    private const int MaxCatchUps = 10;

    private readonly BoundedQuery _query;
    private readonly TopicSnapshot _snapshot;
    private readonly QueryNotices _notices;
    private readonly RowDecoder _decoder;
    private readonly LatestRows? _table;
    private readonly ResultQueue _results;
    private readonly Action<Value[]> _addResult;

    /// <summary>The latest timestamp so far in each partition. It orders rows as a merge by timestamp would.</summary>
    private readonly long[] _partitionTimes;

    public BoundedRun(EngineServices services, BoundedPlan plan, QueryNotices notices)
    {
        _query = plan.Query;
        _snapshot = plan.Snapshot;
        _notices = notices;
        notices.Warn(_snapshot.Warning);
        if (plan.Source.Sample is { } sample)
            SampledFields.Watch(_query.Syntax, sample, notices.Warn);
        _decoder = new RowDecoder(_query, plan.Source, services.Registry);
        _table = _query.Source.IsTable ? new LatestRows(services.State) : null;
        _results = new ResultQueue(services.State, _query.Syntax.Limit);
        _addResult = _results.Add;
        _partitionTimes = new long[_snapshot.Ranges.Count];
    }

    /// <summary>Returns the final message.</summary>
    public async Task<string> RunAsync(BatchFetcher fetcher, IResultSink sink, CancellationToken cancellation)
    {
        await sink.BeginAsync(_notices.QueryId, _query.Columns, cancellation);
        await ScanAsync(fetcher, sink, cancellation);
        await _snapshot.VerifyAsync(fetcher.Admin, cancellation);
        foreach (var (_, row, timestamp) in _table?.Read() ?? [])
        {
            cancellation.ThrowIfCancellationRequested();
            if (row is not null)
                _query.Add(row, timestamp, _addResult);
        }
        foreach (var result in _query.Finish(cancellation).TakeWhile(_ => !_results.HasReachedLimit))
        {
            _results.Add(result);
            if (_results.IsFull)
                await _results.SendAsync(sink, cancellation);
        }
        await _results.SendAsync(sink, cancellation);
        // The message of a top ten must have the skipped records too.
        var message = await _notices.FinishAsync(sink, hasReachedLimit: false, cancellation);
        if (_notices.HasOmittedData)
            await sink.ReportOmissionsAsync(message, cancellation);
        return message;
    }

    public void Dispose()
    {
        _table?.Dispose();
        _results.Dispose();
    }

    private async Task ScanAsync(BatchFetcher fetcher, IResultSink sink, CancellationToken cancellation)
    {
        var total = _snapshot.Offsets;
        await _notices.SendProgressAsync(sink, 0, total, cancellation);
        var scan = new TopicScan(fetcher, _snapshot, Add);
        await foreach (var read in scan.RunAsync(cancellation))
        {
            await _notices.SendWarningsAsync(sink, cancellation);
            await _results.SendAsync(sink, cancellation);
            if (_results.HasReachedLimit)
                return;
            if (read < total)
                await _notices.SendProgressAsync(sink, read, total, cancellation);
        }
        if (scan.HasGaps)
            await CatchUpAsync(fetcher, cancellation);
        await _notices.SendProgressAsync(sink, total, total, cancellation);
    }

    // Compaction can remove a row during the scan because of a record after the snapshot. The rows are complete again
    // once the query has read all newer records without a gap.
    private async Task CatchUpAsync(BatchFetcher fetcher, CancellationToken cancellation)
    {
        var snapshot = _snapshot;
        for (var round = 0; round < MaxCatchUps; round++)
        {
            snapshot = await snapshot.NextAsync(fetcher.Admin, cancellation);
            var scan = new TopicScan(fetcher, snapshot, Add);
            await scan.RunAsync(cancellation).LastOrDefaultAsync(cancellation);
            if (!scan.HasGaps)
                return;
        }
        throw new SqlServiceException(SqlErrorCodes.Unavailable, $"The topic '{snapshot.Topic}' is compacted faster "
            + "than the query reads it, so rows could be missing. Raise its min.compaction.lag.ms.");
    }

    private void Add(TopicPartition partition, in Record record)
    {
        if (_results.HasReachedLimit || !_query.Times.Contains(record.Timestamp))
            return;
        DecodedRow decoded;
        try
        {
            decoded = _decoder.Decode(partition.Partition, record);
        }
        catch (Exception error) when (RowDecoder.IsBadRecord(error))
        {
            _notices.OnSkipped(new SkippedRecord(partition, record.Offset, error.Message) { Value = record.Value });
            return;
        }
        ref var time = ref _partitionTimes[partition.Partition];
        time = Math.Max(time, decoded.Timestamp);
        if (_table is not null)
            _table.Put(partition.Partition, decoded);
        else if (decoded.Row is { } row)
            _query.Add(row, time, _addResult);
    }
}

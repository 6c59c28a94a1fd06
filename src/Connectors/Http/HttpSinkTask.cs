using System.Buffers;
using System.Text;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Http;

/// <summary>Sends records in order, at least once. Consecutive records with the same URL share a request.</summary>
internal sealed class HttpSinkTask(SinkTaskContext context, HttpPlan plan) : SinkTask
{
    private readonly HttpEndpoint _endpoint = new(context.Plugin, plan);
    private readonly ResponseReporter _reporter = new(context.Plugin);
    private readonly JsonConverter _json = PlainJson.CreateConverter(hasNumericDecimals: true);

    /// <summary>The records of the current put that are done. If the worker repeats the put, they are not sent again.</summary>
    private readonly HashSet<(TopicPartition Partition, long Offset)> _done = [];

    public override async ValueTask StartAsync(CancellationToken cancellation) => await _reporter.StartAsync(cancellation);

    public override async ValueTask PutAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
    {
        var doneBefore = _done.Count;
        try
        {
            var batch = new List<Message>();
            foreach (var record in records)
            {
                if (_done.Contains((record.Origin, record.Offset)) || await PrepareAsync(record, cancellation) is not { } message)
                    continue;
                if (batch is [var first, ..] && (batch.Count == plan.BatchSize || first.Url != message.Url || first.IsDelete || message.IsDelete))
                {
                    await SendAsync(batch, cancellation);
                    batch = [];
                }
                batch.Add(message);
            }
            if (batch.Count > 0)
                await SendAsync(batch, cancellation);
        }
        catch (RetriableException error) when (_done.Count > doneBefore)
        {
            throw new RetriableException(error.Message, error) { HasProgress = true };
        }
        _done.Clear();
    }

    public override async ValueTask<IReadOnlyDictionary<TopicPartition, long>> PreCommitAsync(
        IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation)
    {
        await _reporter.FlushAsync(cancellation);
        return offsets;
    }

    internal override ValueTask<IReadOnlyDictionary<TopicPartition, long>> PreCommitAfterFailureAsync(
        IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation) =>
        PreCommitAsync(offsets, cancellation);

    public override ValueTask CloseAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        _done.RemoveWhere(record => partitions.Contains(record.Partition));
        return ValueTask.CompletedTask;
    }

    public override ValueTask DisposeAsync()
    {
        _endpoint.Dispose();
        return _reporter.DisposeAsync();
    }

    /// <summary>Returns null for a record that is skipped.</summary>
    private async ValueTask<Message?> PrepareAsync(SinkRecord record, CancellationToken cancellation)
    {
        try
        {
            if (!record.Value.Value.IsNull)
                return new(record, plan.Url.For(record), BodyOf(record.Value));
            if (plan.OnTombstone == OnTombstone.Delete)
                return new(record, plan.Url.For(record), null);
            if (plan.OnTombstone == OnTombstone.Fail)
                throw new DataException("The value is null. To skip tombstones, use the Filter transformation with the RecordIsTombstone predicate.");
            if (plan.OnTombstone == OnTombstone.Log)
                context.Plugin.Logger.LogWarning("Skipped the tombstone at offset {Offset} of {Partition}", record.Offset, record.Origin);
        }
        catch (DataException error)
        {
            await context.ReportErrorAsync(record, error, cancellation);
        }
        return null;
    }

    private byte[] BodyOf(SchemaAndValue data) => data.Value.Kind switch
    {
        ValueKind.String when !plan.IsJson => Encoding.UTF8.GetBytes(data.Value.AsString()),
        ValueKind.Bytes when !plan.IsJson => data.Value.AsBytes().ToArray(),
        _ => _json.ToJson(data).ToArray(),
    };

    private byte[] Join(List<Message> batch)
    {
        var body = new ArrayBufferWriter<byte>();
        for (var index = 0; index < batch.Count; index++)
        {
            Encoding.UTF8.GetBytes(index == 0 ? plan.Frame.Prefix : plan.Frame.Separator, body);
            body.Write(batch[index].Body);
        }
        Encoding.UTF8.GetBytes(plan.Frame.Suffix, body);
        return body.WrittenSpan.ToArray();
    }

    private async Task SendAsync(List<Message> batch, CancellationToken cancellation)
    {
        // With a slow server, the rest of the put would outlast task.shutdown.graceful.timeout.ms.
        context.Stopping.ThrowIfCancellationRequested();
        var first = batch[0];
        var request = _endpoint.SendAsync(first.Url, first.IsDelete ? null : Join(batch), cancellation);
        context.DelayAbortFor(request);
        var result = await request;
        if (result.IsSuccess || (first.IsDelete && result.Status is 404 or 410))
        {
            foreach (var message in batch)
            {
                await FinishAsync(message.Record, result, isAccepted: true, cancellation);
                context.MarkProcessed(message.Record);
            }
            return;
        }
        ThrowUnlessAboutRecords(result);
        if (batch.Count > 1)
        {
            // Halving finds the bad record, and delivers the others.
            await SendAsync(batch[..(batch.Count / 2)], cancellation);
            await SendAsync(batch[(batch.Count / 2)..], cancellation);
            return;
        }
        await FinishAsync(first.Record, result, isAccepted: false, cancellation);
        if (plan.OnRejection == OnRejection.Fail)
            await context.ReportErrorAsync(first.Record, new DataException($"{_endpoint.Origin} rejected the record with {result}."), cancellation);
        else
            context.CountSkipped(first.Record);
        if (plan.OnRejection == OnRejection.Log)
            context.Plugin.Logger.LogWarning("Skipped offset {Offset} of {Partition}: {Result}", first.Record.Offset, first.Record.Origin, result);
        context.MarkProcessed(first.Record);
    }

    // An outage or a wrong config must not make every record look bad, because a tolerant connector would skip them all.
    private void ThrowUnlessAboutRecords(HttpResult result)
    {
        var message = $"{_endpoint.Origin} responded with {result}.";
        if (plan.IsRetried(result.Status))
            throw new RetriableException(message);
        if (result.Status is 408 or 429 or 502 or 503 or 504 or 507)
            throw new ConnectException($"{message} To wait for the server, extend retry.on.status.codes.");
        if (result.Status is 401 or 403 or 407)
            throw new ConnectException($"{message} Check the connector's credentials.");
        if (result.Status < 400)
            throw new ConnectException($"{message} The connector does not follow redirects. Use the final URL.");
        if (result.Status is 405 or 415 || (result.Status == 404 && !plan.Url.HasKey))
            throw new ConnectException($"{message} Check the URL, the method and the Content-Type header.");
    }

    private async ValueTask FinishAsync(SinkRecord record, HttpResult result, bool isAccepted, CancellationToken cancellation)
    {
        _done.Add((record.Origin, record.Offset));
        await _reporter.ReportAsync(record, result, isAccepted, cancellation);
    }

    /// <summary>A record as part of a request. A tombstone has no body.</summary>
    private sealed record Message(SinkRecord Record, string Url, byte[]? Body)
    {
        public bool IsDelete => Body is null;
    }
}

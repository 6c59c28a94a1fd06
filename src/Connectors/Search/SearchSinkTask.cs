using System.Buffers;

namespace Platform.Connectors.Search;

/// <summary>Writes the records of each put in bulk requests, one after another. Repeating a put leaves the same documents.</summary>
internal sealed class SearchSinkTask(SinkTaskContext context, string onNull) : SinkTask
{
    // Any other error, such as a closed index, would hit all records. A tolerant connector must not skip them.
    private static readonly string[] DocumentErrors =
    [
        "mapper_parsing_exception", "document_parsing_exception", "strict_dynamic_mapping_exception",
        "x_content_parse_exception", "mapper_exception",
    ];

    // The servers report these problems of an index as illegal_argument_exception, without a code of their own.
    private static readonly string[] IndexProblems =
        ["no write index is defined", "pipeline with id", "only write ops with", "Validation Failed"];

    private readonly SearchClient _client = new(context.Plugin);
    private readonly BulkActions _actions = new(context.Config);
    private readonly int _maxRecords = context.Config.Get(SearchKeys.BatchSize);
    private readonly long _maxBytes = context.Config.Get(SearchKeys.BulkBytes) is var bytes and > 0 ? bytes : long.MaxValue;
    private readonly bool _isTolerant = string.Equals(context.Config.Values.GetValueOrDefault("errors.tolerance"), "all", StringComparison.OrdinalIgnoreCase);
    private readonly ArrayBufferWriter<byte> _body = new();

    /// <summary>The records in the body, each with the position at which its action ends.</summary>
    private readonly List<(SinkRecord Record, int End)> _pending = [];

    private bool _hasLoggedConflict;

    public override async ValueTask PutAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
    {
        Clear();
        foreach (var record in records)
        {
            try
            {
                await AddAsync(record, cancellation);
            }
            catch (DataException error)
            {
                await RejectAsync(record, error, context.Config.Get(SearchKeys.DropsInvalid) ? "warn" : "fail", cancellation);
            }
            if (_pending.Count < _maxRecords && _body.WrittenCount < _maxBytes)
                continue;
            await SendAsync(0, _pending.Count, cancellation);
            Clear();
        }
        await SendAsync(0, _pending.Count, cancellation);
        Clear();
    }

    public override ValueTask DisposeAsync()
    {
        _client.Dispose();
        return ValueTask.CompletedTask;
    }

    private static bool IsAboutDocument(SinkRecord record, BulkItem item) => item.ErrorType switch
    {
        // Only a transformation can give one record another index than the rest of its topic.
        "invalid_index_name_exception" => record.Topic != record.Origin.Topic,
        "illegal_argument_exception" =>
            !IndexProblems.Any(problem => item.Reason.StartsWith(problem, StringComparison.Ordinal)),
        _ => DocumentErrors.Contains(item.ErrorType),
    };

    private void Clear()
    {
        _pending.Clear();
        _body.ResetWrittenCount();
    }

    private async ValueTask AddAsync(SinkRecord record, CancellationToken cancellation)
    {
        var destination = _actions.DestinationOf(record.Topic);
        if (record.Value.Value.IsNull)
        {
            if (onNull == "fail")
                throw new DataException("The record is a tombstone. Set behavior.on.null.values to delete or ignore.");
            if (onNull == "ignore" || destination.IgnoresKey || record.Key.Value.IsNull)
                return;
        }
        else if (destination is { Exists: false, IgnoresSchema: false } && !_actions.IsStream && record.Value.Schema is { Type: SchemaType.Struct } schema)
        {
            await _client.EnsureIndexAsync(destination.Index, _actions.MappingOf(schema), cancellation);
            destination.Exists = true;
        }
        _body.Write(_actions.ActionOf(record, destination).Span);
        _pending.Add((record, _body.WrittenCount));
    }

    private async Task SendAsync(int first, int count, CancellationToken cancellation)
    {
        if (count == 0)
            return;
        var start = first == 0 ? 0 : _pending[first - 1].End;
        var body = _body.WrittenMemory[start.._pending[first + count - 1].End];
        if (await _client.BulkAsync(body, count, cancellation) is { } items)
        {
            for (var index = 0; index < count; index++)
                await CheckAsync(_pending[first + index].Record, items[index], cancellation);
        }
        else if (count == 1)
        {
            var error = new DataException($"The document of {body.Length} bytes is too large for {_client.Origin}. Raise its http.max_content_length.");
            await RejectAsync(_pending[first].Record, error, context.Config.Get(SearchKeys.OnMalformed), cancellation);
        }
        else
        {
            await SendAsync(first, count / 2, cancellation);
            await SendAsync(first + (count / 2), count - (count / 2), cancellation);
        }
    }

    private async ValueTask CheckAsync(SinkRecord record, BulkItem item, CancellationToken cancellation)
    {
        if (item.ErrorType.Length == 0 || (item.Status == 404 && record.Value.Value.IsNull) || (item.Status == 409 && _actions.IsStream))
            return;
        var message = $"{_client.Origin} rejected the document for the index '{_actions.DestinationOf(record.Topic).Index}': {item}";
        // A full disk blocks the index. An upsert conflicts if another writer is changing the document.
        var isUpsertConflict = item.Status == 409 && context.Config.Get(SearchKeys.WriteMethod) == "upsert";
        if (item.Status is 429 or >= 500 || item.ErrorType == "cluster_block_exception" || isUpsertConflict)
            throw new RetriableException(message);
        if (item.Status == 409)
            await OnConflictAsync(record, new DataException(message), cancellation);
        else if (IsAboutDocument(record, item))
            await RejectAsync(record, new DataException(message), context.Config.Get(SearchKeys.OnMalformed), cancellation);
        else
            throw new ConnectException(message);
    }

    private async ValueTask OnConflictAsync(SinkRecord record, DataException error, CancellationToken cancellation)
    {
        if (context.Config.Get(SearchKeys.OnConflict) is var policy and not "ignore")
        {
            await RejectAsync(record, error, policy, cancellation);
            return;
        }
        if (_hasLoggedConflict)
            return;
        _hasLoggedConflict = true;
        context.Plugin.Logger.LogWarning("Skipped offset {Offset} of {Partition}, because its document has a later version. This is normal after a restart. "
            + "If the topic was recreated or got more partitions, use write.method=upsert or a new index", record.Offset, record.Origin);
    }

    /// <summary>A tolerant connector reports each record that it skips, so that the dead-letter topic gets it.</summary>
    private async ValueTask RejectAsync(SinkRecord record, DataException error, string policy, CancellationToken cancellation)
    {
        if (policy is "fail" or "report" || _isTolerant)
            await context.ReportErrorAsync(record, error, cancellation);
        else
            context.CountSkipped(record);
        if (policy == "warn")
            context.Plugin.Logger.LogWarning("Skipped offset {Offset} of {Partition}: {Reason}", record.Offset, record.Origin, error.Message);
    }
}

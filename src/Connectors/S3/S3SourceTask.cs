namespace Platform.Connectors.S3;

/// <summary>Lists the bucket, and reads one object at a time from a temporary file. No connection then waits while Kafka is slow.</summary>
internal sealed class S3SourceTask(SourceTaskContext context) : SourceTask
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly Bucket _bucket = new(context.Plugin);
    private readonly ObjectSelector _selector = new(context.Config);
    private readonly ObjectReader _reader = new(context.Config);
    private readonly string _bucketName = context.Config.Get(S3Keys.Bucket);
    private readonly int _maxRecords = context.Config.Get(S3SourceConnector.MaxRecords);
    private readonly TimeSpan _interval = TimeSpan.FromMilliseconds(context.Config.Get(S3SourceConnector.PollMs));
    private Dictionary<OffsetMap, ObjectProgress> _progress = [];
    private Queue<SourceObject> _queue = [];
    private OpenObject? _open;
    private long? _listedAt;
    private bool _hasLoggedSkipped;

    public override async ValueTask StartAsync(CancellationToken cancellation) =>
        _progress = (await context.ReadOffsetsAsync(cancellation)).ToDictionary(entry => entry.Key, entry => ObjectProgress.From(entry.Value));

    public override async ValueTask<IReadOnlyList<SourceRecord>> PollAsync(CancellationToken cancellation)
    {
        if (_open is null && _queue.Count == 0)
            await ListWhenDueAsync(cancellation);
        if (_open is null && _queue.TryPeek(out var next))
        {
            _open = await OpenAsync(next, cancellation);
            _queue.Dequeue();
        }
        return _open is null ? [] : await ReadAsync(_open, cancellation);
    }

    public override async ValueTask DisposeAsync()
    {
        _bucket.Dispose();
        await CloseAsync();
    }

    private OffsetMap PartitionOf(string key) => new(("bucket", _bucketName), ("key", key));

    private async Task ListWhenDueAsync(CancellationToken cancellation)
    {
        var time = context.Plugin.Time;
        if (_listedAt is { } listedAt && _interval - time.GetElapsedTime(listedAt) is var wait && wait > TimeSpan.Zero)
        {
            await Task.Delay(wait < MaxWait ? wait : MaxWait, time, cancellation);
            return;
        }
        var unread = new List<SourceObject>();
        await foreach (var (key, etag) in _bucket.ListAsync(_selector.Prefix, cancellation))
        {
            if (_selector.Describe(key) is not { } source)
                LogSkipped(key);
            else if (_selector.IsOwn(source) && (_progress.GetValueOrDefault(PartitionOf(key)) is not { IsComplete: true } done || done.ETag != etag))
                unread.Add(source);
        }
        _queue = new(ObjectSelector.InOrder(unread));
        _listedAt = time.GetTimestamp();
    }

    private void LogSkipped(string key)
    {
        if (!_hasLoggedSkipped)
            context.Plugin.Logger.LogWarning("Skipping objects that belong to no topic, such as {Key}. See the configs mode and topic.regex.list", key);
        _hasLoggedSkipped = true;
    }

    /// <summary>Returns null for an object that was deleted after the listing.</summary>
    private async Task<OpenObject?> OpenAsync(SourceObject source, CancellationToken cancellation)
    {
        if (await _bucket.DownloadAsync(source.Key, cancellation) is not var (file, etag))
            return null;
        var partition = PartitionOf(source.Key);
        var skipped = _progress.GetValueOrDefault(partition) is { } progress && progress.ETag == etag ? progress.Records : 0;
        return new OpenObject(source, partition, etag, skipped, file, _reader.ReadAsync(file, source.Key).GetAsyncEnumerator(CancellationToken.None));
    }

    private async Task<List<SourceRecord>> ReadAsync(OpenObject open, CancellationToken cancellation)
    {
        var records = new List<SourceRecord>();
        while (records.Count < _maxRecords)
        {
            cancellation.ThrowIfCancellationRequested();
            var (hasRow, fileError) = await MoveNextAsync(open);
            var error = hasRow ? open.Rows.Current.Error : fileError;
            // If the error fails the task, the records before it must have been produced.
            if (error is not null && records.Count > 0)
            {
                open.Held = (hasRow, fileError);
                break;
            }
            if (hasRow && ++open.Position <= open.Skipped)
                continue;
            if (error is not null)
                Report(open, error, hasRow ? open.Position : open.Position + 1);
            if (!hasRow)
            {
                _progress[open.Partition] = new ObjectProgress(open.ETag, open.Position, IsComplete: true);
                context.AdvanceOffset(open.Partition, _progress[open.Partition].ToOffset());
                await CloseAsync();
                break;
            }
            if (error is null)
                records.Add(RecordOf(open));
        }
        return records;
    }

    private static SourceRecord RecordOf(OpenObject open) => new()
    {
        Topic = open.Source.Topic,
        Partition = open.Source.Origin?.Partition,
        Value = open.Rows.Current.Data,
        SourcePartition = open.Partition,
        SourceOffset = new ObjectProgress(open.ETag, open.Position, IsComplete: false).ToOffset(),
    };

    private static async ValueTask<(bool HasRow, DataException? FileError)> MoveNextAsync(OpenObject open)
    {
        if (open.Held is { } held)
        {
            open.Held = null;
            return held;
        }
        try
        {
            return (await open.Rows.MoveNextAsync(), null);
        }
        catch (Exception error) when (ObjectReader.IsCorruption(error))
        {
            return (false, new DataException($"The rest of the object is unreadable. {error.Message}", error));
        }
    }

    private void Report(OpenObject open, DataException error, long number) =>
        context.ReportError(new DataException($"Record {number} of s3://{_bucketName}/{open.Source.Key}: {error.Message}", error));

    private async ValueTask CloseAsync()
    {
        if (_open is not { } open)
            return;
        _open = null;
        await open.Rows.DisposeAsync();
        await open.File.DisposeAsync();
    }

    private sealed record OpenObject(SourceObject Source, OffsetMap Partition, string ETag, long Skipped, Stream File, IAsyncEnumerator<ObjectRow> Rows)
    {
        /// <summary>The number of rows that were read, including those that an earlier run had produced.</summary>
        public long Position { get; set; }

        /// <summary>A result that is left for the next poll.</summary>
        public (bool HasRow, DataException? FileError)? Held { get; set; }
    }
}

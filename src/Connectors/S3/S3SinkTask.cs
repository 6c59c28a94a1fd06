using Platform.Client.Admin;

namespace Platform.Connectors.S3;

/// <summary>Buffers the records of each partition and uploads them exactly once.</summary>
/// <remarks>Before an upload, the task commits an <see cref="UploadIntent"/>. A task that has lost the partition cannot commit, so it
/// uploads nothing. If it loses the partition after the commit, its successor repeats the same upload, and the order does not matter.
/// One upload at a time runs in the background, while the task converts the next records.</remarks>
internal sealed class S3SinkTask(SinkTaskContext context, SinkPlan plan) : SinkTask
{
    private readonly Bucket _bucket = new(context.Plugin);
    private readonly long _maxBytes = context.Config.Get(SinkPlan.BufferBytes);
    private readonly Dictionary<TopicPartition, PartitionState> _partitions = [];
    private readonly CancellationTokenSource _disposing = new();
    private long _bufferedBytes;
    private Upload? _upload;

    /// <summary>Whether the last put failed, so that the worker passes its records again.</summary>
    private bool _isRepeating;

    public override async ValueTask OpenAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        var committed = await context.CommittedAsync(partitions, cancellation);
        foreach (var partition in partitions)
            _partitions[partition] = new(partition) { Intent = UploadIntent.Parse(committed.GetValueOrDefault(partition).Metadata) };
    }

    public override async ValueTask PutAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
    {
        var isRepeated = _isRepeating;
        _isRepeating = true;
        if (_upload?.Attempt?.IsCompleted == true)
            await FinishUploadAsync(cancellation);
        var nowMs = context.Plugin.Time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var state in _partitions.Values)
        {
            if (IsFull(state) || (state is { Intent: null, Batch: { } batch } && plan.IsExpired(batch.WallclockMs, nowMs)))
                await UploadAsync(state, cancellation);
        }
        foreach (var record in records)
        {
            var state = _partitions[record.Origin];
            if (isRepeated && record.Offset < state.Next)
                continue;
            try
            {
                await AddAsync(state, record, nowMs, cancellation);
            }
            catch (DataException error)
            {
                await context.ReportErrorAsync(record, error, cancellation);
            }
            state.Next = record.Offset + 1;
            if (IsFull(state))
                await UploadAsync(state, cancellation);
            if (_bufferedBytes > _maxBytes)
                await FreeMemoryAsync(cancellation);
        }
        // A repeated put must not succeed before the upload has, or the worker's retries would never end.
        if (isRepeated || records.Count == 0)
            await FinishUploadAsync(cancellation);
        _isRepeating = false;
    }

    public override async ValueTask<IReadOnlyDictionary<TopicPartition, long>> PreCommitAsync(
        IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation)
    {
        // During a failing put, the worker must be able to give up the partitions without another upload.
        if (!_isRepeating)
            await FlushAsync(offsets, cancellation);
        var allowed = new Dictionary<TopicPartition, long>();
        foreach (var (partition, processed) in offsets)
        {
            var state = _partitions[partition];
            // Another commit would erase the intent.
            if (state.Intent is null && _upload?.Partition != partition)
                allowed[partition] = state.Batch?.Start ?? Math.Max(processed, state.Next);
        }
        return allowed;
    }

    public override ValueTask CloseAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        foreach (var partition in partitions)
        {
            if (_partitions.Remove(partition, out var state))
                _bufferedBytes -= state.Batch?.Size ?? 0;
        }
        if (_upload is { } upload && partitions.Contains(upload.Partition))
        {
            _bufferedBytes -= upload.Batch.Size;
            _upload = null;
        }
        return ValueTask.CompletedTask;
    }

    public override async ValueTask DisposeAsync()
    {
        await _disposing.CancelAsync();
        _disposing.Dispose();
        _bucket.Dispose();
    }

    private bool IsFull(PartitionState state) => state.Intent is { } intent ? state.Next >= intent.End : state.Batch?.Count >= plan.MaxRecords;

    private async ValueTask AddAsync(PartitionState state, SinkRecord record, long nowMs, CancellationToken cancellation)
    {
        if (record.Value.Value.IsNull && plan.OnNull == "ignore")
            return;
        if (record.Value.Value.IsNull && plan.OnNull == "fail")
            throw new DataException($"The value is null. Set {S3SinkConnector.OnNull.Name}=ignore to skip tombstones.");
        if (record.Offset >= state.Intent?.End || state.Batch?.Accepts(record) == false)
            await UploadAsync(state, cancellation);
        var batch = state.Batch ?? new ObjectBatch(plan, record, state.Intent?.WallclockMs ?? nowMs);
        var sizeBefore = batch.Size;
        batch.Add(record);
        state.Batch = batch;
        _bufferedBytes += batch.Size - sizeBefore;
    }

    private async ValueTask FreeMemoryAsync(CancellationToken cancellation)
    {
        await FinishUploadAsync(cancellation);
        if (_bufferedBytes <= _maxBytes || _partitions.Values.Where(state => state.Intent is null).MaxBy(state => state.Batch?.Size) is not { } largest)
            return;
        await UploadAsync(largest, cancellation);
        await FinishUploadAsync(cancellation);
    }

    private async ValueTask FlushAsync(IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation)
    {
        foreach (var (partition, processed) in offsets)
        {
            var state = _partitions[partition];
            if (state.Intent is { } intent ? processed >= intent.End : plan.FlushesOnCommit)
                await TryUploadAsync(state, cancellation);
        }
        await FinishUploadAsync(cancellation);
    }

    private async ValueTask UploadAsync(PartitionState state, CancellationToken cancellation)
    {
        if (!await TryUploadAsync(state, cancellation))
            throw new RetriableException($"The upload for {state.Partition} was postponed, because the consumer group did not accept the offset commit.");
    }

    private async ValueTask<bool> TryUploadAsync(PartitionState state, CancellationToken cancellation)
    {
        if (state.Batch is { } batch)
        {
            await FinishUploadAsync(cancellation);
            // A commit that seems to fail may have been stored, so the batch must not grow from here on.
            state.Intent = new UploadIntent(batch.End, batch.WallclockMs);
            if (!await TryCommitAsync(state.Partition, new OffsetAndMetadata(batch.Start, Metadata: state.Intent.ToString()), cancellation))
                return false;
            _upload = new Upload(state.Partition, batch) { Attempt = StartUpload(batch) };
        }
        state.Batch = null;
        state.Intent = null;
        return true;
    }

    private Task StartUpload(ObjectBatch batch)
    {
        var cancellation = _disposing.Token;
        return Task.Run(() => batch.UploadAsync(_bucket, cancellation), cancellation);
    }

    private async ValueTask FinishUploadAsync(CancellationToken cancellation)
    {
        if (_upload is not { } upload)
            return;
        var attempt = upload.Attempt ?? StartUpload(upload.Batch);
        upload.Attempt = null;
        await attempt.WaitAsync(cancellation);
        _upload = null;
        _bufferedBytes -= upload.Batch.Size;
        // If the group rejects this commit, the intent stays, and a successor repeats the upload.
        await TryCommitAsync(upload.Partition, new OffsetAndMetadata(upload.Batch.End), cancellation);
    }

    private ValueTask<bool> TryCommitAsync(TopicPartition partition, OffsetAndMetadata offset, CancellationToken cancellation) =>
        context.TryCommitAsync(new Dictionary<TopicPartition, OffsetAndMetadata> { [partition] = offset }, cancellation);

    /// <summary>A batch whose intent is committed.</summary>
    private sealed record Upload(TopicPartition Partition, ObjectBatch Batch)
    {
        /// <summary>The running request, or null after a failure.</summary>
        public Task? Attempt { get; set; }
    }

    private sealed record PartitionState(TopicPartition Partition)
    {
        public ObjectBatch? Batch { get; set; }

        /// <summary>The upload that this task or a predecessor has begun. It alone decides where the batch ends.</summary>
        public UploadIntent? Intent { get; set; }

        /// <summary>The offset after the last record that was added, skipped or reported.</summary>
        public long Next { get; set; }
    }
}

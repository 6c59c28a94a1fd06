using Platform.Client.Admin;

namespace Platform.Connectors.S3;

/// <summary>Buffers the records of each partition and uploads them exactly once.</summary>
/// <remarks>Before an upload, the task commits an <see cref="UploadIntent"/>. A task that has lost the partition cannot commit, so it
/// uploads nothing. If it loses the partition after the commit, its successor repeats the same upload, and the order does not matter.</remarks>
internal sealed class S3SinkTask(SinkTaskContext context, SinkPlan plan) : SinkTask
{
    private readonly Bucket _bucket = new(context.Plugin);
    private readonly long _maxBytes = context.Config.Get(SinkPlan.BufferBytes);
    private readonly Dictionary<TopicPartition, PartitionState> _partitions = [];
    private long _bufferedBytes;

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
        var nowMs = context.Plugin.Time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var state in _partitions.Values)
        {
            if (state.IsComplete || (state is { Intent: null, Batch: { } batch } && plan.IsExpired(batch.WallclockMs, nowMs)))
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
            if (state.IsComplete || (state.Intent is null && state.Batch?.Count >= plan.MaxRecords))
                await UploadAsync(state, cancellation);
            if (_bufferedBytes > _maxBytes && _partitions.Values.Where(other => other.Intent is null).MaxBy(other => other.Batch?.Size) is { } largest)
                await UploadAsync(largest, cancellation);
        }
        _isRepeating = false;
    }

    public override async ValueTask<IReadOnlyDictionary<TopicPartition, long>> PreCommitAsync(
        IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation)
    {
        var allowed = new Dictionary<TopicPartition, long>();
        foreach (var (partition, processed) in offsets)
        {
            var state = _partitions[partition];
            // During a failing put, the worker must be able to give up the partitions without another upload.
            if (!_isRepeating && (state.Intent is { } intent ? processed >= intent.End : plan.FlushesOnCommit))
                await TryUploadAsync(state, cancellation);
            // Another commit would erase the intent.
            if (state.Intent is null)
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
        return ValueTask.CompletedTask;
    }

    public override ValueTask DisposeAsync()
    {
        _bucket.Dispose();
        return ValueTask.CompletedTask;
    }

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

    private async ValueTask UploadAsync(PartitionState state, CancellationToken cancellation)
    {
        if (!await TryUploadAsync(state, cancellation))
            throw new RetriableException($"The upload for {state.Partition} was postponed, because the consumer group did not accept the offset commit.");
    }

    private async ValueTask<bool> TryUploadAsync(PartitionState state, CancellationToken cancellation)
    {
        if (state.Batch is { } batch)
        {
            // A commit that seems to fail may have been stored, so the batch must not grow from here on.
            state.Intent = new UploadIntent(batch.End, batch.WallclockMs);
            var offset = new OffsetAndMetadata(batch.Start, Metadata: state.Intent.ToString());
            if (!await context.TryCommitAsync(new Dictionary<TopicPartition, OffsetAndMetadata> { [state.Partition] = offset }, cancellation))
                return false;
            await batch.UploadAsync(_bucket, cancellation);
            _bufferedBytes -= batch.Size;
            context.RequestCommit();
        }
        state.Batch = null;
        state.Intent = null;
        return true;
    }

    private sealed record PartitionState(TopicPartition Partition)
    {
        public ObjectBatch? Batch { get; set; }

        /// <summary>The upload that this task or a predecessor has begun. It alone decides where the batch ends.</summary>
        public UploadIntent? Intent { get; set; }

        /// <summary>The offset after the last record that was added, skipped or reported.</summary>
        public long Next { get; set; }

        public bool IsComplete => Next >= Intent?.End;
    }
}

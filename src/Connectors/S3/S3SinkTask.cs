using Platform.Client.Admin;
using Platform.Protocol;

namespace Platform.Connectors.S3;

/// <summary>Buffers the records of each partition and uploads them exactly once.</summary>
/// <remarks>Before an upload, the task commits an <see cref="UploadIntent"/>. A task that has lost the partition cannot commit, so it
/// uploads nothing. If it loses the partition after the commit, its successor repeats the same upload, and the order does not matter.
/// Several uploads run in the background, while the task converts the next records.</remarks>
internal sealed class S3SinkTask(SinkTaskContext context, SinkPlan plan) : SinkTask
{
    private readonly UploadWindow _uploads = new(context.Plugin);
    private readonly EarlierUploads _earlierUploads = new(context);
    private readonly long _maxBytes = context.Config.Get(SinkPlan.BufferBytes);
    private readonly Dictionary<TopicPartition, PartitionState> _partitions = [];

    /// <summary>The size of the batches whose upload has not begun.</summary>
    private long _bufferedBytes;

    /// <summary>Whether the last put failed, so that the worker passes its records again.</summary>
    private bool _isRepeating;

    internal override bool AcceptsJsonText => plan.AcceptsJsonText;

    private bool IsOverBudget => _bufferedBytes + _uploads.Bytes > _maxBytes;

    public override async ValueTask OpenAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        var committed = await context.CommittedAsync(partitions, cancellation);
        foreach (var partition in partitions)
        {
            _partitions[partition] =
                new(partition, [.. UploadIntent.Parse(committed.GetValueOrDefault(partition).Metadata)]);
        }
    }

    public override async ValueTask PutAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation)
    {
        var isRepeated = _isRepeating;
        _isRepeating = true;
        while (_uploads.HasEndedOldest)
            await FinishOldestAsync(cancellation);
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
            if (IsOverBudget)
                await FreeMemoryAsync(cancellation);
        }
        // A repeated put must not succeed before the upload has, or the worker's retries would never end.
        if (isRepeated || records.Count == 0)
            await FinishUploadsAsync(cancellation);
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
            if (state.Intent is null && _uploads.Of(partition) is [])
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
        _uploads.Remove(partitions);
        return ValueTask.CompletedTask;
    }

    public override ValueTask DisposeAsync() => _uploads.DisposeAsync();

    private bool IsFull(PartitionState state) => state.Intent is { } intent ? state.Next >= intent.End : state.Batch?.Count >= plan.MaxRecords;

    private async ValueTask AddAsync(PartitionState state, SinkRecord record, long nowMs, CancellationToken cancellation)
    {
        if (record.Value.Value.IsNull && plan.OnNull == "ignore")
            return;
        if (record.Value.Value.IsNull && plan.OnNull == "fail")
            throw new DataException($"The value is null. Set {S3SinkConnector.OnNull.Name}=ignore to skip tombstones.");
        while (record.Offset >= state.Intent?.End || state.Batch?.Accepts(record) == false)
            await UploadAsync(state, cancellation);
        if (state.Batch is null)
            state.TopicId = context.TopicIdOf(record.Origin.Topic);
        var batch = state.Batch ?? new ObjectBatch(plan, record, state.Intent?.WallclockMs ?? nowMs);
        var sizeBefore = batch.Size;
        batch.Add(record);
        state.Batch = batch;
        _bufferedBytes += batch.Size - sizeBefore;
    }

    private async ValueTask FreeMemoryAsync(CancellationToken cancellation)
    {
        await FinishUploadsAsync(cancellation);
        if (!IsOverBudget
            || _partitions.Values.Where(state => state.Intent is null).MaxBy(state => state.Batch?.Size) is not { } largest)
            return;
        await UploadAsync(largest, cancellation);
        await FinishUploadsAsync(cancellation);
    }

    private async ValueTask FlushAsync(IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation)
    {
        foreach (var (partition, processed) in offsets)
        {
            var state = _partitions[partition];
            if (state.Intent is { } intent ? processed >= intent.End : plan.FlushesOnCommit)
                await TryUploadAsync(state, cancellation);
        }
        await FinishUploadsAsync(cancellation);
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
            // The offsets of a topic that was created again start over, and one commit cannot list both.
            while (_uploads.IsFull || _uploads.Of(state.Partition).Exists(earlier => earlier.Batch.End > batch.Start))
                await FinishOldestAsync(cancellation);
            if (state.Intent is null && !_uploads.HasConditionalWrites)
                await _earlierUploads.CheckAsync(state.Partition, batch, cancellation);
            var intent = new UploadIntent(batch.End, batch.WallclockMs, state.Intent?.IsUnowned ?? false);
            // A commit that seems to fail may have been stored, so the batch must not grow from here on.
            state.Intents = [intent, .. state.Intents.Skip(1)];
            if (!await TryCommitAsync(state, batch.Start, cancellation))
                return false;
            var owner = new ObjectOwner(context.Plugin.ConnectorName, state.TopicId, plan.PrefixKey)
            {
                ReplacesUnowned = intent.IsUnowned,
                RivalsFor = key => NameClaim.RivalsFor(context, state.Partition.Topic, key),
            };
            _uploads.Add(new Upload(state.Partition, batch, intent, owner));
            _bufferedBytes -= batch.Size;
        }
        state.Batch = null;
        state.Intents = [.. state.Intents.Skip(1)];
        return true;
    }

    private async ValueTask FinishUploadsAsync(CancellationToken cancellation)
    {
        while (!_uploads.IsEmpty)
            await FinishOldestAsync(cancellation);
    }

    private async ValueTask FinishOldestAsync(CancellationToken cancellation)
    {
        var upload = await _uploads.FinishOldestAsync(cancellation);
        // The commit for a later upload of the partition covers this one.
        if (_uploads.Of(upload.Partition) is not [])
            return;
        // If the group rejects this commit, the intents stay, and a successor repeats the uploads.
        await TryCommitAsync(_partitions[upload.Partition], upload.Batch.End, cancellation);
    }

    /// <summary>Commits the start of the partition's oldest unfinished upload, or else the offset.</summary>
    private ValueTask<bool> TryCommitAsync(PartitionState state, long offset, CancellationToken cancellation)
    {
        var running = _uploads.Of(state.Partition);
        var intents = UploadIntent.Print(running.Select(upload => upload.Intent).Concat(state.Intents));
        var offsets = new Dictionary<TopicPartition, OffsetAndMetadata>
        {
            [state.Partition] = new(running is [var oldest, ..] ? oldest.Batch.Start : offset, Metadata: intents),
        };
        return context.TryCommitAsync(offsets, cancellation);
    }

    private sealed class PartitionState(TopicPartition partition, UploadIntent[] intents)
    {
        public TopicPartition Partition => partition;

        public ObjectBatch? Batch { get; set; }

        /// <summary>The id of the topic when the batch began.</summary>
        public Uuid TopicId { get; set; }

        /// <summary>The uploads that this task or a predecessor may have committed, and that are not running.</summary>
        public UploadIntent[] Intents { get; set; } = intents;

        /// <summary>The first of the <see cref="Intents"/>. It alone decides where the batch ends.</summary>
        public UploadIntent? Intent => Intents.Length > 0 ? Intents[0] : null;

        /// <summary>The offset after the last record that was added, skipped or reported.</summary>
        public long Next { get; set; }
    }
}

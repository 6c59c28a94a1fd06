using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client;
using Platform.Client.Metadata;
using Platform.Client.Producing;

namespace Platform.Api.RestProxy.Idempotency;

/// <summary>
/// Writes the records of a request with an Idempotency-Key. Their sequence numbers are stored in the key's claim before
/// they are sent, so a retry through any proxy sends the same batches, and the leaders store each of them once.
/// </summary>
internal sealed class KeyedSender(
    KeyedRequest request, TopicMetadata topic, ProducerOptions options, IServiceProvider services) : IRecordSender
{
    /// <summary>Records of one request. The plan lists them all.</summary>
    public const int MaxRecords = 500_000;

    private const int MaxBatchBytes = 1024 * 1024;

    private readonly ClusterGateway _gateway = services.GetRequiredService<ClusterGateway>();
    private readonly RecordProducer _producer = services.GetRequiredService<RecordProducer>();
    private readonly SequenceSlots _slots = services.GetRequiredService<SequenceSlots>();
    private readonly List<ProducerRecord> _records = [];
    private readonly List<TaskCompletionSource<RecordMetadata>> _results = [];
    private readonly List<int> _rejected = [];
    private readonly HashSet<SequenceSlot> _ownSlots = [];

    /// <summary>True if no other request may send a batch that its leader could fail to deduplicate.</summary>
    private bool _isOnlySender;

    private BackdatedBatches Backdated =>
        new(_gateway, services.GetRequiredService<IdempotencyLog>(), request, topic.Name);

    /// <summary>The sender for a request: the caller's shared producer, unless the request has a key.</summary>
    public static IRecordSender For(HttpContext context, RecordProducer producer, TopicMetadata topic) =>
        KeyedRequest.Of(context) is { } request
            ? new KeyedSender(request, topic, producer.Options, context.RequestServices)
            : producer;

    public ValueTask<RecordMetadata> SendAsync(in ProducerRecord record, out Task accepted, CancellationToken cancellation)
    {
        accepted = Task.CompletedTask;
        // The caller reuses the memory of the key and the value.
        _records.Add(record with { Key = Copy(record.Key), Value = Copy(record.Value) });
        _results.Add(new TaskCompletionSource<RecordMetadata>());
        return new(_results[^1].Task);
    }

    public void CountRejected() => _rejected.Add(_records.Count + _rejected.Count);

    public async Task FlushAsync()
    {
        var plan = await request.JoinClaimAsync<ProducePlan>();
        if (plan is null && _records.Count == 0)
            return;
        var isNew = plan is null;
        if (plan is null or { IsIdle: true })
            plan = await ClaimToSendAsync(plan is null ? await NewPlanAsync() : plan with { IsIdle = false });
        var outcomes = await WriteAsync(plan, isRetry: !isNew || !request.OwnsClaim);
        if (outcomes.Any(outcome => outcome.Error?.Code == ErrorCode.UnknownTopicOrPartition)
            && await IsForDeletedTopicAsync(plan))
        {
            plan = await ClaimToSendAsync(await NewPlanAsync());
            outcomes = await WriteAsync(plan, isRetry: !request.OwnsClaim);
        }
        if (outcomes.Any(outcome => outcome.IsOutOfSequence))
        {
            // Either the response is stored and the producer id has moved on, or the leader never stored the batch.
            await request.CatchUpAsync();
            plan = await ClaimAsync(await WithNewSlotsAsync(plan, outcomes));
            outcomes = await WriteAsync(plan, isRetry: true);
        }
        if (outcomes.All(outcome => outcome.Error is null))
            request.OnResponseStored = () => ReturnSlots(plan);
        else
            await MarkIdleAsync(plan, outcomes);
        Report(plan, outcomes);
    }

    private static ReadOnlyMemory<byte>? Copy(ReadOnlyMemory<byte>? bytes) =>
        bytes is { } present ? present.ToArray() : default(ReadOnlyMemory<byte>?);

    // Returns the plan that won.
    private async Task<ProducePlan> ClaimAsync(ProducePlan own)
    {
        if (await request.TryClaimAsync(own))
            return own;
        _isOnlySender = false;
        return await request.JoinClaimAsync<ProducePlan>() ?? throw new ProblemException(
            50301, $"The {IdempotencyMiddleware.Header} was lost before any record was sent. Retry the request.");
    }

    private async Task<ProducePlan> ClaimToSendAsync(ProducePlan own)
    {
        _isOnlySender = true;
        return await ClaimAsync(own);
    }

    // Lets a retry send the backdated batches that this request has not stored.
    private async Task MarkIdleAsync(ProducePlan plan, Outcome[] outcomes)
    {
        if (!_isOnlySender || plan.Batches.All(batch => batch.Backdated is null))
            return;
        if (outcomes.Any(outcome => outcome.IsInFlight))
            return;
        // If the claim fails, a retry gets 409, and this request still reports its own outcomes.
        await Background.WhenEnded(request.TryClaimAsync(plan with { IsIdle = true }));
    }

    // True if the topic was created again without the plan's partitions, so that it cannot have any of the records.
    private async Task<bool> IsForDeletedTopicAsync(ProducePlan plan)
    {
        var current = await _producer.RefreshTopicAsync(topic, force: true);
        return current.Id != topic.Id && plan.Batches.All(batch => current.Partition(batch.Partition) is null);
    }

    private async Task<ProducePlan> NewPlanAsync()
    {
        var current = await _producer.RefreshTopicAsync(topic, force: false);
        var layout = BatchLayout.Of(_records, current, options.Partitioner, await BatchLimitAsync());
        var batches = await Task.WhenAll(layout.Partitions.Select(NewBatchAsync));
        _ownSlots.UnionWith(batches.Select(batch => batch.Slot));
        var nowMs = options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds();
        var plan = new ProducePlan(nowMs, batches, layout.BatchOfRecord, [.. _rejected]);
        if (_records.Exists(record => record.Timestamp is not null))
            await Backdated.MarkAsync(plan, _records);
        return plan;
    }

    private async Task<PlannedBatch> NewBatchAsync(int partition) =>
        new(partition, await _slots.TakeAsync(new TopicPartition(topic.Name, partition)));

    // Each batch needs a producer id, so a large request gets batches as large as its topic allows.
    private async Task<int> BatchLimitAsync()
    {
        if (_records.Count == 1 || _records.Sum(record => (long)RecordAccumulator.SizeOf(record)) <= options.BatchSize)
            return options.BatchSize;
        var limit = await TopicBodyLimits.MaxMessageBytesAsync(_gateway, topic.Name, CancellationToken.None);
        return Math.Min(limit ?? options.BatchSize, MaxBatchBytes);
    }

    private async Task<ProducePlan> WithNewSlotsAsync(ProducePlan plan, Outcome[] outcomes)
    {
        PlannedBatch[] batches = [.. plan.Batches];
        var stuck = batches.Where((_, index) => outcomes[index].IsOutOfSequence).Select(batch => batch.Partition);
        foreach (var partition in stuck)
            _slots.Clear(new TopicPartition(topic.Name, partition));
        for (var index = 0; index < batches.Length; index++)
        {
            if (outcomes[index].IsOutOfSequence)
                batches[index] = batches[index] with { Slot = (await NewBatchAsync(batches[index].Partition)).Slot };
        }
        return plan with { Batches = batches, IsIdle = false };
    }

    private async Task<Outcome[]> WriteAsync(ProducePlan plan, bool isRetry)
    {
        // A leader would take another record under the same sequence number for a duplicate.
        if (plan.BatchOfRecord.Length != _records.Count || !plan.Rejected.SequenceEqual(_rejected))
        {
            throw new ProblemException(40901, $"Other records were valid in the first request with this {IdempotencyMiddleware.Header}, "
                + "because a schema or the topic has changed. Check which records were written, and send the others with a new key.");
        }
        var alreadyStored = isRetry ? await Backdated.FindStoredAsync(plan, _isOnlySender) : null;
        var records = _records.Index().ToLookup(record => plan.BatchOfRecord[record.Index], record => record.Item);
        var outcomes = new Outcome[plan.Batches.Length];
        await Task.WhenAll(plan.Batches.Index().GroupBy(batch => batch.Item.Partition).Select(async partition =>
        {
            KafkaException? blocking = null;
            foreach (var (index, batch) in partition)
            {
                if (alreadyStored is not null && alreadyStored.TryGetValue(batch, out var stored))
                {
                    outcomes[index] = new Outcome(stored, Error: null);
                    continue;
                }
                outcomes[index] = blocking is null
                    ? await WriteAsync(batch, records[index], plan.TimestampMs)
                    : new Outcome(default, blocking, WasSent: false);
                // A retry may still store this batch, so the later ones must not overtake it.
                if (outcomes[index] is { IsOutOfSequence: true } or { Error.IsRetriable: true })
                    blocking = outcomes[index].Error;
            }
        }));
        return outcomes;
    }

    private async Task<Outcome> WriteAsync(PlannedBatch batch, IEnumerable<ProducerRecord> records, long timestampMs)
    {
        var partition = new TopicPartition(topic.Name, batch.Partition);
        var history = new SendHistory(_gateway.Admin.Cluster, partition);
        try
        {
            var bytes = SequencedBatch.Encode(records, batch.Slot, timestampMs, options);
            var stored = await SequencedBatch.SendAsync(
                _gateway.Admin.Cluster, partition, bytes, history, () => Backdated.TryFindAsync(batch, history));
            return new Outcome(stored, Error: null);
        }
        catch (KafkaException error)
        {
            return new Outcome(default, error) { IsInFlight = history.IsInFlight };
        }
    }

    private void Report(ProducePlan plan, Outcome[] outcomes)
    {
        var reported = new int[outcomes.Length];
        foreach (var (index, batch) in plan.BatchOfRecord.Index())
        {
            var (stored, error, _) = outcomes[batch];
            if (error is not null)
            {
                _results[index].SetException(error);
                continue;
            }
            var partition = new TopicPartition(topic.Name, plan.Batches[batch].Partition);
            var timestamp = stored.LogAppendTimeMs >= 0 ? stored.LogAppendTimeMs : _records[index].Timestamp ?? plan.TimestampMs;
            _results[index].SetResult(new RecordMetadata(partition, stored.BaseOffset + reported[batch]++, timestamp));
        }
    }

    private void ReturnSlots(ProducePlan plan)
    {
        foreach (var (index, count) in plan.BatchOfRecord.CountBy(batch => batch))
        {
            var (partition, slot) = plan.Batches[index];
            if (_ownSlots.Contains(slot))
                _slots.Add(new TopicPartition(topic.Name, partition), slot.After(count));
        }
    }

    private readonly record struct Outcome(StoredBatch Stored, KafkaException? Error, bool WasSent = true)
    {
        public bool IsInFlight { get; init; }

        public bool IsOutOfSequence =>
            WasSent && Error?.Code is ErrorCode.OutOfOrderSequenceNumber or ErrorCode.UnknownProducerId;
    }
}

using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Producing;

namespace Platform.Api.RestProxy.Idempotency;

/// <summary>
/// Deduplicates batches whose records all have old timestamps. A leader expires producer state by record timestamp, so
/// it can forget such a batch at any time, and would then store it again.
/// </summary>
internal sealed class BackdatedBatches(ClusterGateway gateway, IdempotencyLog log, KeyedRequest request, string topic)
{
    /// <summary>Younger batches rely on the producer state alone, which saves a request to the leader.</summary>
    private const long MinAgeMs = 60_000;

    /// <summary>Adds to each backdated batch of a new plan the offset from which a retry searches for it.</summary>
    public async Task MarkAsync(ProducePlan plan, List<ProducerRecord> records)
    {
        var maxTimestamps = new long[plan.Batches.Length];
        foreach (var (index, batch) in plan.BatchOfRecord.Index())
            maxTimestamps[batch] = Math.Max(maxTimestamps[batch], records[index].Timestamp ?? plan.TimestampMs);
        var old = maxTimestamps.Index().Where(timestamp => timestamp.Item < plan.TimestampMs - MinAgeMs).ToList();
        if (old.Count == 0)
            return;
        var partitions = old.Select(timestamp => PartitionOf(plan.Batches[timestamp.Index])).Distinct();
        var ends = await gateway.Admin.ListOffsetsAsync(partitions, OffsetSpec.Latest);
        foreach (var (index, timestampMs) in old)
        {
            var batch = plan.Batches[index];
            var end = ends[PartitionOf(batch)];
            KafkaException.ThrowIfError(end.Error, $"produce to {PartitionOf(batch)}");
            plan.Batches[index] = batch with { Backdated = new Backdating(timestampMs, end.Offset) };
        }
    }

    /// <summary>The backdated batches that an earlier attempt has stored. The others may be sent again.</summary>
    /// <param name="plan">The plan of the key's claim.</param>
    /// <param name="isOnlySender">False if another request can still send the batches.</param>
    /// <exception cref="ProblemException">409 or 503 if sending a batch again could duplicate it.</exception>
    public async Task<Dictionary<PlannedBatch, StoredBatch>> FindStoredAsync(ProducePlan plan, bool isOnlySender)
    {
        var stored = new Dictionary<PlannedBatch, StoredBatch>();
        foreach (var batches in plan.Batches.Where(batch => batch.Backdated is not null).GroupBy(PartitionOf))
        {
            var search = new BatchSearch(gateway.Admin, batches.Key, log.Time);
            await search.RunAsync([.. batches.Select(batch => batch.Slot)], batches.First().Backdated!.MinOffset);
            var isConclusive = isOnlySender && search.IncompleteReason is null;
            foreach (var batch in batches)
            {
                if (search.Find(batch.Slot) is { } found)
                    stored[batch] = found;
                else if (!isConclusive && !await HasProducerStateAsync(batch))
                    throw await UnknownOutcomeAsync(batch, search.IncompleteReason ?? await WaitForSenderAsync());
            }
        }
        return stored;
    }

    /// <summary>Searches before a resend within one request. Null if the batch may be sent again.</summary>
    /// <exception cref="KafkaException">Retriable: an earlier send can still store the batch.</exception>
    /// <exception cref="ProblemException">409 if the log no longer shows whether it has the batch.</exception>
    public async Task<StoredBatch?> TryFindAsync(PlannedBatch batch, SendHistory history)
    {
        if (batch.Backdated is null)
            return null;
        // Read first, because only a search that starts after the last send has ended is conclusive.
        var isInFlight = history.IsInFlight;
        var search = new BatchSearch(gateway.Admin, PartitionOf(batch), log.Time);
        await search.RunAsync([batch.Slot], batch.Backdated.MinOffset);
        if (search.Find(batch.Slot) is { } found)
            return found;
        if ((!isInFlight && search.IncompleteReason is null) || await HasProducerStateAsync(batch))
            return null;
        if (search.IncompleteReason is { } reason)
            throw await UnknownOutcomeAsync(batch, reason);
        throw new KafkaException(ErrorCode.RequestTimedOut, $"The leader of {PartitionOf(batch)} has not responded.");
    }

    // True if the leader cannot have expired the producer state, so that it would recognize a duplicate.
    private async Task<bool> HasProducerStateAsync(PlannedBatch batch) =>
        gateway.Admin.Cluster.Metadata.LeaderOf(PartitionOf(batch)) is { } leader
        && log.NowMs - batch.Backdated!.MaxTimestampMs + MinAgeMs < await log.ProducerIdExpirationMsAsync(leader.Id);

    // Returns the reason for a 409 if the request that holds the claim does not end.
    private async Task<string> WaitForSenderAsync()
    {
        if (!await request.WaitForChangeAsync(IdempotencyMiddleware.MaxWait, CancellationToken.None))
            return "that request can still write them, or its REST proxy has failed";
        await request.CatchUpAsync();
        throw new ProblemException(
            50301, $"A concurrent request with this {IdempotencyMiddleware.Header} has failed. Retry the request.");
    }

    private async Task<ProblemException> UnknownOutcomeAsync(PlannedBatch batch, string reason)
    {
        // The first request may have stored its response by now.
        await request.CatchUpAsync();
        return new ProblemException(40901,
            $"The outcome of the first request with this {IdempotencyMiddleware.Header} is unknown: its timestamps may "
            + $"be older than producer.id.expiration.ms, and {reason}. Check which records were written, in "
            + $"{PartitionOf(batch)} from offset {batch.Backdated!.MinOffset} on, and send the others with a new key.");
    }

    private TopicPartition PartitionOf(PlannedBatch batch) => new(topic, batch.Partition);
}

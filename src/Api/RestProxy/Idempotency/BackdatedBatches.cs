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
internal sealed class BackdatedBatches(ClusterGateway gateway, IdempotencyLog log, string topic)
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
    /// <exception cref="ProblemException">409 if sending a batch again could duplicate it.</exception>
    public async Task<Dictionary<PlannedBatch, StoredBatch>> FindStoredAsync(ProducePlan plan, KeyedRequest request)
    {
        var stored = new Dictionary<PlannedBatch, StoredBatch>();
        foreach (var batches in plan.Batches.Where(batch => batch.Backdated is not null).GroupBy(PartitionOf))
        {
            var search = new BatchSearch(gateway.Admin, batches.Key, log.Time);
            await search.RunAsync([.. batches.Select(batch => batch.Slot)], batches.First().Backdated!.MinOffset);
            foreach (var batch in batches)
            {
                if (search.Find(batch.Slot) is { } found)
                    stored[batch] = found;
                else if (search.IncompleteReason is { } reason)
                    await RequireProducerStateAsync(batch, request, reason);
            }
        }
        return stored;
    }

    /// <summary>Searches before a resend within one request: a broker that restarts drops expired state.</summary>
    public async Task<StoredBatch?> TryFindAsync(PlannedBatch batch)
    {
        if (batch.Backdated is null)
            return null;
        var search = new BatchSearch(gateway.Admin, PartitionOf(batch), log.Time);
        await search.RunAsync([batch.Slot], batch.Backdated.MinOffset);
        return search.Find(batch.Slot);
    }

    private async Task RequireProducerStateAsync(PlannedBatch batch, KeyedRequest request, string reason)
    {
        var partition = PartitionOf(batch);
        var (timestampMs, minOffset) = batch.Backdated!;
        if (gateway.Admin.Cluster.Metadata.LeaderOf(partition) is { } leader
            && log.NowMs - timestampMs + MinAgeMs < await log.ProducerIdExpirationMsAsync(leader.Id))
            return;
        // The first request may have stored its response by now.
        await request.CatchUpAsync();
        throw new ProblemException(40901,
            $"The outcome of the first request with this {IdempotencyMiddleware.Header} is unknown: its timestamps may "
            + $"be older than producer.id.expiration.ms, and {reason}. Check which records were written, in "
            + $"{partition} from offset {minOffset} on, and send the others with a new key.");
    }

    private TopicPartition PartitionOf(PlannedBatch batch) => new(topic, batch.Partition);
}

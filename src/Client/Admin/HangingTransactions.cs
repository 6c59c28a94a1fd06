namespace Platform.Client.Admin;

/// <summary>An open transaction in a partition that no coordinator will end.</summary>
/// <param name="Topic">The topic.</param>
/// <param name="Partition">The partition.</param>
/// <param name="ProducerId">Whose it is.</param>
/// <param name="ProducerEpoch">Epoch of the producer.</param>
/// <param name="CoordinatorEpoch">Epoch of the coordinator that wrote the producer's last marker; -1 for none.</param>
/// <param name="StartOffset">Its first offset.</param>
/// <param name="LastTimestamp">Time of its last record; null when unknown.</param>
public sealed record HangingTransaction(
    string Topic, int Partition, long ProducerId, int ProducerEpoch, int CoordinatorEpoch, long StartOffset,
    DateTimeOffset? LastTimestamp);

/// <summary>Compares what partitions believe to be open with what coordinators know (KIP-664).</summary>
public static class HangingTransactions
{
    /// <summary>Open transactions without a record for longer than any transaction may last, which no coordinator has
    /// as ongoing with that partition; and the partitions that could not be asked.</summary>
    public static async Task<(IReadOnlyList<HangingTransaction> Found, IReadOnlyList<TopicPartition> Unknown)> FindAsync(
        AdminClient admin, IReadOnlyList<TopicPartition> partitions, TimeSpan maxTimeout, DateTimeOffset now,
        CancellationToken cancellation)
    {
        CallerContext.Leave();
        var since = (now - maxTimeout).ToUnixTimeMilliseconds();
        var known = await admin.DescribeProducersAsync(partitions, cancellation);
        var unknown = known.Where(entry => entry.Value.Error != ErrorCode.None).Select(entry => entry.Key).ToList();
        var candidates = known.OrderBy(entry => entry.Key)
            .SelectMany(entry => (entry.Value.Producers ?? []).Select(producer => (Partition: entry.Key, Producer: producer)))
            .Where(entry => entry.Producer.TransactionStartOffset is not null && entry.Producer.LastTimestampMs < since)
            .ToList();
        if (candidates.Count == 0)
            return ([], unknown);
        var transactions = await CoordinatedAsync(
            admin, [.. candidates.Select(candidate => candidate.Producer.ProducerId).Distinct()], cancellation);
        var coordinated = transactions
            .SelectMany(static one => one.Partitions, static (one, partition) => (one.ProducerId, partition)).ToHashSet();
        return ([.. candidates
            .Where(candidate => !coordinated.Contains((candidate.Producer.ProducerId, candidate.Partition)))
            .Select(candidate => new HangingTransaction(
                candidate.Partition.Topic, candidate.Partition.Partition, candidate.Producer.ProducerId,
                candidate.Producer.ProducerEpoch, candidate.Producer.CoordinatorEpoch,
                candidate.Producer.TransactionStartOffset!.Value,
                candidate.Producer.LastTimestampMs < 0
                    ? null
                    : DateTimeOffset.FromUnixTimeMilliseconds(candidate.Producer.LastTimestampMs)))], unknown);
    }

    /// <summary>The latest transactions of these producers, as far as the caller may describe them.</summary>
    internal static async Task<List<TransactionDescription>> CoordinatedAsync(
        AdminClient admin, IReadOnlyList<long> producerIds, CancellationToken cancellation)
    {
        var coordinated = new List<TransactionDescription>();
        foreach (var listed in await admin.ListTransactionsAsync(new TransactionFilter(ProducerIds: producerIds), cancellation))
        {
            try
            {
                coordinated.Add(await admin.DescribeTransactionAsync(listed.TransactionalId, cancellation));
            }
            catch (KafkaException error) when (error.Code == ErrorCode.TransactionalIdNotFound)
            {
                // It expired meanwhile.
            }
        }
        return coordinated;
    }
}

using Platform.Dashboard.Actions;
using Platform.Dashboard.Shared;
using Platform.Operations.Admin;

namespace Platform.Dashboard.Features.Transactions;

/// <summary>What can be done with transactions and producers.</summary>
internal static class TransactionCommands
{
    /// <summary>Ends a transaction as if it had never been: by its coordinator, or in each partition where no coordinator knows of it.</summary>
    public static Task<string?> AbortAsync(this ClusterCommands commands, OpenTransaction transaction) =>
        commands.ChangeAsync(Change.Records, transaction.Name, "abort the transaction", async (admin, cancellation) =>
        {
            // Only the coordinator's description, which includes the timeout, has the exact start.
            var startMs = transaction.TimeoutMs is null ? null : transaction.StartMs;
            if (transaction.TransactionalId is { } id)
                await TransactionRepair.AbortIfOpenAsync(admin, id, startMs, cancellation);
            else
                foreach (var part in transaction.Parts.Where(part => part.Producer is not null))
                    await admin.AbortTransactionAsync(part.Partition, part.Producer!, cancellation);
        });

    /// <summary>The producers that the partitions of a topic know.</summary>
    public static async Task<IReadOnlyList<TopicProducer>> ProducersAsync(
        AdminClient admin, IReadOnlyList<TopicPartition> partitions, CancellationToken cancellation)
    {
        var known = await admin.DescribeProducersAsync(partitions, cancellation);
        if (known.Count > 0 && known.All(entry => entry.Value.Error != ErrorCode.None))
            KafkaException.ThrowIfError(known.First().Value.Error, $"producers of {known.First().Key}");
        var open = known.SelectMany(entry => entry.Value.Producers ?? [])
            .Where(one => one.TransactionStartOffset is not null).Select(one => one.ProducerId).Distinct().ToList();
        var named = open.Count == 0 ? [] : await admin.ListTransactionsAsync(new TransactionFilter(ProducerIds: open), cancellation);
        var ids = named.DistinctBy(one => one.ProducerId).ToDictionary(one => one.ProducerId);
        return [.. from entry in known.OrderBy(entry => entry.Key)
                   from producer in entry.Value.Producers ?? []
                   select new TopicProducer(entry.Key, producer, producer.TransactionStartOffset is null ? null : ids.GetValueOrDefault(producer.ProducerId))];
    }
}

/// <summary>A producer as a partition knows it.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Producer">The producer.</param>
/// <param name="Transaction">Whose open transaction it is; null when it has none, or when no coordinator knows of it.</param>
public sealed record TopicProducer(TopicPartition Partition, ProducerState Producer, TransactionListing? Transaction)
{
    /// <summary>Its open transaction, to be aborted; null when it has none.</summary>
    public OpenTransaction? Open => Producer.TransactionStartOffset is null ? null : new OpenTransaction(
        Transaction?.TransactionalId, Transaction?.CoordinatorId, Producer.ProducerId, Producer.ProducerEpoch, Transaction?.State ?? OpenTransaction.Lost,
        Producer.LastTimestampMs < 0 ? null : Producer.LastTimestampMs, null, [new TransactionPart(Partition, Producer)]);
}

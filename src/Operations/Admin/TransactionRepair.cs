namespace Platform.Operations.Admin;

/// <summary>Finds and aborts transactions that block read_committed consumers.</summary>
internal static class TransactionRepair
{
    /// <summary>Kafka's default transaction.max.timeout.ms, after which a coordinator aborts a transaction.</summary>
    public const int DefaultMaxTimeoutMinutes = 15;

    /// <summary>Aborts the open transaction of a transactional id, if it has one, and fences its producer.</summary>
    public static async Task AbortAsync(AdminClient admin, string transactionalId, CancellationToken cancellation)
    {
        // Fencing would create an id that was mistyped.
        await admin.DescribeTransactionAsync(transactionalId, cancellation);
        await admin.FenceProducerAsync(transactionalId, cancellation);
    }

    /// <summary>Aborts a transaction that a user has seen. Fencing would also stop any later one of the producer.</summary>
    /// <exception cref="OperationException">The transaction has ended. A null start matches any open one.</exception>
    public static async Task AbortIfOpenAsync(
        AdminClient admin, string transactionalId, long? startMs, CancellationToken cancellation)
    {
        var current = await admin.DescribeTransactionAsync(transactionalId, cancellation);
        var isLater = startMs is not null && startMs != current.StartTimeMs;
        if (isLater || current.State is not ("Ongoing" or "PrepareAbort" or "PrepareEpochFence"))
        {
            throw new OperationException(
                Rejection.Conflict, "it has already been committed or aborted, so its producer was not fenced");
        }
        await admin.FenceProducerAsync(transactionalId, cancellation);
    }

    /// <summary>
    /// Aborts the transaction that starts at an offset, and returns its producer. Only a hanging transaction gets a
    /// marker: after one, a live transaction would still commit in its other partitions.
    /// </summary>
    /// <exception cref="OperationException">No open transaction starts there, or it has been committed.</exception>
    public static async Task<ProducerState> AbortAsync(
        AdminClient admin, TopicPartition partition, long startOffset, CancellationToken cancellation)
    {
        var (error, producers) = (await admin.DescribeProducersAsync([partition], cancellation))[partition];
        KafkaException.ThrowIfError(error, partition.ToString());
        var producer = producers.FirstOrDefault(producer => producer.TransactionStartOffset == startOffset)
            ?? throw new OperationException(
                Rejection.NotFound, $"no open transaction of {partition} starts at offset {startOffset}");
        var known = await HangingTransactions.CoordinatedAsync(admin, [producer.ProducerId], cancellation);
        if (known.Find(transaction => transaction.Partitions.Contains(partition)) is { } live)
        {
            await AbortIfOpenAsync(admin, live.TransactionalId, live.StartTimeMs, cancellation);
            return producer;
        }
        var expiredBefore = admin.Cluster.Options.TimeProvider.GetUtcNow().AddMinutes(-DefaultMaxTimeoutMinutes);
        if (producer.LastTimestampMs >= expiredBefore.ToUnixTimeMilliseconds())
            await Visibility.RequireAnyTransactionAsync(admin, cancellation);
        await admin.AbortTransactionAsync(partition, producer, cancellation);
        return producer;
    }

    /// <summary>Also returns the partitions whose leader did not respond. A null topic selects all.</summary>
    public static async Task<(IReadOnlyList<HangingTransaction> Found, IReadOnlyList<TopicPartition> Unknown)>
        FindHangingAsync(
            AdminClient admin, string? topic, int? partition, int maxTimeoutMinutes, CancellationToken cancellation)
    {
        if (topic is null && partition is not null)
            throw OperationException.Invalid("a partition number needs a topic");
        var partitions = topic is null
            ? [.. (await Visibility.AllTopicsAsync(admin, cancellation)).Where(static one => !one.IsInternal).SelectMany(
                static one => one.Partitions, static (one, part) => new TopicPartition(one.Name, part.Index))]
            : await Selection.PartitionsAsync(admin, topic, partition is { } only ? [only] : null, cancellation);
        var now = admin.Cluster.Options.TimeProvider.GetUtcNow();
        var (found, unknown) = await HangingTransactions.FindAsync(
            admin, partitions, TimeSpan.FromMinutes(maxTimeoutMinutes), now, cancellation);
        if (found.Count > 0)
            await Visibility.RequireAnyTransactionAsync(admin, cancellation);
        return (found, unknown);
    }
}

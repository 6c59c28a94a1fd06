using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Protocol.Records;

namespace Platform.Client.Producing;

/// <summary>The producer id and the first sequence number of one batch.</summary>
internal readonly record struct SequenceSlot(long ProducerId, short Epoch, int Sequence)
{
    /// <summary>The slot of the next batch, once a batch of <paramref name="count"/> records is stored in this one.</summary>
    public SequenceSlot After(int count) => this with { Sequence = RecordBatchHeader.AddSequence(Sequence, count) };
}

/// <summary>The position of a stored batch. The append time is -1 unless the topic uses LogAppendTime.</summary>
internal readonly record struct StoredBatch(long BaseOffset, long LogAppendTimeMs);

/// <summary>
/// Produces a batch under a sequence number that the caller has chosen. Any process can send the batch again with the
/// same slot: the leader then returns its first offset instead of storing it twice (KIP-98).
/// </summary>
internal static class SequencedBatch
{
    private const short LastVersionWithNames = 12;
    private const int RequestOverheadBytes = 1024;

    /// <summary>Gets the first slot of a new producer id.</summary>
    public static Task<SequenceSlot> NewSlotAsync(KafkaCluster cluster) => cluster.RetryAsync(async cancellation =>
    {
        var request = new InitProducerIdRequest { TransactionalId = null, TransactionTimeoutMs = int.MaxValue };
        var response = await cluster.SendAsync(request, Destination.Any, default, cancellation);
        KafkaException.ThrowIfError(response.ErrorCode, "InitProducerId");
        return new SequenceSlot(response.ProducerId, response.ProducerEpoch, Sequence: 0);
    }, CancellationToken.None);

    /// <summary>Encodes records. Those without a timestamp get <paramref name="timestampMs"/>.</summary>
    public static byte[] Encode(
        IEnumerable<ProducerRecord> records, SequenceSlot slot, long timestampMs, ProducerOptions options)
    {
        using var builder = new RecordBatchBuilder
        {
            Compression = options.CompressionType,
            CompressionLevel = options.CompressionLevel,
            ProducerId = slot.ProducerId,
            ProducerEpoch = slot.Epoch,
            BaseSequence = slot.Sequence,
        };
        foreach (var record in records)
            builder.Append(record.Timestamp ?? timestampMs, record.Key, record.Value, record.Headers.Span);
        return builder.Build();
    }

    /// <summary>Sends an encoded batch with acks=all, and retries for <c>default.api.timeout.ms</c>. Before each
    /// retry, <paramref name="findStored"/> can report that the log already has the batch, or throw.</summary>
    /// <exception cref="KafkaException">The batch was rejected, or its outcome is unknown.</exception>
    public static async Task<StoredBatch> SendAsync(
        KafkaCluster cluster, TopicPartition partition, byte[] batch, SendHistory history,
        Func<Task<StoredBatch?>> findStored)
    {
        var request = new ProduceRequest
        {
            Acks = (short)Acks.All,
            TimeoutMs = cluster.Options.RequestTimeoutMs,
            TopicData =
            [
                new()
                {
                    Name = partition.Topic,
                    PartitionData = [new() { Index = partition.Partition, Records = new RecordsData(batch) }],
                },
            ],
        };
        var settings = new RequestSettings(MaxVersion: LastVersionWithNames, SizeHint: batch.Length + RequestOverheadBytes);
        var (error, result) = await new LeaderRequests<ProduceResponse.PartitionProduceResponse?>(cluster).RunOneAsync(
            partition,
            async (leader, cancellation) =>
            {
                var connection = await cluster.ConnectAsync(leader, ConnectionUse.Produce, cancellation);
                if (history.WasSent && await findStored() is var (offset, appendTimeMs))
                    return (ErrorCode.None, new() { BaseOffset = offset, LogAppendTimeMs = appendTimeMs });
                history.OnSend();
                var response = await connection.SendAsync(request, settings, cancellation);
                var own = response.Responses[0].PartitionResponses[0];
                history.OnResponse(own.ErrorCode);
                return (own.ErrorCode, own);
            },
            CancellationToken.None);
        KafkaException.ThrowIfError(error, $"produce to {partition}", result is null ? null : ProduceExchange.MessageOf(result));
        return new StoredBatch(result!.BaseOffset, result.LogAppendTimeMs);
    }
}

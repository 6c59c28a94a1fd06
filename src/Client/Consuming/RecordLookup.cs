using Platform.Client.Admin;
using Platform.Client.Network;
using Platform.Protocol.Records;

namespace Platform.Client.Consuming;

/// <summary>Reads records by offset, over the connections that a client already has.</summary>
internal static class RecordLookup
{
    /// <summary>The record at an offset below the high watermark. Null if it was deleted.</summary>
    /// <exception cref="KafkaException">The partition cannot be read.</exception>
    public static async Task<ConsumeResult?> FindAsync(
        KafkaCluster cluster, TopicPartition partition, long offset, CancellationToken cancellation)
    {
        var (records, _) = await ReadAsync(cluster, partition, offset, maxBytes: 1, cancellation);
        return records is [var first, ..] && first.Offset == offset ? first : null;
    }

    /// <summary>
    /// The records of one fetch from an offset on, including aborted ones, and the offset after them. That is the given
    /// offset if it is not in the log.
    /// </summary>
    /// <exception cref="KafkaException">The partition cannot be read.</exception>
    public static async Task<(List<ConsumeResult> Records, long NextOffset)> ReadAsync(
        KafkaCluster cluster, TopicPartition partition, long offset, int maxBytes, CancellationToken cancellation)
    {
        var (error, data) = await new BatchReader(maxBytes).ReadAsync(
            cluster, new(partition, offset), token => WhyEmptyAsync(cluster, partition, offset, token), cancellation);
        if (error == ErrorCode.OffsetOutOfRange)
            return ([], offset);
        KafkaException.ThrowIfError(error, $"fetch from {partition}");
        try
        {
            return Parse(data.Records.Memory, partition, offset, maxBytes);
        }
        catch (CorruptRecordException corrupt)
        {
            throw new KafkaException(ErrorCode.CorruptMessage, $"{partition}: {corrupt.Message}", corrupt);
        }
    }

    // A new leader's high watermark can be behind for a moment. ListOffsets fails until it has caught up (KIP-207).
    private static async Task<ErrorCode> WhyEmptyAsync(
        KafkaCluster cluster, TopicPartition partition, long offset, CancellationToken cancellation)
    {
        await using var admin = new AdminClient(cluster);
        var end = (await admin.ListOffsetsAsync([partition], OffsetSpec.Latest, cancellation))[partition];
        if (end.Error != ErrorCode.None)
            return end.Error;
        return end.Offset <= offset ? ErrorCode.OffsetOutOfRange : ErrorCode.OffsetNotAvailable;
    }

    // The limit applies again after decompression.
    private static (List<ConsumeResult>, long) Parse(
        ReadOnlyMemory<byte> batches, TopicPartition partition, long offset, long remainingBytes)
    {
        var found = new List<ConsumeResult>();
        var nextOffset = offset;
        foreach (var batch in RecordBatches.In(batches))
        {
            batch.EnsureValidCrc(partition.ToString());
            nextOffset = batch.Header.LastOffset + 1;
            if (batch.Header.IsControl)
                continue;
            // The reader is not disposed, because the results refer to what it has decompressed.
            var records = batch.Records(FetchedData.MaxDecompressedBatchBytes);
            while (records.MoveNext())
            {
                if (records.Current.Offset < offset)
                    continue;
                found.Add(ConsumeResult.Of(partition, batch.Header, records.Current));
                remainingBytes -= found[^1].Size;
            }
            if (remainingBytes <= 0)
                break;
        }
        return (found, nextOffset);
    }
}

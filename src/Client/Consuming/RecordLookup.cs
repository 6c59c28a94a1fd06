using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Protocol.Records;

namespace Platform.Client.Consuming;

/// <summary>Reads single records over the connections that a client already has.</summary>
internal static class RecordLookup
{
    private const short LastVersionWithNames = 12;

    /// <summary>The record at an offset below the high watermark. Null if it was deleted.</summary>
    /// <exception cref="KafkaException">The partition cannot be read.</exception>
    public static async Task<ConsumeResult?> FindAsync(
        KafkaCluster cluster, TopicPartition partition, long offset, CancellationToken cancellation)
    {
        // A leader always returns the first batch, whatever the limit.
        var request = new FetchRequest
        {
            MaxBytes = 1,
            Topics =
            [
                new()
                {
                    Topic = partition.Topic,
                    Partitions = [new() { Partition = partition.Partition, FetchOffset = offset, PartitionMaxBytes = 1 }],
                },
            ],
        };
        var (error, records) = await new LeaderRequests<ReadOnlyMemory<byte>>(cluster).RunOneAsync(
            partition,
            async (leader, token) =>
            {
                var response = await cluster.SendAsync(request, leader, new(MaxVersion: LastVersionWithNames), token);
                KafkaException.ThrowIfError(response.ErrorCode, $"fetch from {partition}");
                var data = response.Responses[0].Partitions[0];
                // A new leader's high watermark can be behind for a moment.
                var isBehind = data.ErrorCode == ErrorCode.None && data.HighWatermark <= offset;
                return (isBehind ? ErrorCode.OffsetNotAvailable : data.ErrorCode, data.Records.Memory);
            },
            cancellation);
        if (error == ErrorCode.OffsetOutOfRange)
            return null;
        KafkaException.ThrowIfError(error, $"fetch from {partition}");
        return Find(records, partition, offset);
    }

    private static ConsumeResult? Find(ReadOnlyMemory<byte> batches, TopicPartition partition, long offset)
    {
        foreach (var batch in RecordBatches.In(batches))
        {
            // The reader is not disposed, because the result refers to what it has decompressed.
            var records = batch.Records(FetchedData.MaxDecompressedBatchBytes);
            while (records.MoveNext())
            {
                if (records.Current.Offset == offset)
                    return ConsumeResult.Of(partition, batch.Header, records.Current);
            }
        }
        return null;
    }
}

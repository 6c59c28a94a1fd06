using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Network;
using Platform.Operations.Copying;
using Platform.Protocol.Messages;
using Platform.Protocol.Records;

namespace Platform.Connectors.Links;

/// <summary>The committed records that one fetch returns for a partition, reduced to what a comparison needs.</summary>
internal sealed class LogSample
{
    /// <summary>A read from remote storage returns nothing at first.</summary>
    private const int MaxWaitMs = 500;

    /// <summary>By offset. The first batch can start before the requested offset.</summary>
    public Dictionary<long, int> Digests { get; } = [];

    /// <summary>The header of the first batch; null if there is none.</summary>
    public RecordBatchHeader? First { get; private set; }

    /// <summary>The offset after the last batch; null if no batch can be read.</summary>
    public long? NextOffset { get; private set; }

    /// <summary>Whether a quota has kept the broker from sending records.</summary>
    public bool IsThrottled { get; private set; }

    /// <exception cref="KafkaException">The fetch has failed, for example with OFFSET_OUT_OF_RANGE.</exception>
    public static async Task<LogSample> ReadAsync(
        KafkaCluster cluster, MirrorTopic topic, int partition, long offset, int maxBytes,
        CancellationToken cancellation)
    {
        var id = new TopicPartition(topic.Name, partition);
        var leader = cluster.Metadata.LeaderOf(id) ?? throw KafkaException.For(ErrorCode.LeaderNotAvailable, $"{id}");
        // The connection for fetches would queue this request behind a copier that waits for records.
        var connection = await cluster.ConnectAsync(Destination.Node(leader.Id), cancellation: cancellation);
        using var response = await new BatchReader(maxBytes, MaxWaitMs) { ReadsCommitted = true }
            .FetchAsync(connection, [new(id, offset, topic.Metadata.Id)], cancellation);
        var data = response.Partitions.GetValueOrDefault(id);
        KafkaException.ThrowIfError(data?.ErrorCode ?? ErrorCode.None, $"{id} on {connection.Endpoint}");
        if (data is null || data.Records.SizeInBytes < RecordBatchHeader.Size)
            return new() { IsThrottled = response.ThrottleTimeMs > 0 };
        var sample = new LogSample { First = RecordBatchHeader.Read(data.Records.Memory.Span) };
        sample.AddDigests(data);
        return sample;
    }

    private static int DigestOf(in Record record)
    {
        var hash = new HashCode();
        hash.Add(record.Timestamp);
        hash.AddBytes(record.Key.GetValueOrDefault().Span);
        hash.AddBytes(record.Value.GetValueOrDefault().Span);
        return hash.ToHashCode();
    }

    private void AddDigests(FetchResponse.PartitionData data)
    {
        var aborted = new AbortedTransactions(data.AbortedTransactions);
        try
        {
            foreach (var batch in RecordBatches.In(data.Records.Memory))
            {
                if (!aborted.Hides(batch) && batch.Header.RecordCount > 0)
                {
                    foreach (var record in batch.Records(FetchedData.MaxDecompressedBatchBytes))
                        Digests[record.Offset] = DigestOf(record);
                }
                NextOffset = batch.Header.NextOffset;
            }
        }
        catch (CorruptRecordException)
        {
            // A link copies batches without reading their records, so this one must not stop it.
        }
    }
}

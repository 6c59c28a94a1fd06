using Platform.Client.Metadata;
using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Api.RestProxy.Idempotency;

/// <summary>The division of a request's records into batches.</summary>
/// <param name="Partitions">The partition of each batch.</param>
/// <param name="BatchOfRecord">The batch of each record.</param>
internal sealed record BatchLayout(IReadOnlyList<int> Partitions, int[] BatchOfRecord)
{
    /// <summary>Places records as a producer would. Those without a key all go to one available partition.</summary>
    public static BatchLayout Of(
        IReadOnlyList<ProducerRecord> records, TopicMetadata topic, IPartitioner? partitioner, int maxBatchBytes)
    {
        var available = topic.Partitions.Where(one => one.LeaderId >= 0).DefaultIfEmpty(topic.Partitions[0]).ToList();
        var sticky = available[Random.Shared.Next(available.Count)].Index;
        var partitions = new List<int>();
        var batchOfRecord = new int[records.Count];
        var open = new Dictionary<int, (int Batch, long Bytes)>();
        foreach (var (index, record) in records.Index())
        {
            var partition = record.Partition ?? partitioner?.Partition(record, topic)
                ?? (record.Key is { } key ? Murmur2.Partition(key.Span, topic.Partitions.Count) : sticky);
            var size = RecordAccumulator.SizeOf(record);
            if (!open.TryGetValue(partition, out var last) || last.Bytes + size > maxBatchBytes)
            {
                last = (partitions.Count, RecordBatchHeader.Size);
                partitions.Add(partition);
            }
            open[partition] = (last.Batch, last.Bytes + size);
            batchOfRecord[index] = last.Batch;
        }
        return new BatchLayout(partitions, batchOfRecord);
    }
}

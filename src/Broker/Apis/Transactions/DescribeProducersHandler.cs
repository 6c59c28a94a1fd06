using Platform.Broker.Disks;
using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Cluster.Replication;

namespace Platform.Broker.Apis.Transactions;

/// <summary>DescribeProducers (key 61): the idempotent producers that partitions know, and their open transactions
/// (KIP-664). Followers answer as well: a transaction may hang on one of them.</summary>
internal sealed class DescribeProducersHandler(ReplicaManager replicas, MetadataCache metadata)
    : IApiHandler<DescribeProducersRequest, DescribeProducersResponse>
{
    // The producer state is guarded by the log's lock, which an append holds for as long as the disk stalls.
    private readonly DirectoryThreads _threads = new("describe producers", maxThreads: 4, replicas.Time);

    public async ValueTask<DescribeProducersResponse?> HandleAsync(DescribeProducersRequest request, RequestContext context)
    {
        var response = new DescribeProducersResponse();
        foreach (var topic in request.Topics)
        {
            var result = new DescribeProducersResponse.TopicResponse { Name = topic.Name };
            foreach (var index in topic.PartitionIndexes)
                result.Partitions.Add(await DescribeAsync(new TopicPartition(topic.Name, index)));
            response.Topics.Add(result);
        }
        return response;
    }

    private async ValueTask<DescribeProducersResponse.PartitionResponse> DescribeAsync(TopicPartition partition)
    {
        if (replicas.Find(partition) is not { } hosted)
            return Failed(partition, metadata.WhyNotHosted(partition.Topic, Uuid.Zero, partition.Partition), null);
        // Clients retry after their timeout, so their requests would pile up for the whole stall.
        if (hosted.Io.Directory.OwnHealth == DiskHealth.Stalled)
            return Failed(partition, ErrorCode.KafkaStorageError, "The partition's log directory is stalled. Retry later.");
        await _threads.SwitchTo(hosted.Log.LogDirectory);
        return new()
        {
            PartitionIndex = partition.Partition,
            ActiveProducers = [.. hosted.Log.DescribeProducers().Select(producer =>
                new DescribeProducersResponse.ProducerState
                {
                    ProducerId = producer.ProducerId,
                    ProducerEpoch = producer.Epoch,
                    LastSequence = producer.LastSequence,
                    LastTimestamp = producer.LastTimestamp,
                    CoordinatorEpoch = producer.CoordinatorEpoch,
                    CurrentTxnStartOffset = producer.CurrentTxnFirstOffset,
                })],
        };
    }

    private static DescribeProducersResponse.PartitionResponse Failed(
        TopicPartition partition, ErrorCode error, string? message) => new()
        {
            PartitionIndex = partition.Partition,
            ErrorCode = error,
            ErrorMessage = string.IsNullOrEmpty(message) ? error.Describe() : message,
        };
}

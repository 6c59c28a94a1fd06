using Platform.Broker.Quorum;
using Platform.Cluster.Controller;
using Platform.Cluster.Transactions;

namespace Platform.Broker.Coordination;

/// <summary>
/// Stores the result of a transaction at the controller if the transaction wrote to a topic that is now deleted. The topic's logs are closed
/// and cannot take markers, but an undelete needs to know whether the records were committed.
/// </summary>
internal sealed class DeletedTopicMarkers(IControllerChannel controller)
{
    // Markers name topics, not ids. A transaction that began well after a deletion wrote to a new topic with the same name.
    private const long MaxClockSkewMs = 60_000;

    /// <summary>Returns false if the caller must retry, with newer metadata.</summary>
    public async ValueTask<bool> TryStoreAsync(DeletedTopicsImage deletedTopics, WriteTransactionMarkers markers, CancellationToken cancellation)
    {
        if (deletedTopics.IsEmpty)
            return true;
        foreach (var request in Requests(deletedTopics, markers))
        {
            try
            {
                if ((await controller.SendAsync(request, cancellation: cancellation)).ErrorCode != ErrorCode.None)
                    return false;
            }
            catch (KafkaException)
            {
                return false;
            }
        }
        return true;
    }

    private static IEnumerable<EndDeletedTopicTxnRequest> Requests(DeletedTopicsImage deletedTopics, WriteTransactionMarkers markers) =>
        from topic in markers.Partitions.GroupBy(static partition => partition.Topic, static partition => partition.Partition)
        from deleted in deletedTopics.Named(topic.Key)
        where markers.StartMs <= deleted.DeletedAtMs + MaxClockSkewMs
        let partitions = EndDeletedTopicTxn.WithoutResult(deleted, markers.ProducerId, topic)
        where partitions.Count > 0
        select new EndDeletedTopicTxnRequest
        {
            TopicId = deleted.Topic.Id,
            Partitions = partitions,
            ProducerId = markers.ProducerId,
            ProducerEpoch = markers.ProducerEpoch,
            Committed = markers.Commit,
        };
}

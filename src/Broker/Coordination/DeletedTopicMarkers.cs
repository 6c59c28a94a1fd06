using System.Runtime.CompilerServices;
using Platform.Broker.Quorum;
using Platform.Cluster.Controller;
using Platform.Cluster.Transactions;

namespace Platform.Broker.Coordination;

/// <summary>
/// Stores the result of a transaction at the controller if the transaction wrote to a topic that is now deleted. The topic's logs are closed
/// and cannot take markers, but an undelete needs to know whether the records were committed.
/// </summary>
internal sealed class DeletedTopicMarkers(IControllerChannel controller, TimeProvider time)
{
    // How long a lagging broker may still add the deleted topic to new transactions.
    private const long MaxMetadataLagMs = 60_000;

    // The steady time at which this broker first met each deletion. The controller's timestamp is from another clock.
    private readonly ConditionalWeakTable<TopicImage, StrongBox<long>> _firstSeenMs = [];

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

    private IEnumerable<EndDeletedTopicTxnRequest> Requests(DeletedTopicsImage deletedTopics, WriteTransactionMarkers markers) =>
        from topic in markers.Partitions.GroupBy(static partition => partition.Topic, static partition => partition.Partition)
        from deleted in deletedTopics.Named(topic.Key)
        where MayHaveWrittenTo(deleted, markers)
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

    // Transactions list topics by name. One that began well after the deletion wrote to a new topic with that name.
    private bool MayHaveWrittenTo(DeletedTopic deleted, WriteTransactionMarkers markers)
    {
        var steadyMs = time.SteadyMs();
        var deletionAgeMs = steadyMs - _firstSeenMs.GetValue(deleted.Topic, _ => new StrongBox<long>(steadyMs)).Value;
        var transactionAgeMs = Math.Max(0, time.GetUtcNow().ToUnixTimeMilliseconds() - markers.StartMs);
        return deletionAgeMs <= transactionAgeMs + MaxMetadataLagMs;
    }
}

using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>EndDeletedTopicTxn (key 244): stores the result of a transaction whose markers cannot be written, because the topic is deleted.</summary>
public static class EndDeletedTopicTxn
{
    /// <summary>Answers the request.</summary>
    public static ControllerResult<EndDeletedTopicTxnResponse> Handle(ControllerContext controller, EndDeletedTopicTxnRequest request)
    {
        if (controller.Image.DeletedTopics.Find(request.TopicId) is not { } deleted)
        {
            var error = UndeleteSupport.NotDeleted(request.TopicId);
            return ControllerResult<EndDeletedTopicTxnResponse>.NoChange(request.ToError(error.Code, error.Message));
        }
        var partitions = WithoutResult(deleted, request.ProducerId, request.Partitions);
        if (partitions.Count == 0)
            return ControllerResult<EndDeletedTopicTxnResponse>.NoChange(new());
        var record = new DeletedTopicTxnRecord
        {
            TopicId = request.TopicId,
            Partitions = partitions,
            ProducerId = request.ProducerId,
            ProducerEpoch = request.ProducerEpoch,
            Committed = request.Committed,
        };
        return new([HiddenRecords.Wrap(record)], new());
    }

    /// <summary>The given partitions of the deleted topic for which no result of the producer is stored yet.</summary>
    public static List<int> WithoutResult(DeletedTopic deleted, long producerId, IEnumerable<int> partitions) =>
        [.. partitions.Where(partition => deleted.Topic.Partition(partition) is not null && !deleted.TransactionResults.ContainsKey((partition, producerId)))];
}

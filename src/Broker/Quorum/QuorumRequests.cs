using Platform.Cluster.Raft;

namespace Platform.Broker.Quorum;

/// <summary>Requests about the metadata log.</summary>
internal static class QuorumRequests
{
    /// <summary>Asks the leader how far everybody is.</summary>
    public static DescribeQuorumRequest Describe()
    {
        var topic = new DescribeQuorumRequest.TopicData { TopicName = MetadataPartition.TopicName };
        topic.Partitions.Add(new() { PartitionIndex = MetadataPartition.Index });
        var request = new DescribeQuorumRequest();
        request.Topics.Add(topic);
        return request;
    }

    /// <summary>
    /// Asks the leader for its high watermark. Every node may fetch, while DescribeQuorum requires a further ACL. The
    /// offset diverges from any log, so the leader responds at once and without records.
    /// </summary>
    public static FetchRequest HighWatermark(int leaderEpoch)
    {
        var topic = new FetchRequest.FetchTopic { Topic = MetadataPartition.TopicName, TopicId = Uuid.MetadataTopic };
        topic.Partitions.Add(new()
        {
            Partition = MetadataPartition.Index,
            CurrentLeaderEpoch = leaderEpoch,
            FetchOffset = long.MaxValue,
            LastFetchedEpoch = leaderEpoch,
        });
        return new FetchRequest { Topics = [topic] };
    }

    /// <summary>The offset of the last committed record, from the response to <see cref="HighWatermark"/>.</summary>
    /// <exception cref="KafkaException">The request was denied, or the node is not the active controller.</exception>
    public static long CommittedOffsetOf(FetchResponse response)
    {
        KafkaException.ThrowIfError(response.ErrorCode, "reading the metadata offset of the controller");
        if (response.Responses is [{ Partitions: [{ ErrorCode: ErrorCode.None, HighWatermark: > 0 } partition] }])
            return partition.HighWatermark - 1;
        throw new KafkaException(ErrorCode.NotController, "the controller did not report its metadata offset");
    }
}

using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Replication;

namespace Platform.Broker.Apis.Data;

/// <summary>OffsetForLeaderEpoch (key 23): where an epoch ended, so that clients notice a truncated log (KIP-320).</summary>
internal sealed class OffsetForLeaderEpochHandler(ReplicaManager replicas, MetadataCache metadata)
    : IApiHandler<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>
{
    public ValueTask<OffsetForLeaderEpochResponse?> HandleAsync(OffsetForLeaderEpochRequest request, RequestContext context) =>
        new(new OffsetForLeaderEpochResponse
        {
            Topics = request.Topics.ConvertAll(topic => new OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult
            {
                Topic = topic.Topic,
                Partitions = topic.Partitions.ConvertAll(partition => Find(topic.Topic, partition)),
            }),
        });

    private OffsetForLeaderEpochResponse.EpochEndOffset Find(
        string topic, OffsetForLeaderEpochRequest.OffsetForLeaderPartition asked)
    {
        var answer = new OffsetForLeaderEpochResponse.EpochEndOffset { Partition = asked.Partition };
        if (replicas.Find(new TopicPartition(topic, asked.Partition)) is not { } partition)
        {
            answer.ErrorCode = metadata.WhyNotHosted(topic, Uuid.Zero, asked.Partition);
            return answer;
        }
        answer.ErrorCode = partition.AskLeader(
            asked.CurrentLeaderEpoch,
            led => (End: led.Log.EndOffsetForEpoch(asked.LeaderEpoch), led.Log.LastDeletedEpoch),
            out var found);
        if (answer.ErrorCode != ErrorCode.None)
            return answer;
        (answer.LeaderEpoch, answer.EndOffset) = found.End;
        answer.LastDeletedEpoch = found.LastDeletedEpoch;
        return answer;
    }
}

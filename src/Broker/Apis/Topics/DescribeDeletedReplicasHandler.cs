using Platform.Broker.Lifecycle;
using Platform.Broker.Metadata;
using Platform.Broker.Network;

namespace Platform.Broker.Apis.Topics;

/// <summary>DescribeDeletedReplicas (key 243). A topic is reported only after the broker has retained its logs.</summary>
internal sealed class DescribeDeletedReplicasHandler(DeletedReplicas replicas, MetadataCache metadata, Func<long> brokerEpoch)
    : IApiHandler<DescribeDeletedReplicasRequest, DescribeDeletedReplicasResponse>
{
    public ValueTask<DescribeDeletedReplicasResponse?> HandleAsync(DescribeDeletedReplicasRequest request, RequestContext context) => new(Describe(request));

    /// <summary>Answers a request of this broker or another.</summary>
    public DescribeDeletedReplicasResponse Describe(DescribeDeletedReplicasRequest request) => new()
    {
        BrokerId = metadata.NodeId,
        BrokerEpoch = brokerEpoch(),
        Topics = [.. request.TopicIds.Distinct().Select(metadata.Image.DeletedTopics.Find).OfType<DeletedTopic>()
            .Where(replicas.IsSettled).Select(replicas.Describe)],
    };
}

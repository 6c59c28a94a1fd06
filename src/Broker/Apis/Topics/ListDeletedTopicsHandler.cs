using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Quorum;
using Platform.Cluster.Controller;
using Replica = Platform.Protocol.Messages.DescribeDeletedReplicasResponse.Replica;

namespace Platform.Broker.Apis.Topics;

/// <summary>ListDeletedTopics (key 240): adds sizes to the controller's list, so that users can tell topics with the same name apart.</summary>
internal sealed class ListDeletedTopicsHandler(IControllerChannel controller, DeletedReplicaReports reports, MetadataCache metadata)
    : IApiHandler<ListDeletedTopicsRequest, ListDeletedTopicsResponse>
{
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(2);

    public async ValueTask<ListDeletedTopicsResponse?> HandleAsync(ListDeletedTopicsRequest request, RequestContext context)
    {
        var response = await ListAsync(request, context);
        var deletedTopics = metadata.Image.DeletedTopics;
        var topics = response.Topics.Select(topic => deletedTopics.Find(topic.TopicId)).OfType<DeletedTopic>().ToList();
        var replicas = (await reports.CollectAsync(topics, ReportTimeout)).SelectMany(static report => report.Topics)
            .SelectMany(static topic => topic.Replicas, static (topic, replica) => (topic.TopicId, Replica: replica))
            .ToLookup(static entry => entry.TopicId, static entry => entry.Replica);
        foreach (var topic in response.Topics)
            AddSize(topic, replicas[topic.TopicId]);
        return response;
    }

    private async Task<ListDeletedTopicsResponse> ListAsync(ListDeletedTopicsRequest request, RequestContext context)
    {
        try
        {
            return await controller.SendAsync(request, context);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnsupportedVersion)
        {
            var cluster = metadata.Image.Cluster;
            var reason = UndeleteSupport.UnsupportedNode(cluster, cluster.Controllers.Keys);
            return new() { DisabledReason = reason ?? "the active controller runs Apache Kafka or an older release" };
        }
    }

    private static void AddSize(ListDeletedTopicsResponse.DeletedTopic topic, IEnumerable<Replica> replicas)
    {
        var longest = replicas.Where(static replica => replica.HasLog).GroupBy(static replica => replica.PartitionIndex)
            .Select(static partition => partition.MaxBy(static replica => replica.LogEndOffset)!).ToList();
        if (longest.Count != topic.NumPartitions)
            return;
        topic.SizeBytes = longest.Sum(static replica => replica.SizeBytes);
        topic.NumOffsets = longest.Sum(static replica => replica.LogEndOffset - replica.LogStartOffset);
    }
}

using Platform.Api.Kafka;
using Platform.Api.RestProxy.V3.Brokers;
using Platform.Client.Metadata;

namespace Platform.Api.RestProxy.V3.Partitions;

/// <summary>A replica of a partition.</summary>
internal sealed record KafkaReplicaResource(
    string Kind, ResourceMetadata Metadata, string ClusterId, string TopicName, int PartitionId, int BrokerId,
    bool IsLeader, bool IsInSync, Relationship Broker);

/// <summary>Replicas, of a partition and of a broker.</summary>
internal static class ReplicaEndpoints
{
    public static void MapReplicas(this RouteGroupBuilder v3)
    {
        var all = v3.MapGroup("/{clusterId}").WithTags("Replica (v3)");
        var replicas = all.MapGroup("/topics/{topicName}/partitions/{partitionId:int}/replicas");
        replicas.MapGet("", ListAsync).WithName("listKafkaReplicas").WithSummary("List the replicas of a partition");
        replicas.MapGet("/{brokerId:int}", GetAsync).WithName("getKafkaReplica")
            .WithSummary("Get a replica of a partition");
        all.MapGet("/brokers/{brokerId:int}/partition-replicas", ListOfBrokerAsync)
            .WithName("listKafkaBrokerPartitionReplicas").WithSummary("List the replicas on a broker");
    }

    private static async Task<V3Answer<ResourceList<KafkaReplicaResource>>> ListAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName, int partitionId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var (topic, partition) = await PartitionEndpoints.RequireAsync(
            gateway, topicName, partitionId, context.RequestAborted);
        var self = links.Url("topics", topic.Name, "partitions", partition.Index, "replicas");
        return new(links.List("KafkaReplicaList", self,
            partition.Replicas.Select(brokerId => Describe(links, topic.Name, partition, brokerId)),
            one => new(one.BrokerId)));
    }

    private static async Task<V3Answer<KafkaReplicaResource>> GetAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName, int partitionId, int brokerId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var (topic, partition) = await PartitionEndpoints.RequireAsync(
            gateway, topicName, partitionId, context.RequestAborted);
        if (!partition.Replicas.Contains(brokerId))
            throw V3Problems.NotFound();
        return new(Describe(links, topic.Name, partition, brokerId));
    }

    private static async Task<V3Answer<ResourceList<KafkaReplicaResource>>> ListOfBrokerAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, int brokerId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        await BrokerEndpoints.RequireAsync(gateway, brokerId, context.RequestAborted);
        var topics = await gateway.Admin.ListTopicsAsync(includeInternal: true, context.RequestAborted);
        var held = topics.SelectMany(topic => topic.Partitions
            .Where(partition => partition.Replicas.Contains(brokerId))
            .Select(partition => Describe(links, topic.Name, partition, brokerId)));
        return new(links.List("KafkaReplicaList", links.Url("brokers", brokerId, "partition-replicas"), held,
            one => new(one.TopicName, one.PartitionId)));
    }

    private static KafkaReplicaResource Describe(
        ResourceLinks links, string topic, PartitionMetadata partition, int brokerId)
    {
        var self = links.Url("topics", topic, "partitions", partition.Index, "replicas", brokerId);
        var metadata = links.Metadata(self, "topic", topic, "partition", partition.Index, "replica", brokerId);
        return new KafkaReplicaResource(
            "KafkaReplica", metadata, links.ClusterId, topic, partition.Index, brokerId, partition.LeaderId == brokerId,
            partition.InSyncReplicas.Contains(brokerId), links.Related("brokers", brokerId));
    }
}

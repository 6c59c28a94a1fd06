using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client.Admin;
using Platform.Client.Metadata;
using Platform.Operations.Admin;

namespace Platform.Api.RestProxy.V3.Topics;

/// <summary>Topics.</summary>
internal static class TopicEndpoints
{
    public static void MapTopics(this RouteGroupBuilder v3)
    {
        var topics = v3.MapGroup("/{clusterId}/topics").WithTags("Topic (v3)");
        topics.MapGet("", ListAsync).WithName("listKafkaTopics")
            .WithSummary("List topics, optionally filtered by a prefix or a substring of the name");
        topics.MapPost("", CreateAsync).WithName("createKafkaTopic").Takes<CreateTopicRequest>()
            .WithSummary("Create a topic, or only validate the request with validate_only");
        topics.MapGet("/{topicName}", GetAsync).WithName("getKafkaTopic").WithSummary("Get a topic");
        topics.MapPatch("/{topicName}", UpdateAsync).WithName("updatePartitionCountKafkaTopic")
            .Takes<UpdatePartitionCountRequest>().WithSummary("Add partitions to a topic");
        topics.MapDelete("/{topicName}", DeleteAsync).WithName("deleteKafkaTopic")
            .WithSummary("Delete a topic. It can be undeleted for a limited time, unless permanent is true");
    }

    /// <summary>The same operations below /v3/topics, which needs no cluster id.</summary>
    public static void MapTopicsWithoutCluster(this RouteGroupBuilder topics)
    {
        topics.MapGet("", async (HttpContext context, ClusterGateway gateway, [AsParameters] TopicFilter filter) =>
                await ListAsync(context, gateway, await gateway.ClusterIdAsync(context.RequestAborted), filter))
            .WithName("getTopics").WithSummary("List topics");
        topics.MapPost("", async (HttpContext context, ClusterGateway gateway) =>
                await CreateAsync(context, gateway, await gateway.ClusterIdAsync(context.RequestAborted)))
            .WithName("postTopic").Takes<CreateTopicRequest>().WithSummary("Create a topic");
        topics.MapGet("/{topicName}", async (HttpContext context, ClusterGateway gateway, string topicName) =>
                await GetAsync(context, gateway, await gateway.ClusterIdAsync(context.RequestAborted), topicName, null))
            .WithName("describeTopic").WithSummary("Describe a topic");
        topics.MapDelete("/{topicName}", async (HttpContext context, ClusterGateway gateway, string topicName, bool? permanent) =>
                await DeleteAsync(context, gateway, await gateway.ClusterIdAsync(context.RequestAborted), topicName, permanent))
            .WithName("deleteTopic").WithSummary("Delete a topic. It can be undeleted for a limited time, unless permanent is true");
    }

    private static async Task<V3Answer<ResourceList<KafkaTopicResource>>> ListAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, [AsParameters] TopicFilter filter)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var topics = await gateway.Admin.ListTopicsAsync(includeInternal: true, context.RequestAborted);
        var list = links.List("KafkaTopicList", links.Url("topics"),
            topics.Where(filter.Shows).Select(topic => Describe(links, topic)), one => new(one.TopicName));
        return new(filter.IncludeAuthorizedOperations != true ? list
            : list with { Data = await WithRightsAsync(gateway, list.Data, context.RequestAborted) });
    }

    private static async Task<V3Created<KafkaTopicResource>> CreateAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadAsync<CreateTopicRequest>(context);
        var topic = new NewTopic(request.TopicName, request.PartitionsCount ?? -1, request.ReplicationFactor ?? -1)
        {
            Configs = Configs(request),
            ReplicaAssignments = request.ReplicasAssignments,
        };
        await gateway.Admin.CreateTopicsAsync([topic], request.ValidateOnly, context.RequestAborted).ThrowIfAnyFailed();
        if (request.ValidateOnly)
            return new(Describe(links, await WithDefaultsAsync(gateway, request, context.RequestAborted)), location: null);
        var resource = await DescribeCreatedAsync(links, gateway, request, context.RequestAborted);
        return new(resource, resource.Metadata.Self);
    }

    private static async Task<V3Answer<KafkaTopicResource>> GetAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName, bool? include_authorized_operations)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var topic = Describe(links, await RequireAsync(gateway, topicName, context.RequestAborted));
        return new(include_authorized_operations != true ? topic
            : (await WithRightsAsync(gateway, [topic], context.RequestAborted))[0]);
    }

    private static async Task<IReadOnlyList<KafkaTopicResource>> WithRightsAsync(
        ClusterGateway gateway, IReadOnlyList<KafkaTopicResource> topics, CancellationToken cancellation)
    {
        var rights = await gateway.Admin.AuthorizedOperationsAsync(topics.Select(topic => topic.TopicName), cancellation);
        return [.. topics.Select(topic => topic with
        {
            AuthorizedOperations = [.. rights.GetValueOrDefault(topic.TopicName, []).Select(one => one.ToKafkaName())],
        })];
    }

    private static async Task<V3Answer<KafkaTopicResource>> UpdateAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadAsync<UpdatePartitionCountRequest>(context);
        var topic = await RequireAsync(gateway, topicName, context.RequestAborted);
        var change = new TopicAlteration(topic.Name, request.PartitionsCount, Configs: []);
        if (request.ValidateOnly)
            await change.ValidateAsync(gateway.Admin, context.RequestAborted);
        else
            await change.ApplyAsync(gateway.Admin, context.RequestAborted);
        return new(Describe(links, topic) with { PartitionsCount = request.PartitionsCount });
    }

    private static async Task<NoContentAnswer> DeleteAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName, bool? permanent)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        string[] names = [PathSegment.Decode(topicName)];
        if (permanent == true)
            await gateway.Admin.DeleteTopicsPermanentlyAsync(names, context.RequestAborted).ThrowIfAnyFailed();
        else
            await gateway.Admin.DeleteTopicsAsync(names, context.RequestAborted).ThrowIfAnyFailed();
        return NoContentAnswer.Instance;
    }

    /// <summary>The topic with the name in the path, or 404.</summary>
    public static async Task<TopicMetadata> RequireAsync(
        ClusterGateway gateway, string topicName, CancellationToken cancellation)
    {
        var topics = await gateway.Admin.DescribeTopicsAsync([PathSegment.Decode(topicName)], cancellation);
        return topics[0].Error == ErrorCode.UnknownTopicOrPartition ? throw V3Problems.TopicNotFound()
            : topics[0].Error == ErrorCode.None || topics[0].Partitions.Count > 0 ? topics[0]
            : throw new ProblemException(KafkaProblems.CodeOf(topics[0].Error), topics[0].Error.Describe());
    }

    private static Dictionary<string, string?> Configs(CreateTopicRequest request)
    {
        var configs = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var config in request.Configs ?? [])
        {
            if (!configs.TryAdd(config.Name, config.Value))
                throw ProblemException.Invalid($"The config '{config.Name}' is given twice.");
        }
        return configs;
    }

    // The broker that is asked may not know the topic yet; then the answer repeats the request.
    private static async Task<KafkaTopicResource> DescribeCreatedAsync(
        ResourceLinks links, ClusterGateway gateway, CreateTopicRequest request, CancellationToken cancellation)
    {
        var topics = await gateway.Admin.DescribeTopicsAsync([request.TopicName], cancellation);
        return topics[0].Partitions.Count > 0 ? Describe(links, topics[0]) : Describe(links, request);
    }

    // What was only checked cannot be asked how it came out.
    private static async Task<CreateTopicRequest> WithDefaultsAsync(
        ClusterGateway gateway, CreateTopicRequest request, CancellationToken cancellation)
    {
        if (request.ReplicasAssignments is { Count: > 0 } || request is { PartitionsCount: > 0, ReplicationFactor: > 0 })
            return request;
        var cluster = await gateway.Admin.DescribeClusterAsync(cancellation);
        var described = await gateway.Admin.DescribeConfigsAsync(
            [ConfigResource.Broker(cluster.Brokers[0].Id)], cancellation: cancellation);
        int Default(string name) => int.TryParse(described.SelectMany(one => one.Entries)
            .FirstOrDefault(entry => entry.Name == name)?.Value, CultureInfo.InvariantCulture, out var value) ? value : 0;
        return request with
        {
            PartitionsCount = request.PartitionsCount is > 0 and var count ? count : Default("num.partitions"),
            ReplicationFactor = request.ReplicationFactor is > 0 and var factor ? factor : (short)Default("default.replication.factor"),
        };
    }

    private static KafkaTopicResource Describe(ResourceLinks links, CreateTopicRequest request) => Describe(
        links, request.TopicName, isInternal: false,
        request.ReplicationFactor ?? request.ReplicasAssignments?.Values.FirstOrDefault()?.Count ?? 0,
        request.PartitionsCount ?? request.ReplicasAssignments?.Count ?? 0);

    private static KafkaTopicResource Describe(ResourceLinks links, TopicMetadata topic) => Describe(
        links, topic.Name, topic.IsInternal, topic.Partitions.Count == 0 ? 0 : topic.Partitions[0].Replicas.Count,
        topic.Partitions.Count);

    private static KafkaTopicResource Describe(
        ResourceLinks links, string name, bool isInternal, int replicationFactor, int partitions)
    {
        var self = links.Url("topics", name);
        return new KafkaTopicResource(
            "KafkaTopic", links.Metadata(self, "topic", name), links.ClusterId, name, isInternal, replicationFactor,
            partitions, new Relationship(self + "/partitions"), new Relationship(self + "/configs"),
            new Relationship(self + "/partitions/-/reassignment"));
    }
}

using Platform.Client.Metadata;
using Platform.Client.Network;

namespace Platform.Client.Admin;

public sealed partial class AdminClient
{
    /// <summary>All topics with their partitions, ordered by name.</summary>
    /// <param name="includeInternal">True to list those that belong to the cluster itself, too.</param>
    /// <param name="cancellation">Gives up.</param>
    public async Task<IReadOnlyList<TopicMetadata>> ListTopicsAsync(
        bool includeInternal = false, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var request = new MetadataRequest { Topics = null, AllowAutoTopicCreation = false };
        var response = await SendAsync(request, Destination.Any, cancellation, answer => answer.ErrorCode);
        var metadata = _cluster.MetadataCache.Put(response, complete: true);
        return metadata.Topics.Values.Where(topic => includeInternal || !topic.IsInternal)
            .OrderBy(topic => topic.Name, StringComparer.Ordinal).ToList();
    }

    /// <summary>The named topics; one that does not exist has an error.</summary>
    public async Task<IReadOnlyList<TopicMetadata>> DescribeTopicsAsync(
        IEnumerable<string> topics, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var request = new MetadataRequest
        {
            Topics = [.. topics.Select(topic => new MetadataRequest.MetadataRequestTopic { Name = topic })],
            AllowAutoTopicCreation = false,
        };
        var response = await SendAsync(request, Destination.Any, cancellation, answer => answer.ErrorCode);
        _cluster.MetadataCache.Put(response, complete: false);
        return response.Topics.Select(topic => MetadataParser.Topic(topic, null)).ToList();
    }

    /// <summary>What this client may do with topics (KIP-430); those that it may not see are left out.</summary>
    public async Task<IReadOnlyDictionary<string, IReadOnlyList<AclOperation>>> AuthorizedOperationsAsync(
        IEnumerable<string> topics, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var request = new MetadataRequest
        {
            Topics = [.. topics.Select(topic => new MetadataRequest.MetadataRequestTopic { Name = topic })],
            AllowAutoTopicCreation = false,
            IncludeTopicAuthorizedOperations = true,
        };
        var response = await SendAsync(request, Destination.Any, cancellation, answer => answer.ErrorCode);
        return response.Topics.Where(topic => topic.ErrorCode == ErrorCode.None && topic.TopicAuthorizedOperations != int.MinValue)
            .ToDictionary(topic => topic.Name!, topic => OperationsIn(topic.TopicAuthorizedOperations), StringComparer.Ordinal);
    }

    /// <summary>What this client may do with the cluster itself.</summary>
    internal async Task<IReadOnlyList<AclOperation>> AuthorizedClusterOperationsAsync(CancellationToken cancellation)
    {
        var request = new DescribeClusterRequest { IncludeClusterAuthorizedOperations = true };
        var response = await _cluster.SendAsync(request, Destination.Any, default, cancellation);
        KafkaException.ThrowIfError(response.ErrorCode, "cluster permissions");
        return response.ClusterAuthorizedOperations == int.MinValue ? [] : OperationsIn(response.ClusterAuthorizedOperations);
    }

    private static IReadOnlyList<AclOperation> OperationsIn(int bits) =>
        [.. Enum.GetValues<AclOperation>().Where(operation => (bits >> (int)operation & 1) != 0)];

    /// <summary>The named topic.</summary>
    /// <exception cref="KafkaException">It does not exist, or may not be seen.</exception>
    public async Task<TopicMetadata> DescribeTopicAsync(string topic, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var described = await DescribeTopicsAsync([topic], cancellation);
        KafkaException.ThrowIfError(described[0].Error, $"topic {topic}");
        return described[0];
    }

    /// <summary>Creates topics.</summary>
    /// <param name="topics">The topics.</param>
    /// <param name="validateOnly">True to check without creating.</param>
    /// <param name="cancellation">Gives up waiting; the topics may be created all the same.</param>
    public async Task<IReadOnlyList<ItemResult<string>>> CreateTopicsAsync(
        IEnumerable<NewTopic> topics, bool validateOnly = false, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var request = new CreateTopicsRequest
        {
            Topics = [.. topics.Select(ToCreatable)],
            TimeoutMs = TimeoutMs,
            ValidateOnly = validateOnly,
        };
        var response = await SendAsync(request, Destination.Controller, cancellation,
            answer => NotController(answer.Topics.Select(topic => topic.ErrorCode)));
        return response.Topics
            .Select(topic => new ItemResult<string>(topic.Name, topic.ErrorCode, topic.ErrorMessage)).ToList();
    }

    /// <summary>The partitions and configs that a new topic would get by default. Nothing is created.</summary>
    internal async Task<CreateTopicsResponse.CreatableTopicResult> PreviewTopicAsync(
        string name, CancellationToken cancellation)
    {
        CallerContext.Leave();
        var request = new CreateTopicsRequest
        {
            Topics = [ToCreatable(new NewTopic(name))],
            TimeoutMs = TimeoutMs,
            ValidateOnly = true,
        };
        var response = await SendAsync(request, Destination.Controller, cancellation,
            answer => NotController(answer.Topics.Select(topic => topic.ErrorCode)));
        return response.Topics[0];
    }

    private static CreateTopicsRequest.CreatableTopic ToCreatable(NewTopic topic) => new()
    {
        Name = topic.Name,
        NumPartitions = topic.Partitions,
        ReplicationFactor = topic.ReplicationFactor,
        Configs = [.. topic.Configs.Select(config =>
            new CreateTopicsRequest.CreatableTopicConfig { Name = config.Key, Value = config.Value })],
        Assignments = [.. (topic.ReplicaAssignments ?? new Dictionary<int, IReadOnlyList<int>>()).Select(partition =>
            new CreateTopicsRequest.CreatableReplicaAssignment
            {
                PartitionIndex = partition.Key,
                BrokerIds = [.. partition.Value],
            })],
    };

    // The whole request is retried. If the controller resigned after it appended the change, the retry finds the change already made.
    private static ErrorCode NotController(IEnumerable<ErrorCode> errors) =>
        errors.Contains(ErrorCode.NotController) ? ErrorCode.NotController : ErrorCode.None;

    /// <summary>Deletes topics by name.</summary>
    public Task<IReadOnlyList<ItemResult<string>>> DeleteTopicsAsync(
        IEnumerable<string> topics, CancellationToken cancellation = default) => SendDeleteTopicsAsync(topics, isPermanent: false, cancellation);

    private async Task<IReadOnlyList<ItemResult<string>>> SendDeleteTopicsAsync(IEnumerable<string> topics, bool isPermanent, CancellationToken cancellation)
    {
        CallerContext.Leave();
        var names = topics.ToList();
        var response = await SendAsync<DeleteTopicsResponse>(ApiKey.DeleteTopics, version => new DeleteTopicsRequest
        {
            TopicNames = version < 6 ? names : [],
            Topics = version < 6 ? []
                : [.. names.Select(name => new DeleteTopicsRequest.DeleteTopicState { Name = name })],
            TimeoutMs = TimeoutMs,
            Permanent = isPermanent,
        }, Destination.Controller, cancellation, answer =>
            NotController(answer.Responses.Select(topic => topic.ErrorCode)));
        names.ForEach(_cluster.MetadataCache.Forget);
        return response.Responses
            .Select(topic => new ItemResult<string>(topic.Name ?? "", topic.ErrorCode, topic.ErrorMessage)).ToList();
    }

    /// <summary>Adds partitions to topics; their number can only grow.</summary>
    public async Task<IReadOnlyList<ItemResult<string>>> CreatePartitionsAsync(
        IEnumerable<NewPartitions> topics, bool validateOnly = false, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var request = new CreatePartitionsRequest
        {
            Topics = [.. topics.Select(topic => new CreatePartitionsRequest.CreatePartitionsTopic
            {
                Name = topic.Topic,
                Count = topic.TotalCount,
                Assignments = null,
            })],
            TimeoutMs = TimeoutMs,
            ValidateOnly = validateOnly,
        };
        var response = await SendAsync(request, Destination.Controller, cancellation,
            answer => NotController(answer.Results.Select(topic => topic.ErrorCode)));
        return response.Results
            .Select(topic => new ItemResult<string>(topic.Name, topic.ErrorCode, topic.ErrorMessage)).ToList();
    }
}

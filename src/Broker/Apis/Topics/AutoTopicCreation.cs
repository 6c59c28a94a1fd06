using Platform.Broker.Network;

namespace Platform.Broker.Apis.Topics;

/// <summary>Creates topics that clients ask metadata of, and the brokers' own topics when they are first needed.</summary>
/// <param name="createTopics">Sends to the active controller and returns when the metadata has arrived here; told for which
/// client, if it is for one.</param>
/// <param name="isEnabled">auto.create.topics.enable, as it is now.</param>
internal sealed class AutoTopicCreation(
    Func<CreateTopicsRequest, RequestContext?, ValueTask<CreateTopicsResponse>> createTopics, Func<bool> isEnabled)
{
    private const int TimeoutMs = 30_000;

    /// <summary>Nothing went wrong.</summary>
    public static readonly IReadOnlyDictionary<string, ErrorCode> NoErrors = new Dictionary<string, ErrorCode>();

    /// <summary>True while topics are made that clients ask for.</summary>
    public bool IsEnabled => isEnabled();

    /// <summary>Returns the configs with which a topic is created when a client asks for its metadata.</summary>
    public Func<string, List<CreateTopicsRequest.CreatableTopicConfig>> ConfigsOf { get; init; } = static _ => [];

    /// <summary>Creates topics with the cluster's defaults; returns the codes of those that cannot be.</summary>
    public async ValueTask<IReadOnlyDictionary<string, ErrorCode>> CreateAsync(IReadOnlyList<string> topics, RequestContext client)
    {
        if (!IsEnabled)
            return NoErrors;
        var request = new CreateTopicsRequest { TimeoutMs = TimeoutMs };
        foreach (var topic in topics)
            if (!InternalTopics.IsInternal(topic))
                request.Topics.Add(new() { Name = topic, NumPartitions = -1, ReplicationFactor = -1, Configs = ConfigsOf(topic) });
        return request.Topics.Count == 0 ? NoErrors : ErrorsOf(await createTopics(request, client));
    }

    /// <summary>Creates one of the brokers' own topics, unless it exists.</summary>
    public async ValueTask<ErrorCode> CreateInternalAsync(CreateTopicsRequest.CreatableTopic topic)
    {
        var response = await createTopics(new CreateTopicsRequest { TimeoutMs = TimeoutMs, Topics = [topic] }, null);
        return ErrorsOf(response).GetValueOrDefault(topic.Name);
    }

    /// <summary>Creates topics that a client's application needs, as that client. Returns what went wrong.</summary>
    public async ValueTask<List<string>> CreateForAsync(List<CreateTopicsRequest.CreatableTopic> topics, RequestContext client)
    {
        try
        {
            var response = await createTopics(new CreateTopicsRequest { TimeoutMs = TimeoutMs, Topics = topics }, client);
            return [.. response.Topics.Where(static topic => topic.ErrorCode is not (ErrorCode.None or ErrorCode.TopicAlreadyExists))
                .Select(static topic => $"{topic.Name}: {topic.ErrorMessage ?? topic.ErrorCode.Describe()}")];
        }
        catch (KafkaException error)
        {
            return [error.Message];
        }
    }

    // Two clients may ask for the same topic at once: for the second it exists already, which is as good.
    private static Dictionary<string, ErrorCode> ErrorsOf(CreateTopicsResponse response) => response.Topics
        .Where(t => t.ErrorCode is not (ErrorCode.None or ErrorCode.TopicAlreadyExists))
        .ToDictionary(t => t.Name, t => t.ErrorCode is ErrorCode.InvalidTopicException or ErrorCode.InvalidReplicationFactor
            ? t.ErrorCode : ErrorCode.UnknownTopicOrPartition, StringComparer.Ordinal);
}

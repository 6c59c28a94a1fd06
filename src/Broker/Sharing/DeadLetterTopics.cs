using TopicSetting = Platform.Protocol.Messages.CreateTopicsRequest.CreatableTopicConfig;

namespace Platform.Broker.Sharing;

/// <summary>The configs of dead-letter topics that are created automatically.</summary>
internal static class DeadLetterTopics
{
    /// <summary>Allows share groups to write to the topic.</summary>
    public static List<TopicSetting> Configs() => [new() { Name = TopicConfigs.ErrorsDeadLetterQueueGroupEnable.Name, Value = "true" }];

    /// <summary>
    /// The configs for a topic that a client's metadata request creates. A consumer of a dead-letter topic often starts before the first dead
    /// letter exists. If its request created an ordinary topic, the group's dead letters would be dropped.
    /// </summary>
    public static List<TopicSetting> ConfigsOf(string topic, ConfigurationsImage configurations, BrokerConfig broker)
    {
        if (!broker[BrokerConfigs.ErrorsDeadLetterQueueAutoCreateTopicsEnable])
            return [];
        foreach (var (resource, configs) in configurations.Resources)
        {
            if (resource.Type == ConfigResourceType.Group && configs.GetValueOrDefault(GroupConfigs.ErrorsDeadLetterQueueTopicName.Name) == topic)
                return Configs();
        }
        return [];
    }
}

using System.Collections.Concurrent;
using Platform.Broker.Metadata;
using Platform.Broker.Tiering;
using Platform.Storage;

namespace Platform.Broker.Lifecycle;

/// <summary>What a topic's settings mean for each of its partitions.</summary>
internal sealed record TopicSetting(LogConfig Log, int MinInSyncReplicas,
    IReadOnlyList<string> ThrottledLeaders, IReadOnlyList<string> ThrottledFollowers);

/// <summary>Settings of topics in one image, resolved once per topic: it costs more than taking a role. Thread-safe.</summary>
internal sealed class TopicSettings(MetadataImage image, BrokerConfig config)
{
    private readonly ConcurrentDictionary<string, TopicSetting> _byTopic = new(StringComparer.Ordinal);
    private TopicSetting? _usual;

    public MetadataImage Image => image;

    /// <summary>The settings of a topic. Most have none of their own, and share one object.</summary>
    public TopicSetting Of(string topic)
    {
        if (!IsOfBrokers(topic) && image.Configurations.OfTopic(topic).Count == 0)
            return _usual ??= Resolve(topic);
        return _byTopic.TryGetValue(topic, out var known) ? known : _byTopic[topic] = Resolve(topic);
    }

    private static bool IsOfBrokers(string topic) => InternalTopics.IsInternal(topic) || topic == RemoteLogMetadataManager.Topic;

    private TopicSetting Resolve(string topic)
    {
        var settings = new TopicConfig(image.Configurations.OfTopic(topic), config);
        return new TopicSetting(
            LogConfigs.From(settings) with
            {
                MayUseReserve = IsOfBrokers(topic),
                RemoteStorageEnable = IsTiered(topic, settings),
            },
            settings[TopicConfigs.MinInSyncReplicas],
            settings[TopicConfigs.LeaderReplicationThrottledReplicas],
            settings[TopicConfigs.FollowerReplicationThrottledReplicas]);
    }

    // Compaction changes segments after they are closed, and brokers need their own topics to reach remote storage. Whether this
    // broker has remote storage does not count: without it, a log must not give up its remote segments.
    private static bool IsTiered(string topic, TopicConfig settings) =>
        settings[TopicConfigs.RemoteStorageEnable] && !settings[TopicConfigs.CleanupPolicy].Contains("compact") && !IsOfBrokers(topic);
}

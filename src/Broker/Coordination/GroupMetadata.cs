using System.Collections.Immutable;
using Platform.Cluster.Groups;

namespace Platform.Broker.Coordination;

/// <summary>What the newest image says to one shard of groups.</summary>
internal sealed class GroupMetadata(Func<GroupMetadata.Source> newest) : IGroupMetadata
{
    private readonly Dictionary<Uuid, TopicFacts> _topics = [];
    private readonly Dictionary<string, GroupConfig> _configs = new(StringComparer.Ordinal);
    private Source _known = Source.Empty;
    private object _version = new();
    private GroupConfig _common = new(ImmutableSortedDictionary<string, string>.Empty, BrokerConfig.Default);

    public object Version
    {
        get
        {
            Newest();
            return _version;
        }
    }

    public IEnumerable<string> Names => Newest().Image.Topics.ByName.Keys;

    public TopicFacts? Find(string name) => FactsOf(Newest().Image.Topics.Find(name));

    public TopicFacts? Find(Uuid id) => FactsOf(Newest().Image.Topics.Find(id));

    public GroupConfig ConfigOf(string groupId)
    {
        var (image, config) = Newest();
        var own = image.Configurations.Of(new ConfigResource(ConfigResourceType.Group, groupId));
        if (own.IsEmpty)
            return _common;
        if (!_configs.TryGetValue(groupId, out var known))
            _configs[groupId] = known = new GroupConfig(own, config);
        return known;
    }

    private Source Newest()
    {
        var next = newest();
        if (ReferenceEquals(next, _known))
            return next;
        if (next.Image.Topics != _known.Image.Topics || next.Image.Cluster != _known.Image.Cluster)
        {
            _version = new();
            _topics.Clear();
        }
        _configs.Clear();
        _common = new GroupConfig(ImmutableSortedDictionary<string, string>.Empty, next.Config);
        return _known = next;
    }

    private TopicFacts? FactsOf(TopicImage? topic)
    {
        if (topic is null)
            return null;
        if (!_topics.TryGetValue(topic.Id, out var facts))
            _topics[topic.Id] = facts = new TopicFacts(topic.Name, topic.Id, [.. topic.Partitions.Select(RacksOf)]);
        return facts;
    }

    private string[] RacksOf(PartitionRegistration partition) =>
        [.. partition.Replicas.Select(id => _known.Image.Cluster.Broker(id)?.Rack).OfType<string>().Distinct()];

    /// <summary>Metadata, and the settings of this broker with what is stored for it there.</summary>
    internal sealed record Source(MetadataImage Image, BrokerConfig Config)
    {
        public static readonly Source Empty = new(MetadataImage.Empty, BrokerConfig.Default);

        public TopicLineage Lineage { get; } = new(Image);
    }
}

using Platform.Client.Metadata;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Connectors.Links;

/// <summary>One listing of the source's topics, and which of them a link mirrors. Immutable.</summary>
internal sealed class SourceTopics(LinkSettings settings, IReadOnlyList<TopicMetadata> all, ServiceCatalog catalog)
{
    /// <summary>One for each SQL service whose queries move. ksqlDB's topics have similar names, and stay.</summary>
    private readonly string[] _queryPrefixes = settings.Services.Contains(LinkedService.Queries)
        ? [.. all.Select(topic => GroupKind.QueryPrefixOf(topic.Name)).OfType<string>()]
        : [];

    public IReadOnlyList<TopicMetadata> All => all;

    public IEnumerable<string> Selected => Names.Where(IsSelected);

    /// <summary>The topics that move as standby copies.</summary>
    public IEnumerable<string> OfMovedServices => Names.Where(topic => !IsSelected(topic) && MovesWithService(topic));

    /// <summary>The topics that stay behind.</summary>
    public IEnumerable<string> Unselected => Names.Where(topic => !IsSelected(topic) && !MovesWithService(topic));

    private IEnumerable<string> Names => all.Select(topic => topic.Name);

    public string SchemasTopic => catalog.TopicOf(TopicKinds.Schemas);

    public TopicKind? KindOf(string topic) => catalog.KindOf(topic);

    /// <param name="mirrored">The topics that the link mirrors, or is about to.</param>
    /// <param name="others">The target's other topics.</param>
    /// <param name="existing">The link's standby copies in the target.</param>
    public AccessScope ScopeFor(
        IEnumerable<string> mirrored, IReadOnlyCollection<string> others, IEnumerable<StandbyTopic> existing) =>
        new(mirrored, others, settings.SelectsFutureTopic)
        {
            Standbys = [.. settings.Services.SelectMany(service => StandbysOf(service).Keys).Union(existing)],
        };

    /// <summary>The patterns of the link that match neither a topic of the source nor one of these mirrors.</summary>
    public IEnumerable<Difference> UnusedPatterns(IEnumerable<string> mirrors)
    {
        var names = Names.Concat(mirrors).ToHashSet();
        return settings.Config.Get(ClusterLinkConnector.Topics)
            .Where(pattern => !names.Contains(pattern) && !names.Any(name => LinkSettings.Matches(pattern, name)))
            .Select(pattern => new Difference(
                DifferenceKind.Topic, $"No topic that the link may describe in the source matches {pattern}.")
            {
                Resource = pattern,
            });
    }

    public bool IsSelected(string topic) => settings.IncludesTopic(topic, catalog) || IsStateOfQuery(topic);

    /// <summary>The topics of a service, by their copies. One that the link mirrors needs no second copy.</summary>
    public Dictionary<StandbyTopic, TopicMetadata> StandbysOf(LinkedService service)
    {
        var topics = new Dictionary<StandbyTopic, TopicMetadata>();
        foreach (var topic in all.Where(topic => catalog.IsHidden(topic.Name)))
        {
            if (catalog.KindOf(topic.Name) is { } kind && service.Kinds.Contains(kind) && !IsSelected(topic.Name))
                topics[new(kind, settings.Link, topic.Name)] = topic;
        }
        return topics;
    }

    /// <summary>Whether the link mirrors the topic only because it is an internal topic of a query.</summary>
    public bool IsStateOfQuery(string topic) =>
        BelongsToQuery(topic) && !settings.IncludesTopic(topic, catalog) && !settings.ExcludesTopic(topic);

    /// <summary>Whether a topic or a group is that of a query which moves with the link.</summary>
    public bool BelongsToQuery(string name) =>
        Array.Exists(_queryPrefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    private bool MovesWithService(string topic) => settings.Services.Contains(LinkedService.Of(KindOf(topic)));
}

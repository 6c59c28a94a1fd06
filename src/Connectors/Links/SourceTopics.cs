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
}

using Platform.Cluster.Coordination;

namespace Platform.Cluster.Metadata;

/// <summary>Finds a live or deleted topic by any id that it has had. Thread-safe.</summary>
/// <param name="image">The metadata.</param>
public sealed class TopicLineage(MetadataImage image)
{
    // Built on the first miss, because it takes a pass over all topics.
    private readonly Lazy<Dictionary<Uuid, Uuid>> _presentIds = new(() => PresentIdsByFormerId(image));

    /// <summary>The metadata.</summary>
    public MetadataImage Image => image;

    /// <summary>Returns the topic, or null if it is permanently deleted.</summary>
    public TopicImage? Find(Uuid id)
    {
        if (FindByPresentId(id) is { } topic)
            return topic;
        return _presentIds.Value.TryGetValue(id, out var presentId) ? FindByPresentId(presentId) : null;
    }

    /// <summary>Implements <see cref="LocateTopic"/>.</summary>
    public TopicLocation? Locate(string name, Uuid id)
    {
        var topic = id == Uuid.Zero ? FindByName(name) : Find(id);
        if (topic is null)
            return null;
        return new TopicLocation(topic.Name, topic.Id, IsDeleted: image.Topics.Find(topic.Id) is null);
    }

    private TopicImage? FindByPresentId(Uuid id) => image.Topics.Find(id) ?? image.DeletedTopics.Find(id)?.Topic;

    private TopicImage? FindByName(string name) =>
        image.Topics.Find(name) ?? image.DeletedTopics.Named(name).MaxBy(static deleted => deleted.DeletionOffset)?.Topic;

    private static Dictionary<Uuid, Uuid> PresentIdsByFormerId(MetadataImage image)
    {
        var presentIds = new Dictionary<Uuid, Uuid>();
        foreach (var topic in image.Topics.ById.Values.Concat(image.DeletedTopics.ById.Values.Select(static deleted => deleted.Topic)))
        {
            foreach (var formerId in topic.FormerIds)
                presentIds[formerId] = topic.Id;
        }
        return presentIds;
    }
}

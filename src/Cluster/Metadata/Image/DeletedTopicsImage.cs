using System.Collections.Immutable;

namespace Platform.Cluster.Metadata;

/// <summary>The deleted topics that can be undeleted. Several can have the same name.</summary>
public sealed class DeletedTopicsImage
{
    /// <summary>No topics.</summary>
    public static readonly DeletedTopicsImage Empty = new(
        ImmutableSortedDictionary<Uuid, DeletedTopic>.Empty, ImmutableSortedDictionary.Create<string, ImmutableSortedSet<Uuid>>(StringComparer.Ordinal));

    private readonly ImmutableSortedDictionary<string, ImmutableSortedSet<Uuid>> _idsByName;

    private DeletedTopicsImage(ImmutableSortedDictionary<Uuid, DeletedTopic> byId, ImmutableSortedDictionary<string, ImmutableSortedSet<Uuid>> idsByName)
    {
        ById = byId;
        _idsByName = idsByName;
    }

    /// <summary>The topics by id.</summary>
    public ImmutableSortedDictionary<Uuid, DeletedTopic> ById { get; }

    /// <summary>True when no topic can be undeleted.</summary>
    public bool IsEmpty => ById.IsEmpty;

    /// <summary>The deleted topic with the id, or null.</summary>
    public DeletedTopic? Find(Uuid id) => ById.GetValueOrDefault(id);

    /// <summary>The deleted topics with the name.</summary>
    public IEnumerable<DeletedTopic> Named(string name) => IdsNamed(name).Select(id => ById[id]);

    internal DeletedTopicsImage With(DeletedTopic deleted)
    {
        var topic = deleted.Topic;
        return new(ById.SetItem(topic.Id, deleted), _idsByName.SetItem(topic.Name, IdsNamed(topic.Name).Add(topic.Id)));
    }

    internal DeletedTopicsImage Without(DeletedTopic deleted)
    {
        var topic = deleted.Topic;
        var others = IdsNamed(topic.Name).Remove(topic.Id);
        return new(ById.Remove(topic.Id), others.IsEmpty ? _idsByName.Remove(topic.Name) : _idsByName.SetItem(topic.Name, others));
    }

    internal IEnumerable<IMetadataRecord> ToRecords() => ById.Values.SelectMany(static deleted => deleted.ToRecords()).Select(HiddenRecords.Wrap);

    private ImmutableSortedSet<Uuid> IdsNamed(string name) => _idsByName.GetValueOrDefault(name, []);
}

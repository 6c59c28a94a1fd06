using System.Collections.Immutable;

namespace Platform.Cluster.Metadata;

/// <summary>Changes of the topics that can be undeleted.</summary>
public sealed class DeletedTopicsDelta
{
    private readonly DeletedTopicsImage _before;
    private readonly SortedSet<Uuid> _touched = [];
    private readonly HashSet<Uuid> _withoutDelay = [];
    private DeletedTopicsImage _after;

    internal DeletedTopicsDelta(DeletedTopicsImage image) => _before = _after = image;

    /// <summary>True when something changed.</summary>
    public bool HasChanges => !ReferenceEquals(_before, _after);

    /// <summary>Topics that can be undeleted now, and could not before.</summary>
    public IEnumerable<DeletedTopic> Added => _touched.Where(id => _before.Find(id) is null).Select(_after.Find).OfType<DeletedTopic>();

    /// <summary>Topics that were undeleted or purged. One that was deleted again afterwards is included.</summary>
    public IEnumerable<DeletedTopic> Removed => _touched.Select(_before.Find).OfType<DeletedTopic>();

    /// <summary>True when the user asked for the topic's files to be removed immediately.</summary>
    public bool IsRemovedWithoutDelay(Uuid topicId) => _withoutDelay.Contains(topicId);

    internal void OnRemoved(RemoveTopicRecord record, TopicImage topic, ImmutableSortedDictionary<string, string> configs)
    {
        if (record.WithoutDelay)
            _withoutDelay.Add(topic.Id);
        if (record.DeletionOffset < 0)
            return;
        _after = _after.With(new DeletedTopic(topic, configs, record.DeletionOffset, record.DeletedAtMs, record.DeletedBy));
        _touched.Add(topic.Id);
    }

    /// <summary>A topic that has the id of a deleted topic, now or formerly, is that topic undeleted.</summary>
    internal void OnCreated(TopicRecord record)
    {
        Remove(record.TopicId);
        record.FormerIds.ForEach(Remove);
    }

    /// <summary>A node without undelete removes the logs, remote segments and offsets of deleted topics, so none can be recovered reliably.</summary>
    internal void OnRegistered(IEnumerable<string> features)
    {
        if (_after.IsEmpty || features.Contains(SupportedFeatures.Undelete))
            return;
        _touched.UnionWith(_after.ById.Keys);
        _after = DeletedTopicsImage.Empty;
    }

    internal void Replay(DeletedTopicTxnRecord record)
    {
        if (_after.Find(record.TopicId) is not { } deleted)
            return;
        var result = new TransactionResult(record.ProducerEpoch, record.Committed);
        var results = record.Partitions.Select(partition => KeyValuePair.Create((partition, record.ProducerId), result));
        _after = _after.With(deleted with { TransactionResults = deleted.TransactionResults.SetItems(results) });
    }

    // An unknown id is not an error: a snapshot of an older release contains no deleted topics.
    internal void Remove(Uuid topicId)
    {
        if (_after.Find(topicId) is not { } deleted)
            return;
        _after = _after.Without(deleted);
        _touched.Add(topicId);
    }

    internal void CatchUpWith(DeletedTopicsImage later)
    {
        _touched.Clear();
        _touched.UnionWith(_before.ById.Keys.Union(later.ById.Keys).Where(id => _before.Find(id)?.DeletionOffset != later.Find(id)?.DeletionOffset));
        _after = later.IsEmpty && _before.IsEmpty ? _before : later;
    }

    internal DeletedTopicsImage Apply() => _after;
}

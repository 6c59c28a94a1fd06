using Platform.Cluster.Metadata;

namespace Platform.Cluster.Diagnosis;

/// <summary>
/// Says in words what a change of the metadata means and what brought it about. Pure: looks at what was before and what is
/// now. A change may hold what happened in several steps; the cause is then the one that explains where it ended.
/// </summary>
public static class MetadataExplainer
{
    /// <summary>Most events of one kind that are told one by one; one more stands for the others.</summary>
    public const int MaxAlike = 20;

    /// <summary>The events of a change, brokers first, since they are the causes of what follows.</summary>
    /// <param name="delta">What changed.</param>
    /// <param name="after">The metadata after it.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    public static IReadOnlyList<ClusterEvent> Explain(MetadataDelta delta, MetadataImage after, long nowMs)
    {
        var brokers = delta.Cluster.ChangedBrokers.SelectMany(changed =>
            BrokerExplainer.Explain(changed.Key, delta.Image.Cluster.Broker(changed.Key), changed.Value, nowMs));
        var causes = new Causes(delta.Image.Cluster, after.Cluster);
        var partitions = from topic in delta.Topics.Changes.Values
                         from changed in topic.Changes
                         let before = topic.Image.Partition(changed.Key)
                         where before is not null
                         from told in new PartitionExplainer($"{topic.Name}-{changed.Key}", before, changed.Value, causes, nowMs).Explain()
                         select told;
        var all = TopicExplainer.Explain(delta.Topics, after, nowMs)
            .Concat(SettingExplainer.Explain(delta, nowMs)).Concat(partitions);
        var byKind = all.AggregateBy(told => told.Kind, _ => new AlikeEvents(), (alike, told) => alike.Add(told.Tell));
        return [.. brokers, .. byKind.SelectMany(alike => alike.Value.Summarise(after.Offset))];
    }

    // Ten thousand partitions on one broker must not drive everything else out of the ring.
    private sealed class AlikeEvents
    {
        private readonly List<ClusterEvent> _first = [];
        private Func<ClusterEvent>? _last;
        private int _more;

        public AlikeEvents Add(Func<ClusterEvent> tell)
        {
            if (_first.Count < MaxAlike)
                _first.Add(tell());
            else
                (_last, _more) = (tell, _more + 1);
            return this;
        }

        public List<ClusterEvent> Summarise(long offset) =>
            _last?.Invoke() is { } last ? [.. _first, last with { Count = _more, Key = $"{last.Kind}:more@{offset}" }] : _first;
    }
}

using System.Collections.Immutable;

namespace Platform.Cluster.Metadata;

/// <summary>How a producer's transaction ended.</summary>
/// <param name="ProducerEpoch">Epoch of its markers.</param>
/// <param name="IsCommitted">True for a commit, false for an abort.</param>
public readonly record struct TransactionResult(short ProducerEpoch, bool IsCommitted);

/// <summary>A topic that is gone for Kafka clients, but can still be undeleted (ADR 32).</summary>
/// <param name="Topic">The topic and its partitions at the deletion.</param>
/// <param name="Configs">Its configs at the deletion.</param>
/// <param name="DeletionOffset">Metadata offset of the deletion.</param>
/// <param name="DeletedAtMs">Time of the deletion, in ms since 1970.</param>
/// <param name="DeletedBy">Principal that deleted the topic.</param>
public sealed record DeletedTopic(
    TopicImage Topic, ImmutableSortedDictionary<string, string> Configs, long DeletionOffset, long DeletedAtMs, string DeletedBy)
{
    /// <summary>The result of each producer's first transaction that ended after the deletion. Only that transaction can be open in the log.</summary>
    public ImmutableSortedDictionary<(int Partition, long ProducerId), TransactionResult> TransactionResults { get; init; } =
        ImmutableSortedDictionary<(int, long), TransactionResult>.Empty;

    /// <summary>Records that create the topic and delete it again.</summary>
    internal IEnumerable<IMetadataRecord> ToRecords()
    {
        foreach (var record in Topic.ToRecords().Concat(ConfigRecords(Topic.Name)))
            yield return record;
        yield return new RemoveTopicRecord { TopicId = Topic.Id, DeletionOffset = DeletionOffset, DeletedAtMs = DeletedAtMs, DeletedBy = DeletedBy };
        foreach (var transaction in TransactionResults.GroupBy(static entry => (entry.Key.ProducerId, Result: entry.Value)))
        {
            yield return new DeletedTopicTxnRecord
            {
                TopicId = Topic.Id,
                Partitions = [.. transaction.Select(static entry => entry.Key.Partition)],
                ProducerId = transaction.Key.ProducerId,
                ProducerEpoch = transaction.Key.Result.ProducerEpoch,
                Committed = transaction.Key.Result.IsCommitted,
            };
        }
    }

    /// <summary>Records that give the configs to the topic with the given name.</summary>
    internal IEnumerable<IMetadataRecord> ConfigRecords(string name) => Configs.Select(config => new ConfigRecord
    {
        ResourceType = (sbyte)ConfigResourceType.Topic,
        ResourceName = name,
        Name = config.Key,
        Value = config.Value,
    });
}

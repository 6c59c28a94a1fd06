using Platform.Cluster.Diagnosis;
using Platform.Operations.Explanations;
using Platform.Operations.Explanations.Copies;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Puts together what is known of missing copies, for the rules that explain them.</summary>
internal static class CopyHealth
{
    /// <summary>Explains what is wrong with the copies that a question is about.</summary>
    public static Explanation Explain(ClusterSnapshot snapshot, Question question, BrokerDetails details, Stories stories) => CopyExplanation.Of(new CopyFacts
    {
        Brokers = [.. snapshot.Brokers.Select(broker => Broker(broker, details, stories))],
        Partitions = [.. snapshot.Topics.SelectMany(topic => topic.Partitions)
            .Where(partition => (partition.IsOffline || partition.LacksCopies) && IsMeant(partition, question))
            .Select(partition => Partition(partition, details, stories))],
    });

    private static bool IsMeant(PartitionState partition, Question question) => question switch
    {
        { Subject: "" } => true,
        { Kind: Question.BrokerKind } => int.TryParse(question.Subject, CultureInfo.InvariantCulture, out var id)
            && partition.Replicas.Contains(id) && (partition.IsOffline || !partition.InSyncReplicas.Contains(id)),
        _ => partition.Topic == question.Subject || question == Question.CopiesOf(partition.Topic, partition.Index),
    };

    private static CopyBroker Broker(BrokerState broker, BrokerDetails details, Stories stories) =>
        new(broker.Id, !broker.IsAlive ? CopyBrokerState.Down : broker.IsSilent ? CopyBrokerState.Silent : CopyBrokerState.Up)
        {
            DiskUsed = broker.Disk?.Used,
            HasFullDirectory = broker.HasFullDirectory,
            BytesPerSecond = details.BytesPerSecond.TryGetValue(broker.Id, out var rate) ? rate : null,
            Story = broker.IsUp ? null : stories.OfBroker(broker.Id),
        };

    private static CopyPartition Partition(PartitionState partition, BrokerDetails details, Stories stories)
    {
        var id = new TopicPartition(partition.Topic, partition.Index);
        return new CopyPartition($"{id}", partition.IsOffline ? null : partition.LeaderId, partition.Replicas, partition.InSyncReplicas)
        {
            Adding = partition.Adding,
            Failed = partition.Failed,
            Throttled = [.. partition.Replicas.Where(broker => details.IsThrottled(id, broker))],
            MinInSync = partition.MinInSync,
            Bytes = partition.Replicas.Where(broker => details.Sizes.TryGetValue(broker, out var sizes) && sizes.ContainsKey(id))
                .ToDictionary(broker => broker, broker => details.Sizes[broker][id]),
            Story = stories.OfPartition($"{id}"),
        };
    }
}

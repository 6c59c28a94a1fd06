using Platform.Cluster.Diagnosis;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Partitions that another broker leads than the one that should. After a restart one broker may do the work of all.</summary>
/// <param name="Away">The partitions; those whose preferred leader cannot lead just now are left out.</param>
/// <param name="InWords">What that means for the brokers.</param>
internal sealed record LeaderReport(IReadOnlyList<TopicPartition> Away, string InWords)
{
    public static LeaderReport Of(ClusterSnapshot cluster)
    {
        List<TopicPartition> away = [.. from topic in cluster.Topics
                                        from partition in topic.Partitions
                                        where partition is { IsOffline: false, Replicas: [var preferred, ..] } && partition.LeaderId != preferred
                                            && partition.InSyncReplicas.Contains(preferred) && CanLead(cluster.Broker(preferred))
                                        select new TopicPartition(topic.Name, partition.Index)];
        var leads = string.Join(", ", cluster.Brokers.Select(broker => $"broker {broker.Id} leads {Words.Number(broker.Leaders)}"));
        return new LeaderReport(away, $"{Words.Count(away.Count, "partition")} {(away.Count == 1 ? "is" : "are")} not led by the preferred leader: {leads}");
    }

    // The controller does not elect a replica on a stalled disk.
    private static bool CanLead(BrokerState? broker) =>
        broker is { IsUp: true } && !Waits.CausesHandover(broker.Wait?.Resource);
}

using Platform.Operations.Explanations;
using Platform.Operations.Explanations.Balance;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Puts together what each broker carries, for the rules that explain differences.</summary>
internal static class BrokerBalance
{
    /// <summary>Explains why some brokers do more than others.</summary>
    public static Explanation Explain(ClusterSnapshot snapshot, BrokerDetails details, Stories stories)
    {
        var led = snapshot.Topics.SelectMany(topic => topic.Partitions.Select(partition => (Partition: partition, IsOnlyOne: topic.Partitions.Count == 1)))
            .ToLookup(one => one.Partition.LeaderId);
        var preferred = snapshot.Topics.SelectMany(topic => topic.Partitions).CountBy(partition => partition.Replicas.FirstOrDefault(-1)).ToDictionary();
        return BalanceExplanation.Of(new BalanceFacts
        {
            Brokers = [.. snapshot.Brokers.Select(broker => Broker(broker, led[broker.Id]) with
            {
                ShouldLead = preferred.GetValueOrDefault(broker.Id),
                Story = stories.OfBroker(broker.Id),
            })],
            LedElsewhere = LeaderReport.Of(snapshot).Away.Count,
            Moving = snapshot.Topics.Sum(topic => topic.Partitions.Count(partition => partition.Adding.Count > 0)),
            BytesPerSecond = details.BytesPerSecond.Count == 0 ? null : details.BytesPerSecond.Values.Min(),
        });
    }

    private static BalanceBroker Broker(BrokerState broker, IEnumerable<(PartitionState Partition, bool IsOnlyOne)> led)
    {
        var busiest = led.OrderByDescending(one => one.Partition.MessagesPerSecond).FirstOrDefault();
        return new BalanceBroker(broker.Id, broker.IsUp)
        {
            Leads = broker.Leaders,
            Copies = broker.Replicas,
            Bytes = broker.SizeBytes,
            WrittenPerSecond = led.Sum(one => one.Partition.MessagesPerSecond),
            Busiest = busiest.Partition is { } partition
                ? new BusyPartition($"{partition.Topic}-{partition.Index}", partition.MessagesPerSecond, busiest.IsOnlyOne) : null,
        };
    }
}

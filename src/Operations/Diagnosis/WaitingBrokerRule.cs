using Platform.Cluster.Diagnosis;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Brokers whose requests wait for a disk, for request memory or for threads.</summary>
internal static class WaitingBrokerRule
{
    public const string Id = "waiting-broker";

    public static IEnumerable<Finding> Evaluate(ClusterSnapshot snapshot)
    {
        foreach (var broker in snapshot.Brokers)
        {
            if (broker.Wait is not { } wait)
                continue;
            // FullDiskRule reports this disk.
            if (wait.Resource == Waits.FullDisk && broker.Disk?.Used * 100 >= snapshot.Limits.FullDiskPercent)
                continue;
            var level = Waits.CausesHandover(wait.Resource) ? HealthLevel.AtRisk : HealthLevel.Degraded;
            var duration = Words.Time(TimeSpan.FromSeconds(wait.Seconds));
            var summary = $"On broker {broker.Id}, {Waits.Describe(wait.Resource, wait.Name)} for {duration}.";
            yield return new Finding(Id, level, summary, Waits.Remedy(wait.Resource), $"brokers/{broker.Id}")
            {
                Subject = $"{broker.Id}",
            };
        }
    }
}

using Platform.Cluster.Diagnosis;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Explains findings about partitions, voters and produce errors by a failed broker or disk.</summary>
internal static class BrokerFaults
{
    /// <summary>The rules that report the effects of a fault on partitions.</summary>
    public static readonly string[] ReplicationRules =
        [OfflinePartitionsRule.Id, WritesRefusedRule.Id, UnderReplicatedRule.Id];

    /// <summary>Adds the cause to each effect, because its alert may be routed and read alone.</summary>
    public static IEnumerable<Finding> Attribute(ClusterSnapshot snapshot, IReadOnlyList<Finding> findings)
    {
        var missing = new Lazy<List<int>>(() => MissingReplicas(snapshot));
        foreach (var found in findings)
        {
            var brokers = BrokersBehind(snapshot, found, missing);
            var finding = brokers is [var first, ..] ? found with { FirstBroker = first } : found;
            var causes = brokers.Select(id => FaultOf(snapshot, id, findings)).OfType<Finding>().ToList();
            // A follower that lags on a healthy broker has another cause.
            if (causes.Count == 0 || causes.Count < brokers.Count || finding.RuleId == UnreachableBrokerRule.Id)
            {
                yield return finding;
                continue;
            }
            var sentences = causes.DistinctBy(static cause => cause.Key).Select(cause => SentenceOf(snapshot, cause));
            yield return finding with
            {
                Summary = $"{finding.Summary} {string.Join(' ', sentences)}",
                CauseKey = causes[0].Key,
            };
        }
    }

    /// <summary>The fault without its effects.</summary>
    public static string SentenceOf(ClusterSnapshot snapshot, Finding fault)
    {
        if (fault.RuleId != UnreachableBrokerRule.Id)
            return fault.Summary;
        var down = snapshot.Brokers.Where(static broker => !broker.IsAlive).Select(static broker => broker.Id).ToList();
        return $"{Words.Sentence(Words.Brokers(down))} {(down.Count == 1 ? "is" : "are")} down.";
    }

    private static List<int> BrokersBehind(ClusterSnapshot snapshot, Finding effect, Lazy<List<int>> missing)
    {
        if (effect.RuleId == UnreachableBrokerRule.Id)
            return [.. snapshot.Brokers.Where(static broker => !broker.IsAlive).Select(static broker => broker.Id)];
        if (effect.RuleId == VoterDownRule.Id)
            return [.. snapshot.Voters.Where(static voter => voter.IsDown).Select(static voter => voter.Id)];
        if (effect.RuleId == RefusedWritesRule.Id && snapshot.Totals.UnderMinIsr == 0)
            return [.. RefusedWritesRule.Refusing(snapshot).Select(static broker => broker.Id)];
        return effect.RuleId == RefusedWritesRule.Id || ReplicationRules.Contains(effect.RuleId) ? missing.Value : [];
    }

    private static List<int> MissingReplicas(ClusterSnapshot snapshot) => [.. snapshot.Topics
        .Where(static topic => topic.Offline + topic.UnderReplicated > 0).SelectMany(static topic => topic.Partitions)
        .SelectMany(static one => one.IsOffline ? one.Replicas : one.Replicas.Where(one.IsMissingAt))
        .Distinct().Order()];

    private static Finding? FaultOf(ClusterSnapshot snapshot, int id, IReadOnlyList<Finding> findings)
    {
        var key = snapshot.Broker(id) switch
        {
            { IsAlive: false } => $"{UnreachableBrokerRule.Id}/",
            { OfflineLogDirs.Count: > 0 } => $"{OfflineLogDirRule.Id}/{id}",
            { Disk: { } disk } when disk.Used * 100 >= snapshot.Limits.FullDiskPercent => $"{FullDiskRule.Id}/",
            { Wait.Resource: Waits.StalledDisk or Waits.FullDisk } => $"{WaitingBrokerRule.Id}/{id}",
            _ => null,
        };
        return findings.FirstOrDefault(finding => finding.Key == key);
    }
}

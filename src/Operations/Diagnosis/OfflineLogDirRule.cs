using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Log directories that have failed. Once their replicas are reassigned, no partition shows that.</summary>
internal static class OfflineLogDirRule
{
    public const string Id = "offline-log-dir";

    public static IEnumerable<Finding> Evaluate(ClusterSnapshot snapshot) =>
        snapshot.Brokers.Where(static broker => broker.IsUp && broker.OfflineLogDirs.Count > 0).Select(FindingOf);

    private static Finding FindingOf(BrokerState broker)
    {
        var paths = string.Join(", ", broker.OfflineLogDirs);
        var summary = broker.OfflineLogDirs.Count == 1
            ? $"The log directory {paths} of broker {broker.Id} is offline."
            : $"The log directories {paths} of broker {broker.Id} are offline.";
        var nextStep = "Find the cause in the broker's log. Replace the disk, and restart the broker.";
        return new Finding(Id, HealthLevel.Degraded, summary, nextStep, $"brokers/{broker.Id}")
        {
            Subject = $"{broker.Id}",
        };
    }
}

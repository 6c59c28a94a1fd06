using Platform.Cluster.Configuration;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Reports a cluster that has had a complete backup, but no recent one.</summary>
internal static class BackupOverdueRule
{
    public const string Id = "backup-overdue";

    public static Finding? Evaluate(ClusterSnapshot snapshot)
    {
        if (snapshot.LastBackupMs <= 0 || snapshot.Missed.IsBackupUnknown)
            return null;
        var ageMs = snapshot.TakenAtMs - snapshot.LastBackupMs;
        if (ageMs <= snapshot.Limits.BackupAge.TotalMilliseconds)
            return null;
        return new Finding(Id, HealthLevel.Degraded,
            $"The last complete backup is {Words.Time(TimeSpan.FromMilliseconds(ageMs))} old.",
            "Read the output of the last 'platform backup create'. If you have stopped taking backups, delete the "
            + $"cluster-wide config {BrokerConfigs.LastBackupMs.Name}.",
            "manual/backup");
    }
}

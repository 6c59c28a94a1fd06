using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Disks of brokers that are nearly full: a broker whose disk is full takes nothing more.</summary>
internal static class FullDiskRule
{
    public const string Id = "full-disk";

    public static Finding? Evaluate(ClusterSnapshot snapshot)
    {
        var full = snapshot.Brokers.Where(broker => broker.Disk?.Used * 100 >= snapshot.Limits.DiskPercent)
            .OrderByDescending(static broker => broker.Disk!.Used).ToList();
        if (full.Count == 0)
            return null;
        var (worst, disk) = (full[0], full[0].Disk!);
        var others = full.Count == 1 ? "" : $" Disk usage is also high on {Words.Count(full.Count - 1, "other broker")}.";
        if (full.Exists(static broker => broker.HasFullDirectory))
            others += " Writes fail for partitions that have no in-sync replica with free space.";
        return new Finding(
            Id, disk.Used * 100 >= snapshot.Limits.FullDiskPercent ? HealthLevel.AtRisk : HealthLevel.Degraded,
            $"A disk of broker {worst.Id} is {Math.Floor(disk.Used * 100):0}% full ({Words.Bytes(disk.FreeBytes)} free).{others}",
            "Lower retention.ms or retention.bytes of the largest topics, or add disk capacity. Retention frees the space within minutes.",
            $"brokers/{worst.Id}");
    }
}

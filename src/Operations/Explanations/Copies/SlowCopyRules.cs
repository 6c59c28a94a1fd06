using static Platform.Operations.Words;

namespace Platform.Operations.Explanations.Copies;

/// <summary>Copies that brokers which run have not yet, or not any longer.</summary>
internal static class SlowCopyRules
{
    private const double Full = 0.95;

    public static Cause? DiskFull(CopyFacts facts)
    {
        var owed = OwedCopies.Of(facts, static (_, broker) => broker.HasFullDirectory || broker.DiskUsed >= Full);
        return owed.IsEmpty ? null : new("disk-full",
            $"A disk of {owed.Who} is full, so replication of {owed.What} has stopped.{CopyWords.Refusal(owed.Partitions)}",
            "Lower the retention of the broker's largest topics, or give the broker a larger disk.", facts.Share(owed.Partitions))
        {
            Evidence =
            [
                new("Highest disk usage", Percent(owed.Brokers.Max(static broker => broker.DiskUsed ?? 1)), "below 85%"),
                .. CopyWords.InSync(owed.Partitions),
            ],
        };
    }

    public static Cause? Throttled(CopyFacts facts)
    {
        var owed = OwedCopies.Of(facts, IsThrottled);
        if (owed.IsEmpty)
            return null;
        var rate = owed.Brokers.Min(static broker => broker.BytesPerSecond!.Value);
        var rest = owed.LeftBytes > 0 && rate > 0
            ? $". The remaining {Bytes(owed.LeftBytes)} will take {Time(TimeSpan.FromSeconds(owed.LeftBytes / (double)rate))}." : ".";
        return new("throttled-copy", $"Replication of {owed.What} to {owed.Who} is throttled to {Bytes(rate)}/s{rest}",
            "Wait, or remove the throttle on the Reassignments page. "
            + "If the balancer started the reassignment, raise platform.balancer.throttle.bytes.per.second instead.",
            facts.Share(owed.Partitions))
        {
            Evidence = [new("Throttle", $"{Bytes(rate)}/s", "none"), .. owed.Progress],
        };
    }

    public static Cause? BeingMade(CopyFacts facts)
    {
        var owed = OwedCopies.Of(facts, static (partition, broker) => partition.Adding.Contains(broker.Id)
            && broker.State == CopyBrokerState.Up && !IsThrottled(partition, broker));
        return owed.IsEmpty ? null : new("being-made", $"A reassignment is replicating {owed.What} to {owed.Who} without a throttle.",
            $"Wait. If the reassignment makes no progress, check the log of {owed.Who}.", facts.Share(owed.Partitions))
        {
            Evidence = [.. owed.Progress],
        };
    }

    public static Cause? Behind(CopyFacts facts)
    {
        var owed = OwedCopies.Of(facts, static (partition, broker) => broker is { State: CopyBrokerState.Up, DiskUsed: null or < Full }
            && !broker.HasFullDirectory
            && !partition.Adding.Contains(broker.Id) && !partition.Failed.Contains(broker.Id) && !IsThrottled(partition, broker));
        return owed.IsEmpty ? null : new("copy-behind",
            $"{Sentence(owed.Who)} {(owed.Brokers.Count == 1 ? "is" : "are")} running but not keeping up with the leader of {owed.What}."
            + CopyWords.Refusal(owed.Partitions),
            $"This is normal for a short time after a restart. If it persists, check the log and the disks of {owed.Who}, and the network between the brokers.",
            facts.Share(owed.Partitions))
        {
            Evidence = [.. owed.Stories, .. owed.Progress, .. CopyWords.InSync(owed.Partitions)],
        };
    }

    private static bool IsThrottled(CopyPartition partition, CopyBroker broker) =>
        broker.BytesPerSecond is not null && partition.Throttled.Contains(broker.Id);
}

using static Platform.Operations.Words;

namespace Platform.Operations.Explanations.Lag;

/// <summary>More is written than read, or it only looks so.</summary>
internal static class SpeedRules
{
    /// <summary>A partition is hot when it gets this many times what the middle one does.</summary>
    private const double HotBy = 3;

    private const double MostOfTheLag = 0.5;

    /// <summary>Consumers commit every 5 s: so much lag is between two commits.</summary>
    private const double NormalSeconds = 6;

    /// <summary>The part of retention.ms from which on records are in danger.</summary>
    private const double NearlyExpired = 0.8;

    /// <summary>Differences below this part of what is written are chance.</summary>
    private const double Noise = 0.05;

    public static Cause? HotPartition(LagFacts facts)
    {
        if (facts.Partitions.Count < 2)
            return null;
        var hot = facts.Partitions.MaxBy(static partition => partition.Lag)!;
        var usual = Median(facts.Partitions.Select(static partition => partition.WrittenPerSecond));
        if (facts.Share([hot]) < MostOfTheLag || hot.WrittenPerSecond < Math.Max(1, usual * HotBy))
            return null;
        // The sticky partitioner sends records without a key to one partition at a time, but spreads them evenly in the long run.
        var isKeyless = hot.IsNextRecordKeyed == false;
        if (isKeyless && hot.LogSize < Median(facts.Partitions.Select(static partition => (double)partition.LogSize)) * HotBy)
            return null;
        var times = usual < 1 ? "nearly all produced records" : $"{Number(hot.WrittenPerSecond / usual)} times as many records as the other partitions";
        var reason = isKeyless ? "its records have no key, so the producer chooses this partition" : "all records with the same key go to one partition";
        var remedy = isKeyless ? "Check the producer's partitioner." : "Use a more specific key, or no key if order does not matter.";
        return new("hot-partition", $"{hot.Name} receives {times}: {reason}.",
            $"More consumers do not help, because only one can read the partition. {remedy}", facts.Share([hot]))
        {
            Evidence =
            [
                new("Produce rate", Rate(hot.WrittenPerSecond), Rate(usual)),
                new("Share of the lag", $"{facts.Share([hot]):0%}", $"{1.0 / facts.Partitions.Count:0%}"),
            ],
        };
    }

    public static Cause? CatchingUp(LagFacts facts)
    {
        var faster = facts.ReadPerSecond - facts.WrittenPerSecond;
        // Spare capacity elsewhere in the group does not help a hot partition or an overloaded consumer.
        if (faster <= Math.Max(1, facts.WrittenPerSecond * Noise) || HotPartition(facts) is not null)
            return null;
        var seconds = facts.Partitions.GroupBy(static partition => partition.Owner).Select(SecondsToCatchUp).Append(facts.Lag / faster).Max();
        if (double.IsInfinity(seconds))
            return null;
        return new("catching-up",
            $"The group consumes {Rate(faster)} more than is produced, and will catch up in {Time(TimeSpan.FromSeconds(seconds))}.",
            "", Share: 1)
        {
            Evidence = Speeds(facts),
        };
    }

    // For the partitions of one consumer; infinite when their lag does not shrink.
    private static double SecondsToCatchUp(IEnumerable<LagPartition> owned)
    {
        var lag = owned.Sum(static partition => partition.Lag);
        var read = owned.Sum(static partition => partition.ReadPerSecond);
        var written = owned.Sum(static partition => partition.WrittenPerSecond);
        if (lag <= read * NormalSeconds)
            return 0;
        return read > written ? lag / (read - written) : double.PositiveInfinity;
    }

    /// <summary>True when several partitions were seen to receive records, and none of them far more than the others.</summary>
    public static bool IsLoadSpread(LagFacts facts) => facts.Partitions.Count > 1 && facts.WrittenPerSecond > 0
        && facts.Partitions.Max(static partition => partition.WrittenPerSecond)
            < Median(facts.Partitions.Select(static partition => partition.WrittenPerSecond)) * HotBy;

    /// <summary>The group keeps up if <paramref name="unprocessed"/> records are a few seconds of its work.</summary>
    public static Cause? BetweenCommits(LagFacts facts, long unprocessed)
    {
        if (unprocessed > facts.ReadPerSecond * NormalSeconds)
            return null;
        if (facts.Partitions.Any(partition => partition.StandsStill > facts.StallLimit))
            return null;
        var answer = $"This lag is normal: {Count(facts.Lag, "record")} arrived since the last commit.";
        return new("between-commits", answer, "", Share: 1) { Evidence = Speeds(facts) };
    }

    /// <summary>Retention deletes what the group has not read, or soon will.</summary>
    public static Cause? Expiring(LagFacts facts)
    {
        var lost = facts.Partitions.Where(static partition => partition.Committed < partition.Start).ToList();
        var soon = facts.Partitions.Where(static partition => partition.OldestUnread > partition.Retention * NearlyExpired).ToList();
        if (lost.Count + soon.Count == 0)
            return null;
        var (which, next) = (lost.Count > 0 ? lost : soon, "Raise the topic's retention.ms now. You can lower it again when the group has caught up.");
        var names = Names(which.Select(static one => one.Name));
        return new("expiring",
            lost.Count > 0
                ? $"Records of {names} expired before the group consumed them: {Number(lost.Sum(static one => one.Start - one.Committed))} offsets."
                : $"Records of {names} will expire soon: the oldest unconsumed record is {Time(soon.Max(static one => one.OldestUnread)!.Value)} old.",
            next, facts.Share(which))
        {
            Evidence = [new("Affected partitions", $"{which.Count} of {facts.Partitions.Count}", "0")],
            Repairs = [new(RepairKind.RaiseRetention, which[0].Id.Topic)],
        };
    }

    public static Cause? TooSlow(LagFacts facts)
    {
        if (facts.WrittenPerSecond - facts.ReadPerSecond < Math.Max(1, facts.WrittenPerSecond * Noise))
            return null;
        // Without two commits, the consume rate is unknown. If they never come, the group is stalled and not slow.
        if (facts.Partitions.All(static partition => partition.ReadPerSecond == 0))
            return null;
        if (facts.Members.Count == 0)
            return facts.CommitsWithoutMembers ? TooSlowWithoutMembers(facts) : null;
        var isAtCeiling = facts.Members.Count >= facts.Owned;
        var isAlone = facts.Members.Count == 1;
        return new(isAtCeiling ? "at-the-ceiling" : "too-slow",
            $"{Count(facts.Members.Count, "consumer")} {(isAlone ? "reads" : "read")} {Rate(facts.ReadPerSecond)}, "
            + $"but producers write {Rate(facts.WrittenPerSecond)}.",
            isAtCeiling ? "More consumers do not help, because each partition already has its own consumer. Speed up the consumers, or add partitions."
                : $"Start more consumers. The group has {Count(facts.Members.Count, "consumer")} for {Count(facts.Owned, "partition")}.",
            Share: 1)
        {
            Evidence = [.. Speeds(facts), new("Consumers", $"{facts.Members.Count}", $"up to {facts.Owned}")],
        };
    }

    private static Cause TooSlowWithoutMembers(LagFacts facts) => new("too-slow",
        $"Consumers that use assign() commit {Rate(facts.ReadPerSecond)}, but producers write {Rate(facts.WrittenPerSecond)}.",
        "If the application commits only at checkpoints, compare its checkpoint interval with the time lag. Otherwise raise its parallelism.", Share: 1)
    {
        Evidence = Speeds(facts),
    };

    private static Evidence[] Speeds(LagFacts facts) =>
        [new("Consume rate", Rate(facts.ReadPerSecond)), new("Produce rate", Rate(facts.WrittenPerSecond)), new("Lag", Count(facts.Lag, "record"))];

    private static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values.Order()];
        return sorted.Length % 2 == 1 ? sorted[sorted.Length / 2] : (sorted[sorted.Length / 2 - 1] + sorted[sorted.Length / 2]) / 2;
    }
}

using static Platform.Operations.Words;

namespace Platform.Operations.Explanations.Balance;

/// <summary>What lies where, and how much is written there.</summary>
internal static class LoadRules
{
    /// <summary>Who has this many times the mean has too much.</summary>
    private const double UnevenBy = 1.3;

    /// <summary>A difference of so few copies is left over by any division.</summary>
    private const int FewCopies = 2;

    private const long FewBytes = 100 * 1024 * 1024;
    private const double FewRecords = 10;
    private const double MostOfIt = 0.5;

    public static Cause? HoldsMost(BalanceFacts facts)
    {
        List<BalanceBroker> up = [.. facts.Up];
        if (up.Count < 2)
            return null;
        var (most, least) = (up.MaxBy(static broker => broker.Copies)!, up.MinBy(static broker => broker.Copies)!);
        var all = up.Sum(static broker => broker.Copies);
        var mean = all / (double)up.Count;
        return most.Copies - least.Copies <= FewCopies || most.Copies < UnevenBy * mean ? null : new("holds-most",
            $"Broker {most.Id} hosts {Number(most.Copies)} of {Count(all, "replica")}, and broker {least.Id} hosts "
            + $"{(least.Copies == 0 ? "none" : Number(least.Copies))}. Existing partitions are not reassigned automatically when brokers are added.",
            "Start the plan on the Reassignments page. It spreads the replicas with a throttle.", Share: 1)
        {
            Evidence = Each(up, "Replicas on", static broker => Number(broker.Copies), Number(mean)),
        };
    }

    public static Cause? LargePartitions(BalanceFacts facts)
    {
        List<BalanceBroker> up = [.. facts.Up.Where(static broker => broker.Bytes is not null)];
        if (up.Count < 2 || HoldsMost(facts) is not null)
            return null;
        var (most, mean) = (up.MaxBy(static broker => broker.Bytes)!, up.Average(static broker => broker.Bytes!.Value));
        return most.Bytes - mean < FewBytes || most.Bytes < UnevenBy * mean ? null : new("large-partitions",
            $"Broker {most.Id} hosts as many replicas as the others, but stores {Bytes(most.Bytes!.Value)} compared with an average of {Bytes(mean)}. "
            + "Some partitions are much larger than others.",
            "Start the plan on the Reassignments page. It takes partition sizes into account.", Share: 1)
        {
            Evidence = Each(up, "Disk usage of", static broker => Bytes(broker.Bytes!.Value), Bytes(mean)),
        };
    }

    public static Cause? HotPartition(BalanceFacts facts)
    {
        List<BalanceBroker> up = [.. facts.Up];
        var mean = up.Select(static broker => broker.WrittenPerSecond).DefaultIfEmpty().Average();
        if (up.MaxBy(static broker => broker.WrittenPerSecond) is not { Busiest: { } hot } most
            || most.WrittenPerSecond < Math.Max(FewRecords, UnevenBy * mean) || hot.WrittenPerSecond < MostOfIt * most.WrittenPerSecond)
            return null;
        return new("hot-partition",
            $"{hot.Name} receives {Percent(hot.WrittenPerSecond / most.WrittenPerSecond)} of the records produced to broker {most.Id}: "
            + (hot.IsOnlyOne ? "its topic has no other partition." : "all records with the same key go to one partition."),
            hot.IsOnlyOne ? "Add partitions to the topic." : "Use a more specific key, or no key if order does not matter.", Share: 1)
        {
            Evidence = Each(up, "Produced to", static broker => Rate(broker.WrittenPerSecond), Rate(mean)),
        };
    }

    private static IReadOnlyList<Evidence> Each(List<BalanceBroker> brokers, string what, Func<BalanceBroker, string> value, string mean) =>
        [.. brokers.Select(broker => new Evidence($"{what} broker {broker.Id}", value(broker), $"about {mean}"))];
}

namespace Platform.Operations.Explanations.Balance;

/// <summary>Answers why some brokers do more than others. Who leads is cheaply mended, and so comes before what lies where.</summary>
public static class BalanceExplanation
{
    private static readonly Rule<BalanceFacts>[] Rules =
    [
        new(LeaderRules.BrokerAway, "every broker is running"),
        new(LeaderRules.LedElsewhere, "every partition is led by its preferred leader"),
        new(LeaderRules.Moving, "no reassignment is in progress"),
        new(LoadRules.HoldsMost, "replicas are spread evenly"),
        new(LoadRules.LargePartitions, "partitions are of similar size"),
        new(LoadRules.HotPartition, "no partition receives most of the traffic"),
    ];

    /// <summary>Explains what is uneven; a single broker has nobody to share with.</summary>
    public static Explanation Of(BalanceFacts facts) => facts.Brokers.Count < 2 ? Explanation.None : Rules.Explain(facts);
}

namespace Platform.Operations.Explanations.Copies;

/// <summary>Answers why copies of partitions are missing, behind, or take long to make. A broker that is away explains more than what
/// follows from it.</summary>
public static class CopyExplanation
{
    private static readonly Rule<CopyFacts>[] Rules =
    [
        new(LostCopyRules.NoLeader, "every partition has a leader"),
        new(LostCopyRules.BrokerDown, "every broker that hosts a replica is running"),
        new(LostCopyRules.BrokerSilent, "every running broker responds"),
        new(LostCopyRules.DiskFailed, "no disk has failed"),
        new(SlowCopyRules.DiskFull, "no disk is full"),
        new(SlowCopyRules.Throttled, "no throttle limits replication"),
        new(SlowCopyRules.BeingMade, "no reassignment runs without a throttle"),
        new(SlowCopyRules.Behind, ""),
    ];

    /// <summary>Explains what is wrong with the copies; nothing is when all are in sync.</summary>
    public static Explanation Of(CopyFacts facts) => facts.Partitions.Count == 0 ? Explanation.None : Rules.Explain(facts);
}

using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Leaders that are not where they should be, as after a restart: all works, and some brokers do the work of others.</summary>
internal static class UnevenLeadersRule
{
    /// <summary>Brokers let so many pass as well, by leader.imbalance.per.broker.percentage.</summary>
    private const double Usual = 0.1;

    public static Finding? Evaluate(ClusterSnapshot snapshot)
    {
        if (snapshot.Brokers.Count < 2)
            return null;
        var report = LeaderReport.Of(snapshot);
        return report.Away.Count <= Usual * snapshot.Totals.Partitions ? null : new Finding(
            "uneven-leaders", HealthLevel.Healthy, $"{report.InWords}.",
            "Run a preferred leader election; it moves no data. With auto.leader.rebalance.enable=true, the controller runs one every few minutes.", "moves")
        { Question = Question.Balance };
    }
}

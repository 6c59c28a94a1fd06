using static Platform.Operations.Words;

namespace Platform.Operations.Explanations.Balance;

/// <summary>Who leads what, now and soon.</summary>
internal static class LeaderRules
{
    public static Cause? BrokerAway(BalanceFacts facts)
    {
        List<BalanceBroker> away = [.. facts.Brokers.Where(static broker => !broker.IsUp)];
        var one = away.Count == 1;
        return away.Count == 0 ? null : new("broker-away",
            $"{Sentence(Brokers(away.Select(static broker => broker.Id)))} {(one ? "is" : "are")} down, "
            + $"and the other brokers carry {(one ? "its" : "their")} load.",
            $"Restart {(one ? "it" : "them")}, then elect the preferred leaders on the Reassignments page.", Share: 1)
        {
            Evidence = [.. Stories(away), .. Leads(facts)],
        };
    }

    public static Cause? LedElsewhere(BalanceFacts facts)
    {
        List<BalanceBroker> idle = [.. facts.Up.Where(static broker => broker.Leads < broker.ShouldLead)];
        if (facts.LedElsewhere == 0 || idle.Count == 0)
            return null;
        var least = idle.MaxBy(static broker => broker.ShouldLead - broker.Leads)!;
        return new("led-elsewhere",
            $"Broker {least.Id} leads {Number(least.Leads)} of the {Count(least.ShouldLead, "partition")} for which it is the preferred leader. "
            + "Other brokers took over while it was down, for example during a restart.",
            "Elect the preferred leaders on the Reassignments page. No data is copied.", Share: 1)
        {
            Evidence = [.. Stories([least]), .. Leads(facts)],
        };
    }

    public static Cause? Moving(BalanceFacts facts) => facts.Moving == 0 ? null : new("moving",
        $"{Count(facts.Moving, "partition")} {(facts.Moving == 1 ? "is" : "are")} being reassigned to other brokers"
        + (facts.BytesPerSecond is { } rate ? $", throttled to {Bytes(rate)}/s." : "."),
        facts.BytesPerSecond is null ? "" : "Wait, or restart the reassignment with a higher throttle.", Share: 1)
    {
        Evidence =
        [
            new("Partitions being reassigned", Number(facts.Moving), "0"),
            new("Throttle", facts.BytesPerSecond is { } limit ? $"{Bytes(limit)}/s" : "none", "none"),
        ],
    };

    private static IEnumerable<Evidence> Leads(BalanceFacts facts) => facts.Brokers.Select(static broker =>
        new Evidence($"Partitions led by broker {broker.Id}", Number(broker.Leads), Number(broker.ShouldLead)));

    private static IEnumerable<Evidence> Stories(IEnumerable<BalanceBroker> brokers) =>
        brokers.Where(static broker => broker.Story is not null).Select(static broker => new Evidence($"Broker {broker.Id}", broker.Story!));
}

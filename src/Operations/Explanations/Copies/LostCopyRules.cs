using static Platform.Operations.Words;

namespace Platform.Operations.Explanations.Copies;

/// <summary>Copies that nobody can read just now.</summary>
internal static class LostCopyRules
{
    public static Cause? NoLeader(CopyFacts facts)
    {
        List<CopyPartition> leaderless = [.. facts.Partitions.Where(static partition => partition.LeaderId is null)];
        if (leaderless.Count == 0)
            return null;
        var first = leaderless[0];
        // Only who had all records may lead again.
        var heirs = first.InSync.Count > 0 ? first.InSync : first.Replicas;
        var one = heirs.Count == 1;
        return new("no-leader",
            $"{Names(leaderless.Select(static partition => partition.Name))} {(leaderless.Count == 1 ? "has" : "have")} no leader: "
            + $"{Brokers(heirs)}, which {(one ? "has" : "have")} all records of {first.Name}, {(one ? "is" : "are")} {HowAre(facts, first, heirs)}.",
            Bring(facts, heirs) + Otherwise(facts, first, heirs), facts.Share(leaderless))
        {
            Evidence = [new("Offline partitions", $"{leaderless.Count}", "0"), .. States(facts, first.Replicas)],
        };
    }

    public static Cause? BrokerDown(CopyFacts facts) => Away(facts, CopyBrokerState.Down) is not var (brokers, partitions) ? null : new(
        "broker-down",
        $"{Sentence(Brokers(brokers))} {(brokers.Count == 1 ? "is" : "are")} down: {Lack(partitions)}.{CopyWords.Refusal(partitions)}",
        $"Restart {Brokers(brokers)}. {(brokers.Count == 1 ? "It catches" : "They catch")} up automatically.",
        facts.Share(partitions))
    {
        Evidence = [.. States(facts, brokers), .. CopyWords.InSync(partitions)],
    };

    public static Cause? BrokerSilent(CopyFacts facts) => Away(facts, CopyBrokerState.Silent) is not var (brokers, partitions) ? null : new(
        "broker-silent",
        $"{Sentence(Brokers(brokers))} {(brokers.Count == 1 ? "does" : "do")} not respond, "
        + $"although the controller has not fenced {(brokers.Count == 1 ? "it" : "them")}: {Lack(partitions)}.{CopyWords.Refusal(partitions)}",
        "Check the broker's log, and restart the broker if it hangs. Check that it is reachable from this machine.", facts.Share(partitions))
    {
        Evidence = [.. States(facts, brokers), .. CopyWords.InSync(partitions)],
    };

    public static Cause? DiskFailed(CopyFacts facts)
    {
        List<CopyPartition> lost = [.. facts.Partitions.Where(static partition => partition.Failed.Count > 0)];
        if (lost.Count == 0)
            return null;
        List<int> brokers = [.. lost.SelectMany(static partition => partition.Failed).Distinct()];
        return new("disk-failed", $"A log directory of {Brokers(brokers)} has failed: {Lack(lost)}.{CopyWords.Refusal(lost)}",
            "The broker's log names the directory. Replace the disk and restart the broker. "
            + "It then replicates the lost partitions from their leaders.", facts.Share(lost))
        {
            Evidence = [.. States(facts, brokers), .. CopyWords.InSync(lost)],
        };
    }

    private static (IReadOnlyList<int> Brokers, IReadOnlyList<CopyPartition> Partitions)? Away(CopyFacts facts, CopyBrokerState state)
    {
        bool IsAway(int id) => facts.Broker(id).State == state;
        List<CopyPartition> lacking = [.. facts.Partitions.Where(partition => partition.LeaderId is not null && partition.Owed.Any(IsAway))];
        return lacking.Count == 0 ? null : ([.. lacking.SelectMany(static partition => partition.Owed).Where(IsAway).Distinct()], lacking);
    }

    private static string HowAre(CopyFacts facts, CopyPartition partition, IReadOnlyList<int> heirs) =>
        heirs.Select(facts.Broker).Max(static heir => heir.State) switch
        {
            CopyBrokerState.Down => "down",
            CopyBrokerState.Silent => "not responding",
            _ when heirs.Any(partition.Failed.Contains) => "affected by a failed log directory",
            _ => "not ready to lead",
        };

    private static string Bring(CopyFacts facts, IReadOnlyList<int> heirs) => heirs.All(id => facts.Broker(id).State == CopyBrokerState.Up)
        ? $"If this lasts longer than a few seconds, check the log of {Brokers(heirs)}."
        : $"Start {Brokers(heirs)}. The partition then gets a leader without data loss.";

    private static string Otherwise(CopyFacts facts, CopyPartition partition, IReadOnlyList<int> heirs)
    {
        var others = partition.Replicas.Except(heirs).Where(id => facts.Broker(id).State == CopyBrokerState.Up).ToList();
        return others.Count == 0 ? ""
            : $" If that is impossible, an unclean leader election lets {Brokers(others)} lead, "
                + $"but loses the records that {(others.Count == 1 ? "it lacks" : "they lack")}.";
    }

    private static string Lack(IReadOnlyCollection<CopyPartition> partitions) =>
        $"{Names(partitions.Select(static partition => partition.Name))} {(partitions.Count == 1 ? "is" : "are")} under-replicated";

    private static IEnumerable<Evidence> States(CopyFacts facts, IEnumerable<int> brokers) => brokers.Select(facts.Broker)
        .Select(static broker => new Evidence($"Broker {broker.Id}", broker.Story ?? broker.State switch
        {
            CopyBrokerState.Up => "running",
            CopyBrokerState.Silent => "not responding",
            _ => "down",
        }, "running"));
}

using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>Brokers that hold replicas and that the cluster does not list as alive.</summary>
internal static class UnreachableBrokerRule
{
    public const string Id = "unreachable-broker";

    public static Finding? Evaluate(ClusterSnapshot snapshot)
    {
        var gone = snapshot.Brokers.Where(broker => !broker.IsAlive).ToList();
        if (gone.Count == 0)
            return null;
        var names = string.Join(", ", gone.Select(broker => broker.Id));
        var replicas = gone.Sum(broker => broker.Replicas);
        return new Finding(
            Id, HealthLevel.Degraded,
            $"{(gone.Count == 1 ? "Broker" : "Brokers")} {names} "
            + $"{(gone.Count == 1 ? "is" : "are")} down; {Words.Count(replicas, "replica")} "
            + $"{(replicas == 1 ? "is" : "are")} offline.",
            $"Restart {Words.Brokers(gone.Select(broker => broker.Id))}. Replicas rejoin the ISR when they have caught up.",
            "brokers")
        { Question = Question.Broker(gone[0].Id) };
    }
}

namespace Platform.Operations.Balancing;

/// <summary>A replica on a broker that is down, or in a log directory that is offline.</summary>
internal sealed record LostReplica(PartitionFacts Partition, BrokerFacts Broker)
{
    public string Cause =>
        Broker.IsUp ? $"a log directory of broker {Broker.Id} is offline" : $"broker {Broker.Id} is down";
}

/// <summary>Sorts the lost replicas of a cluster into those to re-create and those to wait for.</summary>
internal sealed class Failures
{
    private const int MaxFailedBrokers = 10;
    private const double MaxFailedShare = 0.4;

    public Failures(BalancerFacts facts, BalancerSettings settings)
    {
        var brokers = facts.Brokers.ToDictionary(broker => broker.Id);
        var failed = new SortedSet<int>();
        var downInMaintenance = 0;
        foreach (var replicas in LostReplicas(facts, brokers).GroupBy(replica => replica.Broker.Id))
        {
            var first = replicas.First();
            if (settings.InMaintenance.Contains(replicas.Key))
            {
                downInMaintenance += first.Broker.IsUp ? 0 : 1;
                Hold(HoldReason.Maintenance, first, "the broker is in platform.balancer.maintenance.brokers");
                continue;
            }
            failed.Add(replicas.Key);
            if (first.Broker.UnchangedMs >= settings.HealAfterMs)
                Overdue.AddRange(replicas);
            else
                Hold(HoldReason.HealDelay, first, "platform.balancer.heal.after.ms has not passed yet");
        }
        // A broker that is down and empty has left the cluster, although it may still be registered.
        var members = facts.Brokers.Count(broker => broker.IsUp || failed.Contains(broker.Id)) + downInMaintenance;
        if (failed.Count > MaxFailedBrokers || (failed.Count > 1 && failed.Count > members * MaxFailedShare))
        {
            MassFailure = new BalancerHold(HoldReason.MassFailure, BalancerHold.NoBroker,
                $"The balancer does nothing, because {failed.Count} of {members} brokers are down or have an offline "
                + "log directory. Start them, or run 'platform brokers drain' for those that are lost.");
        }
    }

    /// <summary>The replicas that have been lost for <c>platform.balancer.heal.after.ms</c>.</summary>
    public List<LostReplica> Overdue { get; } = [];

    /// <summary>The reasons to wait for the other lost replicas.</summary>
    public List<BalancerHold> Holds { get; } = [];

    /// <summary>Set if so many brokers have failed that a common cause is likely, such as the network.</summary>
    public BalancerHold? MassFailure { get; }

    private static IEnumerable<LostReplica> LostReplicas(BalancerFacts facts, Dictionary<int, BrokerFacts> brokers)
    {
        foreach (var partition in facts.Partitions)
        {
            foreach (var replica in partition.Replicas)
            {
                if (!brokers[replica].IsUp || partition.InFailedDirectory.Contains(replica))
                    yield return new LostReplica(partition, brokers[replica]);
            }
        }
    }

    private void Hold(HoldReason reason, LostReplica replica, string why) => Holds.Add(
        new BalancerHold(reason, replica.Broker.Id, $"The balancer waits although {replica.Cause}: {why}."));
}

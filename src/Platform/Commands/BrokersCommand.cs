using Platform.Client.Balancing;
using Platform.Cluster.Configuration;

namespace Platform.Commands;

/// <summary>`platform brokers`: which there are, and taking one out of service.</summary>
internal static class BrokersCommand
{
    private const int Looks = 10;
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(300);

    private static readonly Argument<int> Id = new("id") { Description = "Id of the broker." };

    private static readonly Option<bool> NoMoves = new("--no-moves")
    {
        Description = "Only cordon the broker, so that it gets no new partitions. Do not reassign its replicas.",
    };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("brokers", "List, drain and unregister brokers.")
    {
        ClientCommand.ForAdmin("list", "List the brokers with their replicas, leaders and disk usage.", ListAsync),
        CanStopCommand.Create(),
        CanRemoveCommand.Create(),
        ClientCommand.ForAdmin("drain", "Cordon a broker and reassign its replicas to other brokers.",
            DrainAsync, Id, NoMoves),
        ClientCommand.ForAdmin("undrain", "Uncordon a broker, so that it gets new partitions again.", UndrainAsync, Id),
        ClientCommand.ForAdmin("unregister", "Unregister a broker that was removed permanently.", UnregisterAsync, Id),
    };

    private static async Task ListAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var state = await new AdminRebalanceCluster(admin, TimeProvider.System).ReadAsync([], cancellation);
        var cluster = await admin.DescribeClusterAsync(cancellation);
        var loads = RebalancePlanner.Plan(state, new RebalanceSettings { DrainOnly = true }).Before
            .ToDictionary(load => load.Broker);
        // The planner counts preferred leaders, also on a broker that is down.
        var topics = await admin.ListTopicsAsync(includeInternal: true, cancellation);
        var leaders = topics.SelectMany(topic => topic.Partitions).CountBy(partition => partition.LeaderId).ToDictionary();
        var rows = loads.Values.Select(load => new
        {
            Id = load.Broker,
            Address = cluster.Brokers.FirstOrDefault(broker => broker.Id == load.Broker) is { } broker
                ? new HostAndPort(broker.Host, broker.Port).ToString() : "offline",
            cluster.Brokers.FirstOrDefault(broker => broker.Id == load.Broker)?.Rack,
            Drained = state.Brokers.Any(broker => broker.Id == load.Broker && broker.IsDrained),
            load.Replicas,
            Leaders = leaders.GetValueOrDefault(load.Broker),
            load.Bytes,
        }).ToList();
        output.Rows(rows, ("BROKER", r => r.Id), ("ADDRESS", r => r.Address), ("RACK", r => r.Rack),
            ("DRAINED", r => r.Drained ? "yes" : "no"), ("REPLICAS", r => r.Replicas), ("LEADERS", r => r.Leaders),
            ("BYTES", r => Sizes.InWords(r.Bytes)));
    }

    private static async Task DrainAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var id = parsed.GetValue(Id);
        var rebalancing = new Rebalancing(admin);
        if (parsed.GetValue(NoMoves))
        {
            await rebalancing.CordonAsync(id, isCordoned: true, cancellation);
            output.Done($"broker {id} is cordoned and gets no new partitions", new { Broker = id, Drained = true });
            return;
        }
        await NodeChecks.TopicsAsync(admin, id, cancellation);
        if (!await rebalancing.Cluster.CordonAsync(id, isCordoned: true, cancellation) && !output.IsJson)
            Console.WriteLine($"broker {id} is down, so its replicas are rebuilt from other brokers");
        var problems = await RebalanceCommand.RunPlansAsync(rebalancing.Cluster,
            () => rebalancing.PlanDrainAsync(id, cancellation), new RebalanceRunSettings(), isOnce: true, output, cancellation);
        await ThrowIfHoldingAsync(admin, id, problems, cancellation);
    }

    // Who drains a broker takes it away next. The broker that is asked may hear of the last move's end a moment later than others.
    private static async Task ThrowIfHoldingAsync(
        AdminClient admin, int id, IReadOnlyList<string> problems, CancellationToken cancellation)
    {
        for (var look = 1; await HeldAsync(admin, id, cancellation) is { Count: > 0 } held; look++)
        {
            if (look == Looks)
                throw new UnfinishedException($"broker {id} still hosts {Output.Count(held.Count, "partition")} "
                    + $"and must not be removed ({PartitionNames.InWords(held)}): "
                    + $"{(problems.Count > 0 ? string.Join("; ", problems) : "drain it again")}");
            await Task.Delay(LookInterval, cancellation);
        }
    }

    private static async Task<IReadOnlyCollection<TopicPartition>> HeldAsync(AdminClient admin, int id, CancellationToken cancellation) =>
        [.. (await NodeChecks.ReplicasByBrokerAsync(admin, id, cancellation))[id]];

    private static async Task UndrainAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var id = parsed.GetValue(Id);
        await new Rebalancing(admin).CordonAsync(id, isCordoned: false, cancellation);
        output.Done($"broker {id} is uncordoned; run `platform rebalance run` to reassign partitions to it",
            new { Broker = id, Drained = false });
    }

    private static async Task UnregisterAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var id = parsed.GetValue(Id);
        await NodeChecks.UnregisterBrokerAsync(admin, id, cancellation);
        output.Done($"broker {id} is unregistered", new { Broker = id });
    }
}

namespace Platform.Simulation.Nodes;

/// <summary>With the default timeouts, a crashed broker is fenced within a second, and a broker that is alive keeps its session.</summary>
public sealed class FailoverTests
{
    private const int FailoverMs = 1_500;

    /// <summary>Less than what remains of a session at any moment.</summary>
    private const int WithinSessionMs = 4_000;

    [Theory, Seeds(Fixed = 2, Random = 1, RunsFailed = false)]
    public void A_killed_broker_is_fenced_early_and_its_next_process_does_not_wait_for_the_session(ulong seed)
    {
        using var cluster = Start(seed);
        var victim = Follower(cluster);

        victim.Kill();
        cluster.RunUntil(() => IsFenced(cluster, victim), FailoverMs, "the killed broker is fenced");
        victim.Start();

        cluster.RunUntil(() => victim.Node?.IsServing == true, WithinSessionMs, "the broker serves again");
    }

    [Theory, Seeds(Fixed = 2, Random = 1, RunsFailed = false)]
    public void A_killed_active_controller_is_fenced_early_by_its_successor(ulong seed)
    {
        using var cluster = Start(seed);
        var victim = Controller(cluster);

        victim.Kill();

        // A split vote costs an election timeout.
        cluster.RunUntil(() => IsFenced(cluster, victim), WithinSessionMs, "the killed controller is fenced");
        Assert.Equal([victim], FencedWithin(cluster, WithinSessionMs));
    }

    [Theory, Seeds(Fixed = 1, Random = 1, RunsFailed = false)]
    public void A_paused_broker_and_a_broker_behind_a_network_partition_keep_their_sessions(ulong seed)
    {
        using var cluster = Start(seed);
        var broker = Follower(cluster);

        broker.Process!.Pause(WithinSessionMs);
        Assert.Empty(FencedWithin(cluster, 2 * WithinSessionMs));
        Links(cluster, broker, cluster.Wire.Cut);
        Assert.Empty(FencedWithin(cluster, WithinSessionMs));
    }

    [Theory, Seeds(Fixed = 1, Random = 1, RunsFailed = false)]
    public void A_proxy_that_is_down_in_one_direction_gets_no_broker_fenced(ulong seed)
    {
        using var cluster = Start(seed);
        var broker = Follower(cluster);
        var controller = Controller(cluster);

        cluster.Wire.Reject(controller.Id, broker.Id);
        Assert.Empty(FencedWithin(cluster, WithinSessionMs));
        cluster.Wire.Heal();
        cluster.Wire.Reject(broker.Id, controller.Id);
        Assert.Empty(FencedWithin(cluster, WithinSessionMs));
    }

    [Theory, Seeds(Fixed = 1, Random = 1, RunsFailed = false, Failed = [9140660259537645612, 4175663195038200742, 4524016321156167209])]
    public void A_proxy_in_front_of_all_nodes_restarts_without_a_fence(ulong seed)
    {
        using var cluster = Start(seed);

        foreach (var machine in cluster.Machines)
            Links(cluster, machine, cluster.Wire.Reject);
        var fenced = FencedWithin(cluster, 1_000);
        cluster.Wire.Heal();

        Assert.Empty(fenced.Union(FencedWithin(cluster, WithinSessionMs)));
    }

    [Theory, Seeds(Fixed = 1, Random = 1, RunsFailed = false)]
    public void A_broker_whose_connections_flap_is_fenced_early_only_once(ulong seed)
    {
        using var cluster = Start(seed);
        var broker = Follower(cluster);
        var fences = 0;

        for (var flap = 0; flap < 3; flap++)
        {
            Links(cluster, broker, cluster.Wire.Reject);
            fences += FencedWithin(cluster, FailoverMs).Count;
            cluster.Wire.Heal();
            cluster.RunFor(WithinSessionMs);
            Assert.False(IsFenced(cluster, broker));
        }

        Assert.Equal(1, fences);
    }

    [Fact]
    public void Refusals_of_a_port_that_the_controller_never_reached_are_ignored()
    {
        using var cluster = Start(seed: 1);
        var broker = Follower(cluster);
        broker.Kill();
        cluster.Wire.Reject(Controller(cluster).Id, broker.Id);
        broker.Start();
        cluster.RunUntil(() => broker.Node?.IsServing == true && !IsFenced(cluster, broker), 15_000, "the broker serves again");

        broker.Process!.Pause(WithinSessionMs);

        Assert.Empty(FencedWithin(cluster, WithinSessionMs));
    }

    private static NodeCluster Start(ulong seed)
    {
        var cluster = new NodeCluster(seed, hasDefaultTimeouts: true);
        cluster.Found();
        cluster.RunFor(1_000);
        return cluster;
    }

    private static SimMachine Controller(NodeCluster cluster) => cluster.Machines.Single(static machine => machine.Node?.IsActiveController == true);

    private static SimMachine Follower(NodeCluster cluster) => cluster.Machines.First(static machine => !machine.Node!.IsActiveController);

    private static bool IsFenced(NodeCluster cluster, SimMachine machine) => cluster.Image.Cluster.Broker(machine.Id)!.Fenced;

    private static HashSet<SimMachine> FencedWithin(NodeCluster cluster, int ms)
    {
        var fenced = new HashSet<SimMachine>();
        for (var passed = 0; passed < ms; passed++)
        {
            cluster.RunFor(1);
            fenced.UnionWith(cluster.Machines.Where(machine => IsFenced(cluster, machine)));
        }
        return fenced;
    }

    private static void Links(NodeCluster cluster, SimMachine machine, Action<int, int> harm)
    {
        foreach (var other in cluster.Machines.Where(other => other != machine))
        {
            harm(machine.Id, other.Id);
            harm(other.Id, machine.Id);
        }
    }
}

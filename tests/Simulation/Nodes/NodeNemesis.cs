namespace Platform.Simulation.Nodes;

/// <summary>Kills nodes or asks them to end, cuts their power, breaks their disks and the links between them, sets their clocks, moves
/// partitions; at random moments, from the seed.</summary>
internal sealed class NodeNemesis(NodeCluster cluster)
    : RandomHarm(cluster.Scheduler, SimRandom.Stream(cluster.Seed, "nemesis of nodes"), pauseMaxMs: 1_500)
{
    private readonly SimMover _mover = new(cluster);
    private int _lost;
    private long? _registrationOfLost;

    /// <summary>Mends everything, too; clocks stay as they are.</summary>
    public override void Stop()
    {
        base.Stop();
        Heal();
        foreach (var machine in cluster.Machines)
            machine.Start();
    }

    protected override void Harm()
    {
        // As an operator would: others are let alone until nobody counts on what was lost. When all others crash before that,
        // the empty node is the last that was in sync, and leads; as in Kafka.
        if (_registrationOfLost is not null && _registrationOfLost == SpareDisk.RegistrationOf(cluster, _lost))
            return;
        _registrationOfLost = null;
        Do(Random.Next(28));
    }

    private void Do(int harm)
    {
        switch (harm)
        {
            case 0 or 1:
                End(Any());
                break;
            case 2 or 3:
                End(cluster.LeaderOf(new TopicPartition(NodeCluster.Orders, 0)) ?? Any());
                break;
            case 4:
                End(cluster.Machines.FirstOrDefault(machine => machine.Node?.IsActiveController == true) ?? Any());
                break;
            case 5:
                Cut(Any().Id, [Any().Id]);
                break;
            case 6:
                Isolate(Any().Id);
                break;
            case 7:
                SlowNetwork();
                break;
            case 8:
                Pause(Any());
                break;
            case 9:
                Any().BreakDisk();
                break;
            case 10:
                JumpClock();
                break;
            case 11 or 12:
                LoseOne(SpareDisk.Has, static machine => machine.Replace());
                break;
            case 13 or 14:
                _mover.Move();
                break;
            case 15 or 16:
                LoseOne(SpareDisk.HasRecords, static machine => machine.Rot());
                break;
            case 17:
                Any().SlowDisk();
                break;
            case 18:
                Any().Stop();
                break;
            case 19:
                StopOneOrAll();
                break;
            case 20 or 21:
                Any().Interrupt();
                break;
            case 22 or 23:
                Reject(Any().Id, isBothWays: Random.Chance(0.7));
                break;
            default:
                Heal();
                break;
        }
    }

    private void SlowNetwork()
    {
        cluster.Wire.Loss = Random.NextDouble() * 0.1;
        cluster.Wire.MaxDelayMs = 1 + Random.Next(100);
        cluster.Count(NodeHarm.SlowNetwork);
    }

    private void JumpClock()
    {
        (Random.Chance(0.25) ? cluster.ClientClock : Any().Clock).Jump();
        cluster.Count(NodeHarm.ClockJump);
    }

    private void Heal()
    {
        cluster.Wire.Heal();
        foreach (var machine in cluster.Machines)
            machine.MendDisk();
    }

    private SimMachine Any() => cluster.Machines[Random.Next(cluster.Machines.Count)];

    private void Cut(int from, int[] to)
    {
        foreach (var other in to.Where(other => other != from))
        {
            cluster.Wire.Cut(from, other);
            cluster.Count(NodeHarm.Cut);
        }
    }

    private void Isolate(int id)
    {
        Cut(id, NodeCluster.Ids);
        foreach (var other in NodeCluster.Ids)
            Cut(other, [id]);
    }

    // Both ways, the controller cannot tell this from a crash, and fences a leader that clients still write to.
    private void Reject(int id, bool isBothWays)
    {
        var others = NodeCluster.Ids.Where(other => other != id);
        var links = others.SelectMany(other => isBothWays ? new[] { (other, id), (id, other) } : [(other, id)]).ToList();
        links.ForEach(link => cluster.Wire.Reject(link.Item1, link.Item2));
        cluster.Scheduler.After(Random.Next(2_000), () => links.ForEach(link => cluster.Wire.Admit(link.Item1, link.Item2)));
        cluster.Count(NodeHarm.Rejection);
    }

    // An operator restarts the node that has most to hand over, or switches off the whole cluster.
    private void StopOneOrAll()
    {
        if (Random.Chance(0.3))
            cluster.Machines.ToList().ForEach(static machine => machine.Stop());
        else
            (cluster.LeaderOf(new TopicPartition(NodeCluster.Orders, 0)) ?? Any()).Stop();
    }

    private void Pause(SimMachine machine)
    {
        if (machine.Process is not { } process)
            return;
        process.Pause(Random.Next(3_000));
        cluster.Count(NodeHarm.Pause);
    }

    private void End(SimMachine machine)
    {
        if (cluster.PowerFails && Random.Chance(0.6))
            machine.CutPower();
        else
            machine.Kill();
        StartSoon();
    }

    // At most a minority is without what it had, and nothing is without a second copy.
    private void LoseOne(Func<NodeCluster, SimMachine, bool> isSpare, Action<SimMachine> lose)
    {
        if (cluster.Machines.Where(machine => isSpare(cluster, machine)).ToList() is not { Count: > 0 } spare)
            return;
        var machine = spare[Random.Next(spare.Count)];
        (_lost, _registrationOfLost) = (machine.Id, SpareDisk.RegistrationOf(cluster, machine.Id));
        cluster.LastDiskLossOffset = cluster.Image.Offset;
        lose(machine);
        StartSoon();
    }

    private void StartSoon() =>
        cluster.Scheduler.After(Random.Next(3_000), () =>
        {
            // Others may have broken meanwhile and wait for somebody to start them.
            foreach (var each in cluster.Machines)
                each.Start();
        });
}

namespace Platform.Cluster.Tests.Controller;

/// <summary>Three brokers with one log directory each, and a partition that broker 1 leads.</summary>
public sealed class StalledDirectoryTests
{
    private TestController _controller = Start(minInSync: 2);

    private PartitionRegistration Partition => _controller.Partition("t", 0);

    private (int Leader, string Isr) State => (Partition.Leader, string.Join(' ', Partition.Isr.Order()));

    [Fact]
    public void A_stalled_leader_is_replaced_and_leaves_the_isr_without_being_fenced()
    {
        var response = Stall(1);

        Assert.Equal((2, "2 3"), State);
        Assert.Equal(_controller.Image.Offset, response.HandoverOffset);
        Assert.False(response.IsFenced);
    }

    [Fact]
    public void A_stalled_follower_leaves_the_isr()
    {
        Stall(3);

        Assert.Equal((1, "1 2"), State);
    }

    [Fact]
    public void The_isr_does_not_shrink_below_its_minimum()
    {
        _controller = Start(minInSync: 3);

        Stall(1);

        Assert.Equal((2, "1 2 3"), State);
    }

    [Fact]
    public void A_replica_on_an_unresponsive_disk_does_not_become_the_leader()
    {
        Degrade(2);

        Stall(1);

        Assert.Equal(3, Partition.Leader);
    }

    [Fact]
    public void Nothing_changes_if_all_replicas_are_slow()
    {
        var offset = _controller.Image.Offset;
        Degrade(2);
        Degrade(3);

        Stall(1);
        Stall(2);
        Stall(3);

        Assert.Equal(offset, _controller.Image.Offset);
    }

    [Fact]
    public void A_repeated_report_changes_nothing()
    {
        Stall(1);
        var offset = _controller.Image.Offset;

        Stall(1);

        Assert.Equal(offset, _controller.Image.Offset);
    }

    [Fact]
    public void A_new_controller_tells_the_broker_of_its_predecessors_handover()
    {
        Stall(1);

        _controller.Heartbeats.Activate(_controller.Image.Cluster, _controller.NowMs);

        Assert.Equal(_controller.Image.Offset, Stall(1).HandoverOffset);
    }

    [Fact]
    public void A_replica_rejoins_and_leads_again_only_after_its_recovery()
    {
        Stall(1);
        Degrade(1);
        Assert.Equal(ErrorCode.IneligibleReplica, ExpandIsr());

        Reclaim(1);
        Assert.Equal((2, "2 3"), State);

        Assert.Equal(ErrorCode.None, ExpandIsr());
        Reclaim(1);
        Assert.Equal((1, "1 2 3"), State);
    }

    [Fact]
    public void A_preferred_election_does_not_return_the_leadership_to_a_recovering_disk()
    {
        _controller = Start(minInSync: 3);
        Stall(1);
        Degrade(1);

        var elected = _controller.Run(context => ElectLeaders.Handle(context, new() { TopicPartitions = [new() { Topic = "t", Partitions = [0] }] }));

        Assert.Equal(ErrorCode.PreferredLeaderNotAvailable, elected.ReplicaElectionResults[0].PartitionResult[0].ErrorCode);
        Assert.Equal(2, Partition.Leader);
    }

    private static TestController Start(int minInSync)
    {
        var controller = new TestController(brokers: 3);
        controller.CreateTopic("t", [1, 2, 3]);
        controller.Replay(
        [
            new ConfigRecord { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = "t", Name = "min.insync.replicas", Value = $"{minInSync}" },
        ]);
        return controller;
    }

    private BrokerHeartbeatResponse Stall(int broker) =>
        Beat(broker, heartbeat => heartbeat.StalledLogDirs = heartbeat.DegradedLogDirs = [Partition.DirectoryOf(broker)]);

    private void Degrade(int broker) => Beat(broker, heartbeat => heartbeat.DegradedLogDirs = [Partition.DirectoryOf(broker)]);

    private void Reclaim(int broker) =>
        Beat(broker, heartbeat => heartbeat.ReclaimedPartitions = [new() { TopicId = _controller.Image.Topics.Find("t")!.Id }]);

    private BrokerHeartbeatResponse Beat(int broker, Action<BrokerHeartbeatRequest> report)
    {
        var heartbeat = _controller.Heartbeat(broker);
        report(heartbeat);
        return _controller.Run(context => BrokerHeartbeat.Handle(context, heartbeat));
    }

    private ErrorCode ExpandIsr()
    {
        var change = new AlterPartitionRequest.PartitionData
        {
            LeaderEpoch = Partition.LeaderEpoch,
            PartitionEpoch = Partition.PartitionEpoch,
            NewIsrWithEpochs = [new() { BrokerId = 1 }, new() { BrokerId = 2 }, new() { BrokerId = 3 }],
        };
        var request = new AlterPartitionRequest
        {
            BrokerId = Partition.Leader,
            BrokerEpoch = _controller.Image.Cluster.Broker(Partition.Leader)!.Epoch,
            Topics = [new() { TopicId = _controller.Image.Topics.Find("t")!.Id, Partitions = [change] }],
        };
        return _controller.Run(context => AlterPartition.Handle(context, request)).Topics[0].Partitions[0].ErrorCode;
    }
}

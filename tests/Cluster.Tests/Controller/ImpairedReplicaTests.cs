namespace Platform.Cluster.Tests.Controller;

/// <summary>Broker 1 leads a partition on three brokers, and broker 2 is impaired.</summary>
public abstract class ImpairedReplicaTests
{
    private readonly TestController _controller = new(brokers: 3);

    private ImpairedReplicaTests(Action<BrokerHeartbeatRequest, Uuid> impair)
    {
        _controller.CreateTopic("t", [1, 2, 3]);
        _controller.NowMs += MetadataDeadline.MaxLagMs;
        var heartbeat = _controller.Heartbeat(2);
        impair(heartbeat, Partition.DirectoryOf(2));
        Send(heartbeat);
    }

    private PartitionRegistration Partition => _controller.Partition("t", 0);

    [Fact]
    public void A_failover_elects_it_only_as_the_last_candidate()
    {
        Send(_controller.Heartbeat(1, wantShutDown: true));
        Assert.Equal(3, Partition.Leader);

        Send(_controller.Heartbeat(3, wantShutDown: true));
        Assert.Equal(2, Partition.Leader);
    }

    [Fact]
    public void A_new_partition_gets_its_preferred_leader_only_after_the_recovery()
    {
        _controller.CreateTopic("new", [2, 3]);
        _controller.Run(context => ElectLeaders.Rebalance(context, limit: 10));
        Assert.Equal(3, _controller.Partition("new", 0).Leader);

        Send(_controller.Heartbeat(2));
        _controller.Run(context => ElectLeaders.Rebalance(context, limit: 10));
        Assert.Equal(2, _controller.Partition("new", 0).Leader);
    }

    [Fact]
    public void A_reassignment_elects_another_replica()
    {
        Reassign([2, 3]);

        Assert.Equal((3, false), (Partition.Leader, Partition.IsReassigning));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_reassignment_to_it_alone_completes_after_the_recovery(bool controllerChanges)
    {
        Reassign([2]);
        Assert.Equal((1, true), (Partition.Leader, Partition.IsReassigning));
        if (controllerChanges)
            _controller.Heartbeats.Activate(_controller.Image.Cluster, _controller.NowMs);

        Send(_controller.Heartbeat(2));

        Assert.Equal((2, false), (Partition.Leader, Partition.IsReassigning));
    }

    private void Send(BrokerHeartbeatRequest heartbeat) =>
        _controller.Run(context => BrokerHeartbeat.Handle(context, heartbeat));

    private void Reassign(List<int> replicas) => _controller.Run(context => AlterPartitionReassignments.Handle(
        context, new() { Topics = [new() { Name = "t", Partitions = [new() { Replicas = replicas }] }] }));

    public sealed class LaggingMetadata() : ImpairedReplicaTests((heartbeat, _) => heartbeat.CurrentMetadataOffset--);

    public sealed class FullDirectory() : ImpairedReplicaTests((heartbeat, id) => heartbeat.DegradedLogDirs = [id]);
}

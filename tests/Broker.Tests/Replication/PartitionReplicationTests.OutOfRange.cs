namespace Platform.Broker.Tests.Replication;

/// <content>A consumer resets its position when it is told "out of range", so only a broker that can know says so.</content>
public sealed partial class PartitionReplicationTests
{
    [Theory]
    [InlineData(true, ErrorCode.OffsetOutOfRange)]
    [InlineData(false, ErrorCode.NotLeaderOrFollower)]
    public void A_leader_calls_an_offset_past_its_end_out_of_range_only_while_it_hears_from_the_controller(bool isInTouch, ErrorCode expected)
    {
        Append("a");
        _isInTouch = isInTouch;

        Assert.Equal(expected, Consume(_one, offset: 2, rack: "").ErrorCode);
    }

    [Fact]
    public void A_leader_that_lost_the_controller_still_serves_what_it_has_and_knows_what_was_deleted()
    {
        Lead(_one, epoch: 6, isr: [1]);
        Append("a", "b");
        Leader.DeleteRecords(offset: 1);
        _isInTouch = false;

        Assert.Equal([ErrorCode.OffsetOutOfRange, ErrorCode.None],
            [Consume(_one, offset: 0, rack: "").ErrorCode, Consume(_one, offset: 2, rack: "").ErrorCode]);
    }

    [Fact]
    public void The_only_replica_knows_its_end_without_the_controller()
    {
        Lead(_one, epoch: 6, isr: [1], replicas: [1]);
        _isInTouch = false;

        Assert.Equal(ErrorCode.OffsetOutOfRange, Consume(_one, offset: 2, rack: "").ErrorCode);
    }

    [Theory]
    [InlineData("", ErrorCode.NotLeaderOrFollower)]
    [InlineData("rack-2", ErrorCode.OffsetOutOfRange)]
    public void A_follower_that_lacks_an_offset_sends_a_consumer_without_a_rack_to_the_leader(string rack, ErrorCode expected)
    {
        Append("a", "b");

        Assert.Equal(expected, Consume(_two, offset: 2, rack).ErrorCode);
    }
}

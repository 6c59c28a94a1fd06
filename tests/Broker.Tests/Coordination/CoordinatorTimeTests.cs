using static Platform.Broker.Tests.Coordination.GroupCoordinatorHost;

namespace Platform.Broker.Tests.Coordination;

/// <summary>When things end: by the time that has passed, not by what the clock shows.</summary>
public sealed class CoordinatorTimeTests
{
    [Fact]
    public void A_session_ends_to_the_millisecond_without_anybody_looking()
    {
        var host = new GroupCoordinatorHost();
        var join = host.JoinAsync();
        host.Clock.Advance(3_000);
        var member = Answer(join).MemberId;
        host.Clock.Advance(5_000);
        Assert.Equal(ErrorCode.None, host.HeartbeatError(member, 1));

        host.Clock.Advance(9_999);
        var before = StateOf(host);
        host.Clock.Advance(1);

        Assert.Equal(("CompletingRebalance", "Empty"), (before, StateOf(host)));
    }

    private static string StateOf(GroupCoordinatorHost host) => Answer(host.Coordinator.DescribeGroupsAsync(
        new DescribeGroupsRequest { Groups = ["g"] }, Speaking(5)).AsTask()).Groups[0].GroupState;

    [Theory, InlineData(0), InlineData(0.1), InlineData(3_650), InlineData(-0.1), InlineData(-10)]
    public void Offsets_are_kept_for_a_week_whatever_becomes_of_the_clock(double setByDays)
    {
        var host = new GroupCoordinatorHost();
        host.Clock.Skew += TimeSpan.FromDays(20);
        host.CommitOffsetAsync(7);

        host.Clock.Skew += TimeSpan.FromDays(setByDays);
        host.Advance(1);
        host.Advance((long)TimeSpan.FromDays(6.9).TotalMilliseconds);
        var before = OffsetOf(host.FetchOffsetAsync());
        host.Advance((long)TimeSpan.FromDays(0.2).TotalMilliseconds);

        Assert.Equal((7, -1), (before, OffsetOf(host.FetchOffsetAsync())));
    }
}

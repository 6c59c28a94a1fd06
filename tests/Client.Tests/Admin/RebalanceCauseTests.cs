using Platform.Client.Admin;

namespace Platform.Client.Tests.Admin;

public sealed class RebalanceCauseTests
{
    [Theory]
    [InlineData(RebalanceCauseKind.PollTimeout, "joined", RebalanceCauseKind.PollTimeout)]
    [InlineData(RebalanceCauseKind.Unknown, "joined", RebalanceCauseKind.Joined)]
    public void The_text_is_read_only_if_an_older_coordinator_sends_no_code(RebalanceCauseKind sent, string text, RebalanceCauseKind expected) =>
        Assert.Equal(expected, RebalanceCause.From(new DescribeGroupsResponse.Cause { Kind = (sbyte)sent, What = text }).Kind);
}

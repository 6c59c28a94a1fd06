using Platform.Client;
using Platform.Operations.Admin;
using Platform.Protocol;

namespace Platform.Tests;

public sealed class VoterRemovalTests
{
    [Theory]
    [InlineData(ErrorCode.VoterNotFound)]
    [InlineData(ErrorCode.RequestTimedOut, ErrorCode.VoterNotFound)]
    public async Task A_voter_that_the_next_leader_no_longer_finds_was_removed(params ErrorCode[] responses) =>
        Assert.Null(await Record.ExceptionAsync(() => RemoveAsync(wasVoter: true, responses)));

    [Theory]
    [InlineData(false, ErrorCode.VoterNotFound)]
    [InlineData(true, ErrorCode.InvalidRequest)]
    [InlineData(true, ErrorCode.RequestTimedOut, ErrorCode.RequestTimedOut)]
    public async Task A_rejected_or_uncommitted_removal_fails(bool wasVoter, params ErrorCode[] responses)
    {
        var error = await Assert.ThrowsAsync<KafkaException>(() => RemoveAsync(wasVoter, responses));

        Assert.Equal(responses[^1], error.Code);
    }

    private static Task RemoveAsync(bool wasVoter, ErrorCode[] responses)
    {
        var remaining = new Queue<ErrorCode>(responses);
        return Voters.RemoveAsync(() => throw new KafkaException(remaining.Dequeue(), "test"), wasVoter);
    }
}

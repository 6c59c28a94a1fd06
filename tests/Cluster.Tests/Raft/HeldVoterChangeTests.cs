using Platform.Cluster.Raft;

namespace Platform.Cluster.Tests.Raft;

/// <summary>A change of the voters that comes right after an election waits for the first commit of the new leader.</summary>
public sealed class HeldVoterChangeTests
{
    private readonly RaftNode _node = LoneVoter.Elected();

    [Fact]
    public void It_is_handled_once_the_leader_has_committed()
    {
        var early = Step(new RaftInput.Request(7, Remove()));
        Step(new RaftInput.LogFlushed(_node.Log.EndOffset));
        Assert.Equal(60_000, _node.NextTickMs);
        var committed = Step(RaftInput.Tick.Instance);

        Assert.Null(early);
        Assert.Equal(ErrorCode.InvalidRequest, committed!.ErrorCode);
        Assert.Contains("last voter", committed.ErrorMessage);
    }

    [Fact]
    public void It_is_refused_when_that_takes_too_long()
    {
        Step(new RaftInput.Request(7, Remove()));

        var late = Step(RaftInput.Tick.Instance, 3_600_000);

        Assert.Equal(ErrorCode.RequestTimedOut, late!.ErrorCode);
        Assert.Contains("has not committed a record in its epoch yet", late.ErrorMessage);
    }

    [Fact]
    public void It_is_sent_on_to_the_next_leader_when_this_one_goes()
    {
        Step(new RaftInput.Request(7, Remove()));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Step(RaftInput.Shutdown.Instance)!.ErrorCode);
    }

    private static RemoveRaftVoterRequest Remove() =>
        new() { ClusterId = "here", VoterId = 1, VoterDirectoryId = new Uuid(1, 1) };

    private RemoveRaftVoterResponse? Step(RaftInput input, long nowMs = 60_000) =>
        (RemoveRaftVoterResponse?)_node.Step(input, nowMs).OfType<RaftOutput.Reply>().SingleOrDefault()?.Message;
}

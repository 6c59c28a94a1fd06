using Platform.Cluster.Groups;
using Platform.Cluster.Groups.Consumer;
using static Platform.Cluster.Tests.Groups.GroupRequests;

namespace Platform.Cluster.Tests.Groups;

/// <summary>A consumer of the classic protocol that gives up everything before it joins again, as most do.</summary>
internal sealed class TestClassicConsumer(GroupTester tester) : ITestMember
{
    private GroupTester _coordinator = tester;
    private string _id = "";
    private int _generation = -1;
    private long? _join;
    private long? _sync;

    public IReadOnlySet<GroupPartition> Owned { get; private set; } = ConsumerMember.Nothing;

    // Requests that wait die with the connection.
    public GroupTester Coordinator
    {
        get => _coordinator;
        set => (_coordinator, _join, _sync) = (value, null, null);
    }

    public void Step()
    {
        if (_join is { } join && !Coordinator.IsWaiting(join))
            OnJoined(Coordinator.Answer<JoinGroupResponse>(join));
        else if (_sync is { } sync && !Coordinator.IsWaiting(sync))
            OnSynced(Coordinator.Answer<SyncGroupResponse>(sync));
        else if (_join is null && _sync is null && (_generation < 0
            || (Coordinator.Call(Heartbeat(_id, _generation), 4).ErrorCode is var error && error != ErrorCode.None && Forgets(error))))
            Rejoin();
    }

    public void Go()
    {
        Owned = ConsumerMember.Nothing;
        if (_id.Length > 0)
            Coordinator.Call(Leave((_id, null)), 5);
    }

    private bool Forgets(ErrorCode error)
    {
        if (error == ErrorCode.UnknownMemberId)
            _id = "";
        return true;
    }

    private void Rejoin()
    {
        (Owned, _generation) = (ConsumerMember.Nothing, -1);
        _join = Coordinator.Send(Join(_id), JoinVersion);
    }

    private void OnJoined(JoinGroupResponse joined)
    {
        _join = null;
        _id = joined.ErrorCode == ErrorCode.UnknownMemberId ? "" : joined.MemberId;
        if (joined.ErrorCode != ErrorCode.None)
            return;
        _generation = joined.GenerationId;
        _sync = Coordinator.Send(Sync(_id, _generation, null, joined.Leader == _id ? Shares(joined) : []), SyncVersion);
    }

    private (string MemberId, byte[] Share)[] Shares(JoinGroupResponse joined) => [.. joined.Members.Select((member, place) => (member.MemberId,
        ConsumerAssignments.Write(Enumerable.Range(0, Coordinator.Topics.Find("t")!.Partitions).Where(partition => partition % joined.Members.Count == place)
            .Select(partition => new GroupPartition(Coordinator.Topics.Find("t")!.Id, partition)).ToHashSet(), Coordinator.Topics)))];

    private void OnSynced(SyncGroupResponse synced)
    {
        _sync = null;
        if (synced.ErrorCode == ErrorCode.None)
            Owned = ConsumerAssignments.Read(synced.Assignment, Coordinator.Topics);
        else
            (_generation, _id) = (-1, synced.ErrorCode == ErrorCode.UnknownMemberId ? "" : _id);
    }
}

using static Platform.Cluster.Tests.Groups.GroupRequests;

namespace Platform.Cluster.Tests.Groups;

/// <summary>The group has committed offset 5 for the topic "t", which is then deleted recoverably.</summary>
public sealed class DeletedTopicOffsetTests
{
    private static readonly Uuid OldId = new(1, 1);
    private static readonly Uuid NewId = new(1, 2);
    private readonly Dictionary<Uuid, TopicLocation> _topics = new() { [OldId] = new("t", OldId, IsDeleted: true) };
    private GroupTester _tester = new();

    public DeletedTopicOffsetTests()
    {
        CommitFor(OldId, 5);
        ApplyMetadata();
    }

    [Fact]
    public void Clients_see_no_offsets_of_the_deleted_topic()
    {
        var all = _tester.Call(new OffsetFetchRequest { Groups = [new() { GroupId = Group, Topics = null }] }, 8);

        Assert.Equal(-1, _tester.Committed());
        Assert.Empty(all.Groups[0].Topics);
    }

    [Fact]
    public void An_undelete_brings_them_back_at_a_new_coordinator()
    {
        _tester = _tester.FailoverAfterCompaction();
        _topics[OldId] = new("t", OldId);

        ApplyMetadata();

        Assert.Equal(5, _tester.Committed());
    }

    [Fact]
    public void They_follow_the_topic_to_a_new_name_and_leave_those_of_its_successor_alone()
    {
        var renamed = new TopicLocation("old", new Uuid(1, 3));
        _topics[NewId] = new("t", NewId);
        CommitFor(NewId, 2);
        _topics[OldId] = _topics[renamed.Id] = renamed;

        ApplyMetadata();

        Assert.Equal((5, 2), (_tester.Committed("old"), _tester.Committed("t")));
    }

    [Fact]
    public void Two_topics_that_take_turns_at_a_name_keep_their_own_offsets()
    {
        CommitFor(NewId, 2);

        (_topics[OldId], _topics[NewId]) = (new("t", OldId), new("t", NewId, IsDeleted: true));
        ApplyMetadata();
        var first = _tester.Committed();
        (_topics[OldId], _topics[NewId]) = (new("t", OldId, IsDeleted: true), new("t", NewId));
        ApplyMetadata();

        Assert.Equal((5, 2), (first, _tester.Committed()));
    }

    [Fact]
    public void A_commit_that_the_deletion_has_overtaken_is_rejected_until_the_undelete()
    {
        var late = Commit(6);
        late.Topics[0].TopicId = OldId;

        Assert.Equal(ErrorCode.UnknownTopicOrPartition, _tester.CommitError(late));

        _topics[OldId] = new("t", OldId);
        ApplyMetadata();
        CommitFor(OldId, 6);
    }

    [Fact]
    public void A_purge_removes_them()
    {
        _topics.Clear();

        ApplyMetadata();

        Assert.False(_tester.Shard.State.Offsets.HasOffsets(Group));
    }

    private void CommitFor(Uuid topicId, long offset)
    {
        var request = Commit(offset);
        request.Topics[0].TopicId = topicId;
        Assert.Equal(ErrorCode.None, _tester.CommitError(request));
    }

    private void ApplyMetadata() => _tester.LocateTopics((_, id) => _topics.TryGetValue(id, out var topic) ? topic : null);
}

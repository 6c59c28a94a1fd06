using Platform.Cluster.Coordination;
using Platform.Cluster.Groups.Classic;
using Platform.Cluster.Groups.Consumer;
using Platform.Cluster.Groups.Offsets;
using Platform.Cluster.Groups.Share;
using Platform.Cluster.Groups.Streams;

namespace Platform.Cluster.Groups;

/// <summary>
/// The groups of one partition of <c>__consumer_offsets</c>: a list of what it serves, each in a file of its own.
/// </summary>
public sealed class GroupCoordinatorShard : ICoordinatorShard
{
    private readonly GroupShardState _state;
    private bool _isLoading = true;

    /// <summary>An empty shard, to be filled from its log.</summary>
    /// <param name="options">Limits and times.</param>
    /// <param name="newId">Source of random ids, from which member ids are made.</param>
    /// <param name="metadata">Topics, and settings of groups.</param>
    public GroupCoordinatorShard(GroupCoordinatorOptions options, Func<Uuid> newId, IGroupMetadata metadata) =>
        _state = new GroupShardState(options, newId, metadata);

    internal GroupShardState State => _state;

    /// <inheritdoc/>
    public void Apply(CoordinatorRecord record) => GroupReplay.Apply(_state, record, _isLoading);

    /// <inheritdoc/>
    public void ApplyTransactional(CoordinatorRecord record, ProducerIdAndEpoch producer) =>
        GroupReplay.ApplyTransactional(_state, record, producer);

    /// <inheritdoc/>
    public void ApplyEndTransaction(ProducerIdAndEpoch producer, bool isCommitted) =>
        GroupReplay.ApplyEndTransaction(_state, producer, isCommitted);

    /// <inheritdoc/>
    public CoordinatorResult OnLoaded(long nowMs)
    {
        _isLoading = false;
        _state.OnClockSet(byMs: 0, nowMs);
        var call = new CoordinatorCall(nowMs);
        OffsetExpiration.Schedule(_state, call);
        foreach (var group in _state.Groups)
            Resume(group, call);
        foreach (var group in _state.ModernGroups.OfType<ConsumerGroup>())
            ConsumerSessions.Resume(_state, group, call);
        foreach (var group in _state.ModernGroups.OfType<ShareGroup>())
            ShareHeartbeat.Resume(_state, group, call);
        foreach (var group in _state.ModernGroups.OfType<StreamsGroup>())
            StreamsSessions.Resume(_state, group, call);
        return call.ToResult();
    }

    // Members need time to find their new coordinator. A group that is larger than allowed must begin anew.
    private void Resume(ClassicGroup group, CoordinatorCall call)
    {
        foreach (var member in group.Members)
            MemberSessions.Renew(group, member, call);
        if (group.MemberCount > _state.Options.MaxSize)
            JoinPhase.Prepare(_state, group, call);
    }

    /// <inheritdoc/>
    public CoordinatorResult Handle(IRequest request, CoordinatorRequestContext context, long nowMs)
    {
        var call = new CoordinatorCall(context, nowMs);
        switch (request)
        {
            case HeartbeatRequest heartbeat when Consumers(heartbeat.GroupId) is { } group: ClassicMembers.Heartbeat(_state, group, heartbeat, call); break;
            case JoinGroupRequest join when Consumers(join.GroupId) is { } group: ClassicMembers.Join(_state, group, join, call); break;
            case SyncGroupRequest sync when Consumers(sync.GroupId) is { } group: ClassicMembers.Sync(_state, group, sync, call); break;
            case LeaveGroupRequest leave when Consumers(leave.GroupId) is { } group: ClassicMembers.Leave(_state, group, leave, call); break;
            case HeartbeatRequest heartbeat: Heartbeat.Handle(_state, heartbeat, call); break;
            case OffsetCommitRequest commit: OffsetCommit.Handle(_state, commit, call); break;
            case TxnOffsetCommitRequest commit: TxnOffsetCommit.Handle(_state, commit, call); break;
            case OffsetFetchRequest fetch: OffsetFetch.Handle(_state, fetch, call); break;
            case JoinGroupRequest join: JoinGroup.Handle(_state, join, call); break;
            case SyncGroupRequest sync: SyncGroup.Handle(_state, sync, call); break;
            case LeaveGroupRequest leave: LeaveGroup.Handle(_state, leave, call); break;
            case ConsumerGroupHeartbeatRequest heartbeat: ConsumerHeartbeat.Handle(_state, heartbeat, call); break;
            case ConsumerGroupDescribeRequest describe: ConsumerDescribe.Handle(_state, describe, call); break;
            case ShareGroupHeartbeatRequest heartbeat: ShareHeartbeat.Handle(_state, heartbeat, call); break;
            case InitializeShareGroupStateRequest done: AddedPartitions.OnInitialized(_state, done, call); break;
            case ShareGroupDescribeRequest describe: ShareDescribe.Handle(_state, describe, call); break;
            case DescribeShareGroupOffsetsRequest describe: ShareOffsets.Describe(_state, describe, call); break;
            case AlterShareGroupOffsetsRequest alter: ShareOffsets.Alter(_state, alter, call); break;
            case DeleteShareGroupOffsetsRequest delete: ShareOffsets.Delete(_state, delete, call); break;
            case StreamsGroupHeartbeatRequest heartbeat: StreamsHeartbeat.Handle(_state, heartbeat, call); break;
            case StreamsGroupDescribeRequest describe: StreamsDescribe.Handle(_state, describe, call); break;
            case StreamsGroupTopologyDescriptionUpdateRequest update: StreamsDescription.Handle(_state, update, call); break;
            case DescribeGroupsRequest describe: DescribeGroups.Handle(_state, describe, call); break;
            case ListGroupsRequest list: ListGroups.Handle(_state, list, call); break;
            case DeleteGroupsRequest delete: DeleteGroups.Handle(_state, delete, call); break;
            case OffsetDeleteRequest delete: OffsetDelete.Handle(_state, delete, call); break;
            default: throw new NotSupportedException($"the group coordinator does not handle {request.ApiKey} requests");
        }
        return call.ToResult();
    }

    /// <inheritdoc/>
    public CoordinatorResult OnTimer(CoordinatorTimerKey key, long nowMs)
    {
        var call = new CoordinatorCall(key, nowMs);
        if (key.Kind == GroupTimers.OffsetExpirationKind)
            OffsetExpiration.OnTimer(_state, call);
        else if (_state.FindModern(key.Id) is StreamsGroup streams)
            StreamsSessions.OnTimer(_state, streams, key.MemberId, call);
        else if (_state.FindModern(key.Id) is ShareGroup share)
            ShareHeartbeat.OnTimer(_state, share, key.MemberId, call);
        else if (_state.FindConsumer(key.Id) is { } consumers)
            ConsumerSessions.OnTimer(_state, consumers, key.MemberId, call);
        else if (_state.Find(key.Id) is { } group)
            OnGroupTimer(key, group, call);
        return call.ToResult();
    }

    // A group without members is anybody's.
    private ConsumerGroup? Consumers(string groupId) => _state.FindConsumer(groupId) is { HasMembers: true } group ? group : null;

    private void OnGroupTimer(CoordinatorTimerKey key, ClassicGroup group, CoordinatorCall call)
    {
        switch (key.Kind)
        {
            case GroupTimers.SessionKind: MemberSessions.OnTimer(_state, group, key.MemberId, call); break;
            case GroupTimers.ConvertedKind: Resume(group, call); JoinPhase.PrepareOrComplete(_state, group, call); break;
            case GroupTimers.JoinKind: JoinPhase.OnTimer(_state, group, call); break;
            case GroupTimers.SyncKind: SyncPhase.OnTimer(_state, group, call); break;
        }
    }

    /// <inheritdoc/>
    public void OnClockSet(long byMs, long nowMs) => _state.OnClockSet(byMs, nowMs);

    /// <inheritdoc/>
    public CoordinatorResult OnTopicsDeleted(LocateTopic locate, long nowMs)
    {
        var call = new CoordinatorCall(nowMs);
        TopicDeletion.Handle(_state, locate, call);
        return call.ToResult();
    }
}

using Platform.Cluster.Coordination;

namespace Platform.Cluster.Groups.Classic;

/// <summary>
/// A group whose members assign partitions among themselves. The log holds the members of the last finished generation and
/// their assignments, which change by <see cref="Apply"/> alone. A generation in the making is in memory only, as in Kafka: who
/// has joined, and who waits for an answer. A new coordinator begins it again.
/// </summary>
internal sealed partial class ClassicGroup(string groupId)
{
    // Insertion order: the first to join is the leader, and answers must not depend on hashes.
    private readonly OrderedDictionary<string, ClassicGroupMember> _members = new(StringComparer.Ordinal);
    private int _awaitingJoin;

    // Made when needed: most groups of a large cluster are only committed offsets.
    private Dictionary<string, string> StaticMembers => field ??= new(StringComparer.Ordinal);
    private HashSet<string> PendingJoin => field ??= new(StringComparer.Ordinal);
    private HashSet<string> PendingSync => field ??= new(StringComparer.Ordinal);

    public string GroupId { get; } = groupId;

    public ClassicGroupState State { get; private set; } = ClassicGroupState.Empty;

    /// <summary>When the group entered its state, or null when an old record did not say.</summary>
    public long? StateTimestampMs { get; set; }

    /// <summary>Null for a simple group: one that only stores offsets.</summary>
    public string? ProtocolType { get; set; }

    public string? ProtocolName { get; set; }

    public int GenerationId { get; set; }

    public string? LeaderId { get; private set; }

    /// <summary>Topics of the current generation, or null when unknown.</summary>
    public IReadOnlySet<string>? SubscribedTopics { get; private set; }

    /// <summary>Someone joined since the first rebalance last looked.</summary>
    public bool NewMemberAdded { get; set; }

    /// <summary>Milliseconds left to extend the first rebalance by, or null in any other rebalance.</summary>
    public int? InitialRebalanceRemainingMs { get; set; }

    public IList<ClassicGroupMember> Members => _members.Values;

    public int MemberCount => _members.Count;

    public int AwaitingJoinCount => _awaitingJoin;

    public bool HasPendingMembers => PendingJoin.Count > 0;

    public IReadOnlyCollection<string> PendingSyncMembers => PendingSync;

    public bool HasAllMembersJoined => _awaitingJoin == _members.Count && PendingJoin.Count == 0;

    public bool UsesConsumerProtocol => ProtocolType == ConsumerSubscriptions.ProtocolType;

    /// <summary>How long the group waits for its slowest member to rejoin, milliseconds.</summary>
    public int RebalanceTimeoutMs => _members.Count == 0 ? 0 : _members.Values.Max(member => member.RebalanceTimeoutMs);

    public bool CanRebalance => State is ClassicGroupState.Empty or ClassicGroupState.Stable
        or ClassicGroupState.CompletingRebalance;

    public bool IsLeader(string memberId) => LeaderId == memberId;

    public bool HasMember(string memberId) => _members.ContainsKey(memberId);

    public ClassicGroupMember? Member(string memberId) => _members.GetValueOrDefault(memberId);

    public string? StaticMemberId(string instanceId) => StaticMembers.GetValueOrDefault(instanceId);

    public bool IsPendingMember(string memberId) => PendingJoin.Contains(memberId);

    public void AddPendingMember(string memberId) => PendingJoin.Add(memberId);

    public bool IsSubscribedTo(string topic) => SubscribedTopics?.Contains(topic) ?? UsesConsumerProtocol;

    public void TransitionTo(ClassicGroupState next, long nowMs)
    {
        if (!IsAllowed(State, next))
            throw new InvalidOperationException($"group {GroupId} cannot transition from {State} to {next}");
        State = next;
        StateTimestampMs = nowMs;
    }

    private static bool IsAllowed(ClassicGroupState from, ClassicGroupState to) => to switch
    {
        ClassicGroupState.Empty => from is ClassicGroupState.PreparingRebalance,
        ClassicGroupState.PreparingRebalance =>
            from is ClassicGroupState.Empty or ClassicGroupState.Stable or ClassicGroupState.CompletingRebalance,
        ClassicGroupState.CompletingRebalance => from is ClassicGroupState.PreparingRebalance,
        ClassicGroupState.Stable => from is ClassicGroupState.CompletingRebalance,
        _ => true,
    };

    /// <summary>Says whether a member is who it claims to be; static members are fenced by their newest id.</summary>
    public ErrorCode Validate(string memberId, string? instanceId)
    {
        if (instanceId is not null && StaticMembers.TryGetValue(instanceId, out var current) && current != memberId)
            return ErrorCode.FencedInstanceId;
        if (instanceId is not null && !StaticMembers.ContainsKey(instanceId))
            return ErrorCode.UnknownMemberId;
        return _members.ContainsKey(memberId) ? ErrorCode.None : ErrorCode.UnknownMemberId;
    }

    public void Add(ClassicGroupMember member)
    {
        if (_members.Count == 0)
            ProtocolType = member.ProtocolType;
        LeaderId ??= member.MemberId;
        _members.Add(member.MemberId, member);
        if (member.GroupInstanceId is { } instanceId)
            StaticMembers.Add(instanceId, member.MemberId);
        PendingJoin.Remove(member.MemberId);
        if (member.IsAwaitingJoin)
            _awaitingJoin++;
    }

    /// <summary>Takes a member out. Requests of it that wait must have been answered before.</summary>
    public void Remove(string memberId)
    {
        PendingJoin.Remove(memberId);
        PendingSync.Remove(memberId);
        if (!_members.Remove(memberId, out var member))
            return;
        if (member.GroupInstanceId is { } instanceId)
            StaticMembers.Remove(instanceId);
        if (member.IsAwaitingJoin)
            _awaitingJoin--;
        if (IsLeader(memberId))
            LeaderId = _members.Count == 0 ? null : _members.GetAt(0).Key;
    }

    /// <summary>Gives a static member a new id with everything else kept, in its old place.</summary>
    public ClassicGroupMember ReplaceStaticMember(ClassicGroupMember old, string newMemberId)
    {
        var replacement = new ClassicGroupMember
        {
            MemberId = newMemberId,
            GroupInstanceId = old.GroupInstanceId,
            ClientId = old.ClientId,
            ClientHost = old.ClientHost,
            ProtocolType = old.ProtocolType,
            RebalanceTimeoutMs = old.RebalanceTimeoutMs,
            SessionTimeoutMs = old.SessionTimeoutMs,
            Protocols = old.Protocols,
            Assignment = old.Assignment,
        };
        var place = _members.IndexOf(old.MemberId);
        _members.RemoveAt(place);
        _members.Insert(place, newMemberId, replacement);
        StaticMembers[old.GroupInstanceId!] = newMemberId;
        if (PendingSync.Remove(old.MemberId))
            PendingSync.Add(newMemberId);
        if (IsLeader(old.MemberId))
            LeaderId = newMemberId;
        return replacement;
    }

    /// <summary>True when a leader is among those who rejoined; elects the first of them if need be.</summary>
    public bool MaybeElectNewJoinedLeader()
    {
        if (LeaderId is null)
            return false;
        if (_members[LeaderId].IsAwaitingJoin)
            return true;
        var joined = _members.Values.FirstOrDefault(member => member.IsAwaitingJoin);
        if (joined is null)
            return false;
        LeaderId = joined.MemberId;
        return true;
    }

    /// <summary>Ends the join phase: a new generation, with members or without.</summary>
    public void InitNextGeneration(long nowMs)
    {
        GenerationId++;
        InitialRebalanceRemainingMs = null;
        NewMemberAdded = false;
        ProtocolName = _members.Count == 0 ? null : SelectProtocol();
        UpdateSubscribedTopics();
        TransitionTo(
            _members.Count == 0 ? ClassicGroupState.Empty : ClassicGroupState.CompletingRebalance,
            nowMs);
    }

    private void UpdateSubscribedTopics() => SubscribedTopics = ConsumerSubscriptions.TopicsOf(this);

    public void AddPendingSync(string memberId) => PendingSync.Add(memberId);

    /// <summary>True when everybody has synced now.</summary>
    public bool RemovePendingSync(string memberId) => PendingSync.Remove(memberId) && PendingSync.Count == 0;

    public void ClearPendingSync() => PendingSync.Clear();

    /// <summary>Lets a JoinGroup wait. An older one of the same member lost its client and is sent away.</summary>
    public void AwaitJoin(ClassicGroupMember member, CoordinatorCall call)
    {
        CompleteJoin(member, ClassicResponses.JoinError(member.MemberId, ErrorCode.RebalanceInProgress), call);
        member.JoinRequestId = call.Context.RequestId;
        _awaitingJoin++;
    }

    /// <summary>Answers the JoinGroup of a member, if one waits.</summary>
    public void CompleteJoin(ClassicGroupMember member, JoinGroupResponse response, CoordinatorCall call)
    {
        if (member.JoinRequestId is not { } requestId)
            return;
        member.JoinRequestId = null;
        _awaitingJoin--;
        call.Complete(requestId, response);
    }

    /// <summary>Answers the SyncGroup of a member, if one waits.</summary>
    public static void CompleteSync(ClassicGroupMember member, SyncGroupResponse response, CoordinatorCall call)
    {
        if (member.SyncRequestId is not { } requestId)
            return;
        member.SyncRequestId = null;
        call.Complete(requestId, response);
    }
}

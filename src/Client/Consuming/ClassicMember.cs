using Platform.Client.Network;

namespace Platform.Client.Consuming;

/// <summary>The identity and the timeouts of a <see cref="ClassicMember"/>.</summary>
internal sealed record ClassicMemberOptions(string GroupId, string ProtocolType, string? InstanceId,
    int SessionTimeoutMs, int RebalanceTimeoutMs, int HeartbeatTimeoutMs);

/// <summary>
/// A member in the classic group protocol: a consumer, a Connect worker or a schema registry. This class sends the
/// requests and tracks the member id and the generation. A subclass encodes the metadata and the assignments.
/// </summary>
internal abstract class ClassicMember(KafkaCluster cluster, ClassicMemberOptions group)
{
    private const int JoinGraceMs = 5_000;

    private readonly Destination _coordinator = Destination.GroupCoordinator(group.GroupId);
    private volatile string _memberId = "";
    private volatile int _generation = -1;

    public string MemberId => _memberId;

    /// <summary>The generation it is a member of, or -1.</summary>
    public int Generation => _generation;

    /// <summary>Whether this member led the last rebalance that it joined.</summary>
    public bool IsLeader { get; private set; }

    protected KafkaCluster Cluster => cluster;

    protected ClassicMemberOptions Group => group;

    /// <summary>Tells the coordinator that the member is alive. The result may require a rejoin.</summary>
    public async Task<ErrorCode> HeartbeatAsync(CancellationToken cancellation)
    {
        var request = new HeartbeatRequest
        {
            GroupId = group.GroupId,
            GenerationId = _generation,
            MemberId = _memberId,
            GroupInstanceId = group.InstanceId,
        };
        var response = await SendAsync(request, group.HeartbeatTimeoutMs, cancellation);
        OnResponse(response.ErrorCode);
        return response.ErrorCode;
    }

    /// <summary>Leaves, so that the group rebalances at once. By default, a static member stays.</summary>
    public async Task LeaveAsync(string reason, GroupMembershipOperation operation, CancellationToken cancellation)
    {
        var memberId = _memberId;
        Reset(keepMemberId: false);
        // The group knows a static member by its instance id, even one that has not joined in this process yet.
        var leaves = group.InstanceId is null ? memberId.Length > 0 : operation == GroupMembershipOperation.LeaveGroup;
        if (!leaves || operation == GroupMembershipOperation.RemainInGroup)
            return;
        await cluster.SendAsync<LeaveGroupResponse>(ApiKey.LeaveGroup, version => version < 3
            ? new LeaveGroupRequest { GroupId = group.GroupId, MemberId = memberId }
            : new LeaveGroupRequest
            {
                GroupId = group.GroupId,
                Members = [new LeaveGroupRequest.MemberIdentity
                {
                    MemberId = memberId, GroupInstanceId = group.InstanceId, Reason = reason,
                }],
            }, _coordinator, default, cancellation);
    }

    /// <summary>Makes the next request look up the coordinator again.</summary>
    public void ForgetCoordinator() => cluster.ForgetCoordinator(_coordinator);

    /// <summary>Offers protocols in the order of preference, and waits for the other members.</summary>
    protected async Task<JoinGroupResponse> JoinGroupAsync(
        List<JoinGroupRequest.JoinGroupRequestProtocol> protocols, CancellationToken cancellation)
    {
        Task<JoinGroupResponse> SendJoinAsync() => SendAsync(new JoinGroupRequest
        {
            GroupId = group.GroupId,
            SessionTimeoutMs = group.SessionTimeoutMs,
            RebalanceTimeoutMs = group.RebalanceTimeoutMs,
            MemberId = _memberId,
            GroupInstanceId = group.InstanceId,
            ProtocolType = group.ProtocolType,
            Protocols = protocols,
        }, group.RebalanceTimeoutMs + JoinGraceMs, cancellation);

        var joined = await SendJoinAsync();
        if (joined.ErrorCode == ErrorCode.MemberIdRequired)
        {
            _memberId = joined.MemberId;
            joined = await SendJoinAsync();
        }
        Check(joined.ErrorCode, "join");
        _memberId = joined.MemberId;
        _generation = joined.GenerationId;
        IsLeader = joined.Leader == joined.MemberId;
        return joined;
    }

    /// <summary>Returns this member's assignment. Only the leader passes assignments.</summary>
    protected async Task<byte[]> SyncGroupAsync(JoinGroupResponse joined,
        IEnumerable<(string MemberId, byte[] Assignment)> assignments, CancellationToken cancellation)
    {
        var request = new SyncGroupRequest
        {
            GroupId = group.GroupId,
            GenerationId = joined.GenerationId,
            MemberId = joined.MemberId,
            GroupInstanceId = group.InstanceId,
            ProtocolType = group.ProtocolType,
            ProtocolName = joined.ProtocolName,
            Assignments = [],
        };
        foreach (var (memberId, assignment) in assignments)
            request.Assignments.Add(new() { MemberId = memberId, Assignment = assignment });
        var response = await SendAsync(request, group.RebalanceTimeoutMs + JoinGraceMs, cancellation);
        Check(response.ErrorCode, "sync");
        return response.Assignment;
    }

    protected async Task<TResponse> SendAsync<TResponse>(IRequest<TResponse> request, int timeoutMs,
        CancellationToken cancellation, ConnectionUse use = ConnectionUse.Coordinator)
        where TResponse : IResponse, new()
    {
        try
        {
            var connection = await ConnectAsync(use, timeoutMs, cancellation);
            return await connection.SendAsync(request, new RequestSettings(timeoutMs), cancellation);
        }
        catch (KafkaException)
        {
            ForgetCoordinator();
            throw;
        }
    }

    /// <summary>Connects to the coordinator. By default, the timeout of the request starts only afterwards.</summary>
    protected virtual async Task<BrokerConnection> ConnectAsync(
        ConnectionUse use, int timeoutMs, CancellationToken cancellation) =>
        await cluster.ConnectAsync(_coordinator, use, cancellation);

    protected void Check(ErrorCode error, string action)
    {
        OnResponse(error);
        KafkaException.ThrowIfError(error, $"{action} group {group.GroupId}");
    }

    private void OnResponse(ErrorCode error)
    {
        if (error is ErrorCode.UnknownMemberId or ErrorCode.IllegalGeneration)
            Reset(keepMemberId: error == ErrorCode.IllegalGeneration);
        else if (error is not (ErrorCode.None or ErrorCode.RebalanceInProgress))
            ForgetCoordinator();
    }

    private void Reset(bool keepMemberId)
    {
        // The id is cleared first, because a thread that sees no generation rejoins with the current id.
        if (!keepMemberId)
            _memberId = "";
        _generation = -1;
    }
}

using System.Text.Json.Serialization;
using Platform.Client.Metadata;
using Platform.Client.Network;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Protocol.Messages;

namespace Platform.Connect.Membership;

/// <summary>What a worker sends when it joins.</summary>
/// <param name="WorkerId">The worker's id.</param>
/// <param name="ConfigOffset">How far it has read the config topic. The coordinator rebalances only if a member's metadata has changed.</param>
/// <param name="Items">What it runs.</param>
internal sealed record JoinMetadata(string WorkerId, long ConfigOffset, IReadOnlyList<WorkItem> Items);

[JsonSerializable(typeof(JoinMetadata))]
[JsonSerializable(typeof(Assignment))]
internal sealed partial class GroupJson : JsonSerializerContext;

/// <summary>The requests of a worker to its group coordinator, in the classic group protocol.</summary>
/// <param name="options">The options of the client.</param>
/// <param name="config">The worker's configs.</param>
/// <param name="instanceId">Makes the worker a static member, or null.</param>
internal sealed class WorkerGroup(ClientOptions options, WorkerConfig config, string? instanceId) : IAsyncDisposable
{
    private const string ProtocolType = "connect";

    // Java workers offer other names, so the coordinator rejects a mixed group.
    private const string ProtocolName = "platform-v1";
    private const int JoinGraceMs = 5_000;

    private readonly KafkaCluster _cluster = new(options);
    private readonly string _groupId = config.Get(DistributedKeys.GroupId);
    private readonly int _sessionTimeoutMs = config.Get(DistributedKeys.SessionTimeoutMs);
    private readonly int _rebalanceTimeoutMs = config.Get(DistributedKeys.RebalanceTimeoutMs);

    public string MemberId { get; private set; } = "";

    public int Generation { get; private set; } = -1;

    public bool IsLeader { get; private set; }

    private Destination Coordinator => Destination.GroupCoordinator(_groupId);

    /// <summary>Takes part in a rebalance. <paramref name="assign"/> is called if this worker is its leader.</summary>
    public async Task<Assignment> JoinAsync(JoinMetadata metadata, Func<IReadOnlyList<WorkerLoad>, Task<Assignment>> assign, CancellationToken cancellation)
    {
        var joined = await SendJoinAsync(metadata, cancellation);
        if (joined.ErrorCode == ErrorCode.MemberIdRequired)
        {
            MemberId = joined.MemberId;
            joined = await SendJoinAsync(metadata, cancellation);
        }
        Check(joined.ErrorCode);
        MemberId = joined.MemberId;
        Generation = joined.GenerationId;
        IsLeader = joined.Leader == MemberId;

        var sync = new SyncGroupRequest
        {
            GroupId = _groupId,
            GenerationId = Generation,
            MemberId = MemberId,
            GroupInstanceId = instanceId,
            ProtocolType = ProtocolType,
            ProtocolName = ProtocolName,
        };
        if (IsLeader && !joined.SkipAssignment)
        {
            var assignment = JsonSerializer.SerializeToUtf8Bytes(await assign([.. joined.Members.Select(LoadOf)]), GroupJson.Default.Assignment);
            sync.Assignments =
                [.. joined.Members.Select(member => new SyncGroupRequest.SyncGroupRequestAssignment { MemberId = member.MemberId, Assignment = assignment })];
        }
        var synced = await SendAsync(sync, _rebalanceTimeoutMs + JoinGraceMs, cancellation);
        Check(synced.ErrorCode);
        return JsonSerializer.Deserialize(synced.Assignment.AsSpan(), GroupJson.Default.Assignment)!;
    }

    public async Task HeartbeatAsync(CancellationToken cancellation)
    {
        var request = new HeartbeatRequest { GroupId = _groupId, GenerationId = Generation, MemberId = MemberId, GroupInstanceId = instanceId };
        // A coordinator that hangs must leave time to find its successor within the session.
        Check((await SendAsync(request, _sessionTimeoutMs / 3, cancellation)).ErrorCode);
    }

    public async Task LeaveAsync(CancellationToken cancellation)
    {
        if (MemberId.Length == 0)
            return;
        var member = new LeaveGroupRequest.MemberIdentity { MemberId = MemberId, GroupInstanceId = instanceId, Reason = "the worker is stopping" };
        await SendAsync(new LeaveGroupRequest { GroupId = _groupId, Members = [member] }, _sessionTimeoutMs, cancellation);
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    private static WorkerLoad LoadOf(JoinGroupResponse.JoinGroupResponseMember member)
    {
        var metadata = JsonSerializer.Deserialize(member.Metadata.AsSpan(), GroupJson.Default.JoinMetadata)!;
        return new WorkerLoad(member.MemberId, metadata.WorkerId, metadata.Items);
    }

    private Task<JoinGroupResponse> SendJoinAsync(JoinMetadata metadata, CancellationToken cancellation) => SendAsync(new JoinGroupRequest
    {
        GroupId = _groupId,
        SessionTimeoutMs = _sessionTimeoutMs,
        RebalanceTimeoutMs = _rebalanceTimeoutMs,
        MemberId = MemberId,
        GroupInstanceId = instanceId,
        ProtocolType = ProtocolType,
        Protocols = [new() { Name = ProtocolName, Metadata = JsonSerializer.SerializeToUtf8Bytes(metadata, GroupJson.Default.JoinMetadata) }],
    }, _rebalanceTimeoutMs + JoinGraceMs, cancellation);

    private async Task<TResponse> SendAsync<TResponse>(IRequest<TResponse> request, int timeoutMs, CancellationToken cancellation)
        where TResponse : IResponse, new()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(timeoutMs), options.TimeProvider);
        using var connecting = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            var connection = await _cluster.ConnectAsync(Coordinator, ConnectionUse.Coordinator, connecting.Token);
            return await connection.SendAsync(request, new RequestSettings(timeoutMs), cancellation);
        }
        catch (Exception error) when (error is KafkaException || (error is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            _cluster.ForgetCoordinator(Coordinator);
            throw Explain(error as KafkaException ?? new KafkaException(ErrorCode.RequestTimedOut));
        }
    }

    private void Check(ErrorCode code)
    {
        if (code == ErrorCode.None)
            return;
        if (code == ErrorCode.UnknownMemberId)
            MemberId = "";
        if (code is ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable)
            _cluster.ForgetCoordinator(Coordinator);
        throw Explain(KafkaException.For(code, $"group {_groupId}"));
    }

    private Exception Explain(KafkaException error) => error.Code switch
    {
        ErrorCode.GroupAuthorizationFailed => AccessDenial.Explain(error, options, $"Read on the group '{_groupId}'"),
        ErrorCode.InvalidSessionTimeout => new ConnectException(
            $"session.timeout.ms={_sessionTimeoutMs} is outside the brokers' group.min.session.timeout.ms and group.max.session.timeout.ms.", error),
        ErrorCode.InconsistentGroupProtocol => new KafkaException(error.Code,
            $"The group '{_groupId}' has consumers or Apache Kafka workers, which cannot share it with this worker. Stop them, or change group.id."),
        _ => error,
    };
}

using System.Text.Json.Serialization;
using Platform.Client.Consuming;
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
internal sealed class WorkerGroup(ClientOptions options, WorkerConfig config, string? instanceId)
    : ClassicMember(new KafkaCluster(options), GroupOf(config, instanceId)), IAsyncDisposable
{
    // Java workers offer other names, so the coordinator rejects a mixed group.
    private const string ProtocolName = "platform-v1";

    /// <summary>Takes part in a rebalance. <paramref name="assign"/> is called if this worker is its leader.</summary>
    public async Task<Assignment> JoinAsync(JoinMetadata metadata, Func<IReadOnlyList<WorkerLoad>, Task<Assignment>> assign, CancellationToken cancellation)
    {
        var own = JsonSerializer.SerializeToUtf8Bytes(metadata, GroupJson.Default.JoinMetadata);
        var joined = await JoinGroupAsync([new() { Name = ProtocolName, Metadata = own }], cancellation);
        IEnumerable<(string, byte[])> assignments = [];
        if (IsLeader && !joined.SkipAssignment)
        {
            var assignment = await assign([.. joined.Members.Select(LoadOf)]);
            var encoded = JsonSerializer.SerializeToUtf8Bytes(assignment, GroupJson.Default.Assignment);
            assignments = joined.Members.Select(member => (member.MemberId, encoded));
        }
        var synced = await SyncGroupAsync(joined, assignments, cancellation);
        return JsonSerializer.Deserialize(synced, GroupJson.Default.Assignment)!;
    }

    /// <summary>Sends a heartbeat, and throws unless the worker is in the current generation.</summary>
    public async Task ConfirmAsync(CancellationToken cancellation) =>
        KafkaException.ThrowIfError(await HeartbeatAsync(cancellation), $"group {Group.GroupId}");

    public Task LeaveAsync(CancellationToken cancellation) => MemberId.Length == 0
        ? Task.CompletedTask
        : LeaveAsync("the worker is stopping", GroupMembershipOperation.LeaveGroup, cancellation);

    /// <summary>Adds the remedy to the errors that a config or an ACL causes.</summary>
    public Exception Explain(KafkaException error) => error.Code switch
    {
        ErrorCode.GroupAuthorizationFailed => AccessDenial.Explain(error, options, $"Read on the group '{Group.GroupId}'"),
        ErrorCode.InvalidSessionTimeout => new ConnectException(
            $"session.timeout.ms={Group.SessionTimeoutMs} is outside the brokers' group.min.session.timeout.ms and group.max.session.timeout.ms.", error),
        ErrorCode.InconsistentGroupProtocol => new KafkaException(error.Code,
            $"The group '{Group.GroupId}' has consumers or Apache Kafka workers, which cannot share it with this worker. Stop them, or change group.id."),
        _ => error,
    };

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();

    // A worker must notice within its session that the coordinator is unreachable, and stop its tasks.
    protected override async Task<BrokerConnection> ConnectAsync(
        ConnectionUse use, int timeoutMs, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMilliseconds(timeoutMs), options.TimeProvider);
        using var connecting = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            return await base.ConnectAsync(use, timeoutMs, connecting.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new KafkaException(ErrorCode.RequestTimedOut);
        }
    }

    private static ClassicMemberOptions GroupOf(WorkerConfig config, string? instanceId)
    {
        var sessionTimeoutMs = config.Get(DistributedKeys.SessionTimeoutMs);
        // A coordinator that hangs must leave time to find its successor within the session.
        return new(config.Get(DistributedKeys.GroupId), "connect", instanceId, sessionTimeoutMs,
            config.Get(DistributedKeys.RebalanceTimeoutMs), HeartbeatTimeoutMs: sessionTimeoutMs / 3);
    }

    private static WorkerLoad LoadOf(JoinGroupResponse.JoinGroupResponseMember member)
    {
        var metadata = JsonSerializer.Deserialize(member.Metadata.AsSpan(), GroupJson.Default.JoinMetadata)!;
        return new WorkerLoad(member.MemberId, metadata.WorkerId, metadata.Items);
    }
}

using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client;
using Platform.Client.Consuming.Membership;
using Platform.Client.Metadata;

namespace Platform.Api.RestProxy.Reading;

/// <summary>The partitions of a polling member, and how long it may wait before its next heartbeat.</summary>
internal sealed record PolledAssignment(GroupMemberId Member, IReadOnlyList<int> Partitions, int HeartbeatIntervalMs);

/// <summary>
/// A group member that no proxy holds. With KIP-848 a member is only an id, an epoch and its partitions, which travel in
/// the position. Each poll sends the member's heartbeat, from whichever proxy gets the request.
/// </summary>
internal sealed class PollingMember(ClusterGateway gateway, string group, TopicMetadata topic, string memberId)
{
    private const string IdPrefix = "rest.";
    private const int JoinEpoch = 0;
    private const int LeaveEpoch = -1;

    // Being fenced, leaving, joining and giving up partitions take one heartbeat each.
    private const int MaxHeartbeats = 6;

    private readonly ConsumerProtocol _protocol = new(gateway.Consumer with { GroupId = group }, gateway.Admin.Cluster);

    /// <summary>A member has one subscription, so a name that polls two topics is two members.</summary>
    public static string IdOf(string name, string topic) => $"{IdPrefix}{name}@{topic}";

    /// <summary>The position of such a member has only its own partitions. That of a stream has all.</summary>
    public static bool IsPolling(GroupMemberId member) => member.Id.StartsWith(IdPrefix, StringComparison.Ordinal);

    /// <summary>Sends a heartbeat. The partitions that the coordinator revokes are given up at once.</summary>
    public async Task<PolledAssignment> HeartbeatAsync(PolledAssignment? last, CancellationToken cancellation)
    {
        var (epoch, owned) = last is null ? (JoinEpoch, []) : (last.Member.Epoch, last.Partitions);
        for (var sent = 0; sent < MaxHeartbeats; sent++)
        {
            var sign = new SignOfLife(memberId, epoch, [topic.Name], [.. owned.Select(partition => (topic.Id, partition))]);
            var response = await SendAsync(sign, cancellation);
            if (response.Error is ErrorCode.FencedMemberEpoch or ErrorCode.UnknownMemberId or ErrorCode.GroupIdNotFound
                && (epoch != JoinEpoch || response.Error == ErrorCode.FencedMemberEpoch))
            {
                // Some versions of Apache Kafka do not let a known member join again.
                if (epoch == JoinEpoch)
                    await LeaveAsync(cancellation);
                (epoch, owned) = (JoinEpoch, []);
                continue;
            }
            KafkaException.ThrowIfError(response.Error, $"group {group}", response.Message);
            var assigned = response.Assignment?.Where(one => one.TopicId == topic.Id).Select(one => one.Partition).ToList();
            var hasRevoked = assigned is not null && owned.Except(assigned).Any();
            (epoch, owned) = (response.Epoch, assigned ?? owned);
            if (!hasRevoked)
                return new PolledAssignment(new GroupMemberId(memberId, epoch), owned, response.IntervalMs);
        }
        throw new ProblemException(50301, $"The assignment of group {group} keeps changing. Give each worker its own member name.");
    }

    public Task LeaveAsync(CancellationToken cancellation) => SendAsync(new SignOfLife(memberId, LeaveEpoch), cancellation);

    private Task<CoordinatorAnswer> SendAsync(SignOfLife sign, CancellationToken cancellation) =>
        gateway.Admin.Cluster.RetryAsync(async token =>
        {
            var response = await _protocol.SendAsync(sign, token);
            return response.Error.IsRetriable() ? throw KafkaException.For(response.Error, $"group {group}") : response;
        }, cancellation);
}

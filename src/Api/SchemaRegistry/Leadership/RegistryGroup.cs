using Platform.Client;
using Platform.Client.Consuming;
using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Api.SchemaRegistry.Leadership;

/// <summary>A registry that was found in the group.</summary>
internal sealed record RegistryMember(string MemberId, RegistryIdentity Identity);

/// <summary>
/// The requests of a member of the registries' group: Kafka's classic group protocol with the protocol type "sr", so
/// that the group coordinator of any Kafka cluster runs the election.
/// </summary>
internal sealed class RegistryGroup(KafkaCluster cluster, string groupId) : ClassicMember(cluster, new(
    groupId, "sr", InstanceId: null, SessionTimeoutMs, RebalanceTimeoutMs: SessionTimeoutMs, ShortTimeoutMs))
{
    /// <summary>
    /// After how long without a heartbeat the coordinator drops a member: the least that brokers allow by default.
    /// </summary>
    public const int SessionTimeoutMs = 6_000;

    private const string ProtocolName = "v0";
    private const int ShortTimeoutMs = 2_000;

    /// <summary>Joins, elects when the coordinator asks for it, and returns who was elected.</summary>
    /// <exception cref="KafkaException">The group is in motion, or its coordinator is; to be tried again.</exception>
    public async Task<RegistryAssignment> JoinAsync(RegistryIdentity me, CancellationToken cancellation)
    {
        var joined = await JoinGroupAsync([new() { Name = ProtocolName, Metadata = me.Encode() }], cancellation);
        var elected = IsLeader ? Elect(joined) : null;
        var assignments = elected is null ? [] : joined.Members.Select(member => (member.MemberId, elected));
        return RegistryAssignment.Decode(await SyncGroupAsync(joined, assignments, cancellation))
            ?? throw new KafkaException(ErrorCode.InconsistentGroupProtocol,
                $"group {Group.GroupId}: the assignment is not a schema registry assignment");
    }

    /// <summary>The members of the group as its coordinator knows them.</summary>
    public async Task<IReadOnlyList<RegistryMember>> MembersAsync(CancellationToken cancellation)
    {
        var answer = await SendAsync(
            new DescribeGroupsRequest { Groups = [Group.GroupId] }, ShortTimeoutMs, cancellation, ConnectionUse.General);
        Check(answer.Groups[0].ErrorCode == ErrorCode.GroupIdNotFound ? ErrorCode.None : answer.Groups[0].ErrorCode,
            "describe");
        return [.. answer.Groups[0].Members
            .Select(member => (member.MemberId, Identity: RegistryIdentity.Decode(member.MemberMetadata)))
            .Where(member => member.Identity is not null)
            .Select(member => new RegistryMember(member.MemberId, member.Identity!))];
    }

    /// <summary>Removes members, itself or ones that are known to be gone (KIP-345 lets anybody do it).</summary>
    public async Task RemoveAsync(IReadOnlyList<string> memberIds, string reason, CancellationToken cancellation)
    {
        var answer = await SendAsync(new LeaveGroupRequest
        {
            GroupId = Group.GroupId,
            Members = [.. memberIds.Select(
                id => new LeaveGroupRequest.MemberIdentity { MemberId = id, Reason = reason })],
        }, ShortTimeoutMs, cancellation, ConnectionUse.General);
        Check(answer.ErrorCode, "leave");
    }

    private static byte[] Elect(JoinGroupResponse joined) => RegistryAssignment.Elect(joined.Members
        .Select(member => (member.MemberId, RegistryIdentity.Decode(member.Metadata)))
        .Where(member => member.Item2 is not null).Select(member => (member.MemberId, member.Item2!))).Encode();
}

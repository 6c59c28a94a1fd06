using Platform.Cluster.Configuration;
using Platform.Cluster.Groups.Consumer;
using Platform.Cluster.Groups.Modern;

namespace Platform.Cluster.Groups.Streams;

/// <summary>What a heartbeat must and must not say, and whether somebody is who it says.</summary>
internal static class StreamsForm
{
    public static Refusal? Problem(GroupShardState shard, StreamsGroupHeartbeatRequest request)
    {
        if (!shard.Options.Protocols.Contains(ModernGroup.Streams))
            return new(ErrorCode.UnsupportedVersion,
                $"The streams group protocol (KIP-1071) is disabled. Add streams to {BrokerConfigs.GroupCoordinatorRebalanceProtocols.Name}.");
        return Missing(request) is { } missing ? new(ErrorCode.InvalidRequest, missing)
            : request.Topology is { } topology && Wrong(topology) is { } wrong ? new(ErrorCode.StreamsInvalidTopology, wrong) : null;
    }

    public static Refusal? Problem(GroupShardState shard, StreamsGroup group, StreamsMember? known, StreamsGroupHeartbeatRequest request)
    {
        var instance = request.InstanceId is { } id ? group.Instance(id) : null;
        if (instance is not null && instance.Id != request.MemberId && !(request.MemberEpoch == 0 && instance.Epoch == ConsumerMember.AwayEpoch))
            return request.MemberEpoch == 0
                ? new(ErrorCode.UnreleasedInstanceId, $"The instance id {request.InstanceId} is owned by member {instance.Id}.")
                : new(ErrorCode.FencedInstanceId, $"The member with instance id {request.InstanceId} was fenced by member {instance.Id}.");
        if (request.MemberEpoch == 0)
            return known is not null || instance is not null || group.Members.Count < shard.Options.StreamsMaxSize ? null
                : new(ErrorCode.GroupMaxSizeReached, $"The streams group has reached its maximum capacity of {shard.Options.StreamsMaxSize} members.");
        if (known is null)
            return new(ErrorCode.UnknownMemberId, $"Member {request.MemberId} is not a member of group {group.GroupId}.");
        return request.MemberEpoch < 0 || request.MemberEpoch == known.Epoch || IsRepeated(known, request) ? null
            : new(ErrorCode.FencedMemberEpoch, $"The streams group member has a {(request.MemberEpoch > known.Epoch ? "greater" : "smaller")} member epoch "
                + $"({request.MemberEpoch}) than the one known by the group coordinator ({known.Epoch}). The member must abandon all its tasks and rejoin.");
    }

    // Whose last answer was lost says the epoch before, and has not yet got what it was given with it.
    private static bool IsRepeated(StreamsMember known, StreamsGroupHeartbeatRequest request) => request.MemberEpoch == known.PreviousEpoch
        && known.Epoch > 0 && StreamsBeat.Owned(request) is { } owned && owned.Except(known.Assigned).IsEmpty;

    private static string? Missing(StreamsGroupHeartbeatRequest request) => request switch
    {
        { GroupId.Length: 0 } => "GroupId can't be empty.",
        { MemberId.Length: 0 } => "MemberId can't be empty.",
        { InstanceId.Length: 0 } => "InstanceId can't be empty.",
        { RackId.Length: 0 } => "RackId can't be empty.",
        { MemberEpoch: < ConsumerMember.AwayEpoch } => $"MemberEpoch is {request.MemberEpoch}, but must be greater than or equal to -2.",
        { MemberEpoch: ConsumerMember.AwayEpoch, InstanceId: null } => "InstanceId can't be null.",
        { MemberEpoch: 0, RebalanceTimeoutMs: -1 } => "RebalanceTimeoutMs must be provided in first request.",
        { MemberEpoch: 0, Topology: null } => "Topology must be non-null when (re-)joining.",
        { MemberEpoch: 0, ProcessId: null } => "ProcessId must be non-null when (re-)joining.",
        { MemberEpoch: 0, ActiveTasks: null or { Count: > 0 } } => "ActiveTasks must be empty when (re-)joining.",
        { MemberEpoch: 0, StandbyTasks: null or { Count: > 0 } } => "StandbyTasks must be empty when (re-)joining.",
        { MemberEpoch: 0, WarmupTasks: null or { Count: > 0 } } => "WarmupTasks must be empty when (re-)joining.",
        { Topology.Subtopologies: { } parts } when parts.Exists(static part => part.SourceTopicRegex.Count > 0) =>
            "Regular expressions for source topics are not supported yet.",
        { MemberEpoch: not 0, Topology: not null } => "Topology can only be provided when (re-)joining.",
        { ActiveTasks: null, StandbyTasks: null, WarmupTasks: null } or { ActiveTasks: not null, StandbyTasks: not null, WarmupTasks: not null } => null,
        { MemberEpoch: not 0 } => "If one task-type is non-null, all must be non-null.",
        _ => null,
    };

    private static string? Wrong(StreamsGroupHeartbeatRequest.TopologyData topology)
    {
        foreach (var part in topology.Subtopologies)
            if (part.StateChangelogTopics.Find(static topic => topic.Partitions != 0) is { } changelog)
                return $"Changelog topic {changelog.Name} must have an undefined partition count, but it is set to {changelog.Partitions}.";
            else if (part.CopartitionGroups.Exists(group => group.SourceTopics.Exists(place => place < 0 || place >= part.SourceTopics.Count)
                || group.RepartitionSourceTopics.Exists(place => place < 0 || place >= part.RepartitionSourceTopics.Count)))
                return $"A copartition group of subtopology {part.SubtopologyId} refers to a topic that is not in the subtopology.";
        return topology.Subtopologies.DistinctBy(static part => part.SubtopologyId).Count() == topology.Subtopologies.Count ? null
            : "Two subtopologies have the same id.";
    }
}

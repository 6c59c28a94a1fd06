using Platform.Cluster.Configuration;
using Platform.Cluster.Groups.Consumer.Patterns;
using Platform.Cluster.Groups.Modern;

namespace Platform.Cluster.Groups.Consumer;

/// <summary>What a heartbeat must and must not say, whatever the group is like.</summary>
internal static class HeartbeatForm
{
    private const short OwnIdVersion = 1;

    public static Refusal? Problem(GroupShardState shard, ConsumerGroupHeartbeatRequest request, short version)
    {
        if (!shard.Options.Protocols.Contains(ModernGroup.Consumer))
            return new(ErrorCode.UnsupportedVersion,
                $"The consumer group protocol (KIP-848) is disabled. Add consumer to {BrokerConfigs.GroupCoordinatorRebalanceProtocols.Name}.");
        if (request.ServerAssignor is { } assignor && !shard.Options.ConsumerAssignors.Contains(assignor))
            return new(ErrorCode.UnsupportedAssignor,
                $"ServerAssignor {assignor} is not supported. Supported assignors: {string.Join(", ", shard.Options.ConsumerAssignors)}.");
        if (Missing(request, version) is { } missing)
            return new(ErrorCode.InvalidRequest, missing);
        return request.SubscribedTopicRegex is { Length: > 0 } pattern ? ProblemOf(pattern) : null;
    }

    private static string? Missing(ConsumerGroupHeartbeatRequest request, short version) => request switch
    {
        { GroupId.Length: 0 } => "GroupId can't be empty.",
        { InstanceId.Length: 0 } => "InstanceId can't be empty.",
        { RackId.Length: 0 } => "RackId can't be empty.",
        { MemberEpoch: < ConsumerMember.AwayEpoch } => "MemberEpoch is invalid.",
        { MemberEpoch: ConsumerMember.AwayEpoch, InstanceId: null } => "InstanceId can't be null.",
        { MemberId.Length: 0 } when request.MemberEpoch != 0 || version >= OwnIdVersion => "MemberId can't be empty.",
        { MemberEpoch: 0, RebalanceTimeoutMs: -1 } => "RebalanceTimeoutMs must be provided in first request.",
        { MemberEpoch: 0, TopicPartitions: null or { Count: > 0 } } => "TopicPartitions must be empty when (re-)joining.",
        { MemberEpoch: 0, SubscribedTopicNames: null, SubscribedTopicRegex: null } =>
            "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.",
        _ => null,
    };

    private static Refusal? ProblemOf(string pattern)
    {
        try
        {
            _ = Re2Pattern.Compile(pattern);
            return null;
        }
        catch (ArgumentException e)
        {
            return new(ErrorCode.InvalidRegularExpression,
                $"SubscribedTopicRegex `{pattern}` is not a valid regular expression: {e.Message}. Use RE2 syntax.");
        }
    }
}

using Platform.Broker.Network;
using Platform.Broker.Security;

namespace Platform.Broker.Auditing;

internal sealed partial class AuditRules
{
    private void AddGroups()
    {
        Add<DeleteGroupsRequest, DeleteGroupsResponse>(
            static (request, _) => request.GroupsNames.Select(group => OfGroup(group, "delete the group", group)),
            static response => response.Results.Select(group => new ChangeOutcome(group.GroupId, group.ErrorCode)));
        Add<OffsetDeleteRequest, OffsetDeleteResponse>(
            static (request, _) => request.Topics.SelectMany(topic => topic.Partitions.Select(one =>
                OfGroup(Key(topic.Name, one.PartitionIndex), "delete the offsets", request.GroupId, topic.Name,
                    $"-{one.PartitionIndex}"))),
            static response => Whole(response.ErrorCode, response.Topics.SelectMany(topic => topic.Partitions
                .Select(one => new ChangeOutcome(Key(topic.Name, one.PartitionIndex), one.ErrorCode)))));
        Add<OffsetCommitRequest, OffsetCommitResponse>(
            (request, context) => IsReset(request, context.Connection) ? Resets(request) : null,
            static response => response.Topics.SelectMany(topic => topic.Partitions.SelectMany(one =>
                new ChangeOutcome[]
                {
                    new(Key(topic.Name, one.PartitionIndex), one.ErrorCode),
                    new((topic.TopicId, one.PartitionIndex), one.ErrorCode),
                })),
            ExpectRetry);
        Add<DescribeGroupsRequest, DescribeGroupsResponse>(MarkAdminClient, static _ => []);
        Add<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(MarkAdminClient, static _ => []);
    }

    private static AuditedChange[]? MarkAdminClient(IRequest request, RequestContext context)
    {
        context.Connection.HasDescribedGroups = true;
        return null;
    }

    // The protocol has no request for a reset. An admin tool commits without a member id, and so does a consumer that
    // uses assign(). The tools check first that the group is inactive, while such a consumer commits again and again,
    // and usually with the leader epochs of its records.
    private static bool IsReset(OffsetCommitRequest request, ConnectionContext connection)
    {
        if (request.GenerationIdOrMemberEpoch >= 0)
            return false;
        if (connection.HasDescribedGroups)
            return true;
        if (request.Topics.Exists(static topic => topic.Partitions.Exists(static one => one.CommittedLeaderEpoch >= 0)))
            return false;
        var isRepeated = connection.LastCommittedGroup == request.GroupId;
        connection.LastCommittedGroup = request.GroupId;
        return !isRepeated;
    }

    // The retry of a reset must not count as a consumer's next commit.
    private static void ExpectRetry(OffsetCommitResponse response, ConnectionContext connection)
    {
        if (response.Topics.Exists(static topic => topic.Partitions.Exists(static one => one.ErrorCode
            is ErrorCode.CoordinatorLoadInProgress or ErrorCode.CoordinatorNotAvailable or ErrorCode.NotCoordinator)))
            connection.LastCommittedGroup = null;
    }

    private IEnumerable<AuditedChange> Resets(OffsetCommitRequest request) =>
        from topic in request.Topics
        let hasId = topic.TopicId != Uuid.Zero
        let name = hasId ? TopicName(topic.TopicId) : topic.Name
        from one in topic.Partitions
        let key = hasId ? (object)(topic.TopicId, one.PartitionIndex) : Key(name, one.PartitionIndex)
        select OfGroup(key, "reset the offsets", request.GroupId, name,
            $"-{one.PartitionIndex} to {one.CommittedOffset}");

    private void AddShareGroups()
    {
        Add<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(
            static (request, _) => request.Topics.SelectMany(topic => topic.Partitions.Select(one =>
                OfGroup(Key(topic.TopicName, one.PartitionIndex), "reset the offsets", request.GroupId, topic.TopicName,
                    $"-{one.PartitionIndex} to {one.StartOffset}"))),
            static response => Whole(response.ErrorCode, response.Responses.SelectMany(topic => topic.Partitions
                .Select(one => new ChangeOutcome(Key(topic.TopicName, one.PartitionIndex), one.ErrorCode)))));
        Add<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(
            static (request, _) => request.Topics.Select(topic =>
                OfGroup(topic.TopicName, "delete the offsets", request.GroupId, topic.TopicName)),
            static response => Whole(response.ErrorCode,
                response.Responses.Select(topic => new ChangeOutcome(topic.TopicName, topic.ErrorCode))));
    }

    private static AuditedChange OfGroup(
        object key, string operation, string group, string? topic = null, string afterTopic = "") =>
        new(key, operation, group, NodeAuditLog.Name(topic ?? "") + afterTopic,
            Needed.Group(AclOperation.Describe, group), topic);
}

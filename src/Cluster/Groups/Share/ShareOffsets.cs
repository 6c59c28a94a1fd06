using Platform.Cluster.Coordination;
using Platform.Cluster.Groups.Modern;

namespace Platform.Cluster.Groups.Share;

/// <summary>
/// The coordinator's part in the offsets of share groups (keys 90 to 92): which topics a group has offsets of, and whether they may be changed. The
/// offsets themselves are with the share coordinators, whom the broker asks.
/// </summary>
internal static class ShareOffsets
{
    private const long Unknown = -1;

    /// <summary>Names the topics and partitions of one group; all, when the request names none.</summary>
    public static void Describe(GroupShardState shard, DescribeShareGroupOffsetsRequest request, CoordinatorCall call)
    {
        var asked = request.Groups[0];
        // A group that there is none of has no offsets, which is no error: somebody may be about to set some.
        var known = (shard.FindModern(asked.GroupId) as ShareGroup)?.Topics ?? [];
        call.Respond(new DescribeShareGroupOffsetsResponse
        {
            Groups = [new()
            {
                GroupId = asked.GroupId,
                Topics = asked.Topics?.ConvertAll(topic => Topic(topic.TopicName, shard.Metadata.Find(topic.TopicName)?.Id ?? Uuid.Zero, topic.Partitions))
                    ?? [.. known.Where(topic => shard.Metadata.Find(topic.Id) is not null)
                        .Select(static topic => Topic(topic.Name, topic.Id, topic.Partitions))],
            }],
        });
    }

    /// <summary>Says whether offsets may be set, and remembers the topics that get some. A group that there is none of begins with them.</summary>
    public static void Alter(GroupShardState shard, AlterShareGroupOffsetsRequest request, CoordinatorCall call)
    {
        var response = new AlterShareGroupOffsetsResponse();
        var group = shard.GroupIds.Contains(request.GroupId) ? shard.FindModern(request.GroupId) as ShareGroup : new ShareGroup(request.GroupId);
        if (Refuse(shard, request.GroupId, group) is { } refusal)
            (response.ErrorCode, response.ErrorMessage) = refusal;
        else
            response.Responses = request.Topics.ConvertAll(topic => Alter(shard.Metadata.Find(topic.TopicName), topic));
        var known = response.Responses.Where(static topic => topic.TopicId != Uuid.Zero).Select(static topic => new SharedTopic(topic.TopicId, topic.TopicName,
            [.. topic.Partitions.Where(static partition => partition.ErrorCode == ErrorCode.None).Select(static partition => partition.PartitionIndex)]));
        if (group is not null && known.Any())
            call.Append(ShareRecords.Topics(group.GroupId, Merge(group.Topics, known)));
        call.Respond(response);
    }

    /// <summary>Forgets topics whose offsets are deleted already.</summary>
    public static void Delete(GroupShardState shard, DeleteShareGroupOffsetsRequest request, CoordinatorCall call)
    {
        var response = new DeleteShareGroupOffsetsResponse();
        var group = shard.FindModern(request.GroupId) as ShareGroup;
        if (Refuse(shard, request.GroupId, group) is { } refusal)
            (response.ErrorCode, response.ErrorMessage) = refusal;
        else
            response.Responses = request.Topics.ConvertAll(topic => Find(shard, group!, topic.TopicName) is { } found
                ? new DeleteShareGroupOffsetsResponse.DeleteShareGroupOffsetsResponseTopic { TopicName = found.Name, TopicId = found.Id }
                : new()
                {
                    TopicName = topic.TopicName,
                    ErrorCode = ErrorCode.UnknownTopicOrPartition,
                    ErrorMessage = $"The group has no offsets for {topic.TopicName}.",
                });
        if (response.Responses.Exists(static topic => topic.ErrorCode == ErrorCode.None))
            call.Append(ShareRecords.Topics(request.GroupId, group!.Topics.Where(known => !response.Responses.Exists(topic => topic.TopicId == known.Id))));
        call.Respond(response);
    }

    // The group may still list a deleted topic of the same name.
    private static SharedTopic? Find(GroupShardState shard, ShareGroup group, string name) =>
        group.Topics.Where(known => known.Name == name).MaxBy(known => shard.Metadata.Find(known.Id) is not null);

    private static (ErrorCode, string)? Refuse(GroupShardState shard, string groupId, ShareGroup? group) =>
        group is null ? (ErrorCode.GroupIdNotFound, shard.WhyNot(ModernGroup.Share, groupId))
        : group.HasMembers ? (ErrorCode.NonEmptyGroup, $"Group {groupId} has active members. Stop them first.")
        : null;

    private static AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponseTopic Alter(
        TopicFacts? topic, AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic asked) => new()
        {
            TopicName = asked.TopicName,
            TopicId = topic?.Id ?? Uuid.Zero,
            Partitions = asked.Partitions.ConvertAll(partition => new AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponsePartition
            {
                PartitionIndex = partition.PartitionIndex,
                ErrorCode = partition.PartitionIndex >= 0 && partition.PartitionIndex < (topic?.Partitions ?? 0)
                    ? ErrorCode.None : ErrorCode.UnknownTopicOrPartition,
            }),
        };

    private static IEnumerable<SharedTopic> Merge(IReadOnlyList<SharedTopic> known, IEnumerable<SharedTopic> more) => known.Concat(more)
        .GroupBy(static topic => topic.Id)
        .Select(static topic => topic.First() with { Partitions = [.. topic.SelectMany(static one => one.Partitions).Distinct().Order()] });

    private static DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseTopic Topic(string name, Uuid id, IEnumerable<int> partitions) => new()
    {
        TopicName = name,
        TopicId = id,
        Partitions = [.. partitions.Select(static partition => new DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition
        {
            PartitionIndex = partition,
            StartOffset = Unknown,
            LeaderEpoch = -1,
        })],
    };
}

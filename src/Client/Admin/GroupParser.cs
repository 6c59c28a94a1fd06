using Platform.Client.Metadata;

namespace Platform.Client.Admin;

/// <summary>Turns what coordinators say about groups into descriptions.</summary>
internal static class GroupParser
{
    private const sbyte ClassicMember = 0;

    public static GroupDescription Classic(DescribeGroupsResponse.DescribedGroup group, int coordinatorId) => new(
        group.GroupId, group.GroupState, group.ProtocolType, group.ProtocolData,
        [.. group.Members.Select(member => new GroupMember(
            member.MemberId, member.GroupInstanceId, member.ClientId, member.ClientHost,
            group.ProtocolType == "consumer" ? Assignment(member.MemberAssignment) : []))],
        coordinatorId, group.ErrorCode, group.ErrorMessage)
    {
        IsClassic = true,
    };

    public static GroupDescription Consumer(
        ConsumerGroupDescribeResponse.DescribedGroup group, int coordinatorId) => new(
        group.GroupId, group.GroupState, "consumer", group.AssignorName,
        [.. group.Members.Select(member => new GroupMember(
            member.MemberId, member.InstanceId, member.ClientId, member.ClientHost,
            [.. member.Assignment.TopicPartitions.SelectMany(topic =>
                topic.Partitions.Select(partition => new TopicPartition(topic.TopicName, partition)))]) { Epoch = member.MemberEpoch })],
        coordinatorId, group.ErrorCode, group.ErrorMessage)
        {
            Epoch = group.GroupEpoch,
            IsMixed = group.Members.Any(member => member.MemberType == ClassicMember),
        };

    public static GroupDescription Share(ShareGroupDescribeResponse.DescribedGroup group, int coordinatorId) => new(
        group.GroupId, group.GroupState, GroupDescription.Share, group.AssignorName,
        [.. group.Members.Select(static member => new GroupMember(member.MemberId, null, member.ClientId, member.ClientHost,
            [.. from topic in member.Assignment.TopicPartitions from partition in topic.Partitions select new TopicPartition(topic.TopicName, partition)])
        { Epoch = member.MemberEpoch })],
        coordinatorId, group.ErrorCode, group.ErrorMessage)
    {
        Epoch = group.GroupEpoch,
    };

    /// <summary>A task reads the partition of its number of each topic that its subtopology reads.</summary>
    public static GroupDescription Streams(
        StreamsGroupDescribeResponse.DescribedGroup group, IReadOnlyDictionary<string, TopicMetadata> topics, int coordinatorId)
    {
        var sources = (group.Topology?.Subtopologies ?? []).ToDictionary(static part => part.SubtopologyId, SourcesOf);
        IEnumerable<TopicPartition> Read(StreamsGroupDescribeResponse.TaskIds tasks) =>
            from topic in sources.GetValueOrDefault(tasks.SubtopologyId) ?? []
            from partition in tasks.Partitions
            where partition < (topics.GetValueOrDefault(topic)?.Partitions.Count ?? 0)
            select new TopicPartition(topic, partition);
        return new(group.GroupId, group.GroupState, GroupDescription.Streams, group.AssignorName ?? "",
            [.. group.Members.Select(member => new GroupMember(
                member.MemberId, member.InstanceId, member.ClientId, member.ClientHost, [.. member.Assignment.ActiveTasks.SelectMany(Read).Distinct()])
            { Epoch = member.MemberEpoch })],
            coordinatorId, group.ErrorCode, group.ErrorMessage)
        {
            Epoch = group.GroupEpoch,
        };
    }

    /// <summary>All topics that a subtopology reads.</summary>
    public static IEnumerable<string> SourcesOf(StreamsGroupDescribeResponse.Subtopology part) =>
        part.SourceTopics.Concat(part.RepartitionSourceTopics.Select(static topic => topic.Name));

    /// <summary>The partitions that the leader of a classic group gave to a member.</summary>
    public static IReadOnlyList<TopicPartition> Assignment(byte[] bytes)
    {
        if (bytes.Length == 0)
            return [];
        var reader = new ProtocolReader(bytes);
        var version = reader.ReadInt16();
        var assignment = new ConsumerProtocolAssignment();
        assignment.Read(ref reader, Math.Min(version, ConsumerProtocolAssignment.HighestVersion));
        return [.. assignment.AssignedPartitions.SelectMany(topic =>
            topic.Partitions.Select(partition => new TopicPartition(topic.Topic, partition)))];
    }
}

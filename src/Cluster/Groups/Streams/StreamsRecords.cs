using Platform.Cluster.Coordination;
using Owned = Platform.Protocol.Messages.StreamsGroupCurrentMemberAssignmentValue.TaskIds;
using Target = Platform.Protocol.Messages.StreamsGroupTargetAssignmentMemberValue.TaskIds;

namespace Platform.Cluster.Groups.Streams;

/// <summary>Records of streams groups, as Kafka writes them.</summary>
internal static class StreamsRecords
{
    public static CoordinatorRecord Group(string groupId, int epoch, long metadataHash, int topologyEpoch, AssignmentConfigs configs) => new(
        new StreamsGroupMetadataKey { GroupId = groupId },
        new StreamsGroupMetadataValue
        {
            Epoch = epoch,
            MetadataHash = metadataHash,
            ValidatedTopologyEpoch = topologyEpoch,
            LastAssignmentConfigs = configs.ToRecord(),
        },
        0);

    public static CoordinatorRecord Topology(string groupId, StreamsGroupTopologyValue topology) =>
        new(new StreamsGroupTopologyKey { GroupId = groupId }, topology, 0);

    public static CoordinatorRecord Member(string groupId, StreamsMember member) => new(
        new StreamsGroupMemberMetadataKey { GroupId = groupId, MemberId = member.Id },
        new StreamsGroupMemberMetadataValue
        {
            InstanceId = member.InstanceId,
            RackId = member.RackId,
            ClientId = member.ClientId,
            ClientHost = member.ClientHost,
            RebalanceTimeoutMs = member.RebalanceTimeoutMs,
            TopologyEpoch = member.TopologyEpoch,
            ProcessId = member.ProcessId,
            UserEndpoint = member.Endpoint is { } endpoint ? new() { Host = endpoint.Host, Port = endpoint.Port } : null,
            ClientTags = [.. member.Tags.Select(static tag => new StreamsGroupMemberMetadataValue.KeyValue { Key = tag.Key, Value = tag.Value })],
        },
        0);

    /// <summary>What a member has now.</summary>
    public static CoordinatorRecord Current(string groupId, StreamsMember member) => new(
        new StreamsGroupCurrentMemberAssignmentKey { GroupId = groupId, MemberId = member.Id },
        new StreamsGroupCurrentMemberAssignmentValue
        {
            MemberEpoch = member.Epoch,
            PreviousMemberEpoch = member.PreviousEpoch,
            State = (sbyte)member.State,
            ActiveTasks = Run(member, member.Assigned.Active),
            StandbyTasks = Owned(member.Assigned.Standby),
            WarmupTasks = Owned(member.Assigned.Warmup),
            ActiveTasksPendingRevocation = Run(member, member.Revoking.Active),
            StandbyTasksPendingRevocation = Owned(member.Revoking.Standby),
            WarmupTasksPendingRevocation = Owned(member.Revoking.Warmup),
        },
        0);

    /// <summary>What a member is to have.</summary>
    public static CoordinatorRecord Target(string groupId, string memberId, TaskRoles target) => new(
        new StreamsGroupTargetAssignmentMemberKey { GroupId = groupId, MemberId = memberId },
        new StreamsGroupTargetAssignmentMemberValue
        {
            ActiveTasks = Target(target.Active),
            StandbyTasks = Target(target.Standby),
            WarmupTasks = Target(target.Warmup),
        },
        0);

    public static CoordinatorRecord TargetEpoch(string groupId, int epoch, long nowMs) => new(
        new StreamsGroupTargetAssignmentMetadataKey { GroupId = groupId },
        new StreamsGroupTargetAssignmentMetadataValue { AssignmentEpoch = epoch, AssignmentTimestamp = nowMs }, 0);

    /// <summary>Everything about a member, in the order in which Kafka deletes it.</summary>
    public static IEnumerable<CoordinatorRecord> WithoutMember(string groupId, string memberId) =>
    [
        CoordinatorRecord.Tombstone(new StreamsGroupCurrentMemberAssignmentKey { GroupId = groupId, MemberId = memberId }),
        CoordinatorRecord.Tombstone(new StreamsGroupTargetAssignmentMemberKey { GroupId = groupId, MemberId = memberId }),
        CoordinatorRecord.Tombstone(new StreamsGroupMemberMetadataKey { GroupId = groupId, MemberId = memberId }),
    ];

    /// <summary>Everything about a group without members.</summary>
    public static IEnumerable<CoordinatorRecord> WithoutGroup(string groupId) =>
    [
        CoordinatorRecord.Tombstone(new StreamsGroupTargetAssignmentMetadataKey { GroupId = groupId }),
        CoordinatorRecord.Tombstone(new StreamsGroupMetadataKey { GroupId = groupId }),
        CoordinatorRecord.Tombstone(new StreamsGroupTopologyKey { GroupId = groupId }),
    ];

    /// <summary>The group that a record is about; null when it is about no streams group.</summary>
    public static string? GroupOf(ICoordinatorKey key) => key switch
    {
        StreamsGroupMetadataKey group => group.GroupId,
        StreamsGroupTopologyKey topology => topology.GroupId,
        StreamsGroupMemberMetadataKey member => member.GroupId,
        StreamsGroupTargetAssignmentMetadataKey target => target.GroupId,
        StreamsGroupTargetAssignmentMemberKey target => target.GroupId,
        StreamsGroupCurrentMemberAssignmentKey current => current.GroupId,
        _ => null,
    };

    /// <summary>How the coordinator reads them.</summary>
    public static IEnumerable<KeyValuePair<short, CoordinatorRecordType>> Codecs =>
    [
        CoordinatorRecordType.Of<StreamsGroupMetadataKey, StreamsGroupMetadataValue>(),
        CoordinatorRecordType.Of<StreamsGroupTopologyKey, StreamsGroupTopologyValue>(),
        CoordinatorRecordType.Of<StreamsGroupMemberMetadataKey, StreamsGroupMemberMetadataValue>(),
        CoordinatorRecordType.Of<StreamsGroupTargetAssignmentMetadataKey, StreamsGroupTargetAssignmentMetadataValue>(),
        CoordinatorRecordType.Of<StreamsGroupTargetAssignmentMemberKey, StreamsGroupTargetAssignmentMemberValue>(),
        CoordinatorRecordType.Of<StreamsGroupCurrentMemberAssignmentKey, StreamsGroupCurrentMemberAssignmentValue>(),
    ];

    /// <summary>Tasks as messages have them: a list for each subtopology, all in order.</summary>
    public static List<T> BySubtopology<T>(IEnumerable<StreamsTask> tasks, Func<string, List<int>, T> make) =>
        [.. tasks.Order().GroupBy(static task => task.Subtopology).Select(part => make(part.Key, [.. part.Select(static task => task.Partition)]))];

    private static List<Owned> Owned(IEnumerable<StreamsTask> tasks) =>
        BySubtopology(tasks, static (id, partitions) => new Owned { SubtopologyId = id, Partitions = partitions });

    private static List<Owned> Run(StreamsMember member, IEnumerable<StreamsTask> tasks) => BySubtopology(tasks, (id, partitions) => new Owned
    {
        SubtopologyId = id,
        Partitions = partitions,
        AssignmentEpochs = partitions.ConvertAll(partition => member.RunsSince.GetValueOrDefault(new StreamsTask(id, partition), member.Epoch)),
    });

    private static List<Target> Target(IEnumerable<StreamsTask> tasks) =>
        BySubtopology(tasks, static (id, partitions) => new Target { SubtopologyId = id, Partitions = partitions });
}

using Platform.Cluster.Coordination;
using Platform.Cluster.Groups.Modern;
using Shown = Platform.Protocol.Messages.StreamsGroupDescribeResponse;
using Told = Platform.Protocol.Messages.StreamsGroupTopologyDescriptionUpdateRequest;

namespace Platform.Cluster.Groups.Streams;

/// <summary>StreamsGroupTopologyDescriptionUpdate (key 93): a member says what its topology does, node by node, for people to read.</summary>
internal static class StreamsDescription
{
    public static void Handle(GroupShardState shard, Told request, CoordinatorCall call)
    {
        var response = new StreamsGroupTopologyDescriptionUpdateResponse();
        if (shard.FindModern(request.GroupId) is not StreamsGroup group)
            (response.ErrorCode, response.ErrorMessage) = (ErrorCode.GroupIdNotFound, shard.WhyNot(ModernGroup.Streams, request.GroupId));
        else if (group.Member(request.MemberId) is null)
            (response.ErrorCode, response.ErrorMessage) = (ErrorCode.UnknownMemberId, $"Member {request.MemberId} is not a member of group {request.GroupId}.");
        else if (request.TopologyEpoch != group.Topology?.Epoch)
            (response.ErrorCode, response.ErrorMessage) =
                (ErrorCode.StreamsInvalidTopologyEpoch, $"The group's topology epoch is {group.Topology?.Epoch}.");
        else
            group.Description = (request.TopologyEpoch, request.TopologyDescription);
        call.Respond(response);
    }

    /// <summary>A description as others are told of it.</summary>
    public static Shown.TopologyDescription Show(Told.TopologyDescriptionData text) => new()
    {
        Subtopologies = text.Subtopologies.ConvertAll(static part => new Shown.TopologyDescriptionSubtopology
        {
            SubtopologyId = part.SubtopologyId,
            Nodes = part.Nodes.ConvertAll(Show),
        }),
        GlobalStores = text.GlobalStores.ConvertAll(static store =>
            new Shown.TopologyDescriptionGlobalStore { Source = Show(store.Source), Processor = Show(store.Processor) }),
    };

    private static Shown.TopologyDescriptionNode Show(Told.TopologyDescriptionNode node) => new()
    {
        Name = node.Name,
        NodeType = node.NodeType,
        SourceTopics = node.SourceTopics,
        SinkTopic = node.SinkTopic,
        Stores = node.Stores,
        Successors = node.Successors,
    };
}

using Platform.Cluster.Configuration;
using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>
/// UndeleteTopic (key 241). Under its old name the topic keeps its id. Under another name it gets a new id, because clients cache which
/// name an id has, and would otherwise write to the wrong topic (ADR 32).
/// </summary>
public static class UndeleteTopic
{
    /// <summary>Answers the request.</summary>
    public static ControllerResult<UndeleteTopicResponse> Handle(ControllerContext controller, UndeleteTopicRequest request)
    {
        var nameHolder = controller.Image.Topics.Find(request.Name);
        // A retry after a lost response finds the work done.
        if (nameHolder is not null && nameHolder.AllIds.Contains(request.TopicId))
            return ControllerResult<UndeleteTopicResponse>.NoChange(new() { TopicId = nameHolder.Id });
        if (controller.Image.DeletedTopics.Find(request.TopicId) is not { } deleted)
            return Rejected(request, UndeleteSupport.NotDeleted(request.TopicId));
        if (CheckName(controller, request, deleted, nameHolder) is { } invalidName)
            return Rejected(request, invalidName);

        var isRenamed = request.Name != deleted.Topic.Name;
        var recovery = new PartitionRecovery(controller.Image.Cluster, deleted, request.Reports, isRenamed, request.Force);
        if (recovery.Run() is { } unavailable)
            return Rejected(request, unavailable);

        var epochs = recovery.Partitions.Select(static partition => partition.LeaderEpoch).ToList();
        var topic = new TopicImage(request.Name, isRenamed ? controller.NewTopicId() : deleted.Topic.Id, recovery.Partitions)
        {
            FormerIds = isRenamed ? [.. deleted.Topic.AllIds] : deleted.Topic.FormerIds,
            MissedMarkers = recovery.MissedMarkers,
            UndeleteEpochs = epochs,
            RenameEpochs = isRenamed ? epochs : deleted.Topic.RenameEpochs,
        };
        var records = new List<IMetadataRecord>();
        if (nameHolder is not null)
            records.Add(UndeleteSupport.RecoverableDeletion(controller, nameHolder.Id));
        records.AddRange(topic.ToRecords());
        records.AddRange(deleted.ConfigRecords(topic.Name));
        return new(records, new() { TopicId = topic.Id });
    }

    private static ApiError? CheckName(ControllerContext controller, UndeleteTopicRequest request, DeletedTopic deleted, TopicImage? nameHolder)
    {
        var name = request.Name;
        if (TopicNames.Problem(name) is { } problem)
            return new ApiError(ErrorCode.InvalidTopicException, problem);
        if (InternalTopics.IsInternal(name) && name != deleted.Topic.Name)
            return new ApiError(ErrorCode.InvalidTopicException, $"'{name}' is the name of an internal topic; choose another name");
        if (nameHolder is not null && !request.Replace)
            return new ApiError(ErrorCode.TopicAlreadyExists, $"Topic '{name}' already exists.");
        if (nameHolder is not null && !controller.EffectiveConfig[BrokerConfigs.DeleteTopicEnable])
            return new ApiError(ErrorCode.TopicDeletionDisabled, $"topic '{name}' cannot be replaced: {BrokerConfigs.DeleteTopicEnable.Name} is false");
        if (TopicNames.Collision(name, controller.Image.Topics) is { } other)
            return TopicNames.CollisionError(name, other);
        return null;
    }

    private static ControllerResult<UndeleteTopicResponse> Rejected(UndeleteTopicRequest request, ApiError error) =>
        ControllerResult<UndeleteTopicResponse>.NoChange(request.ToError(error.Code, error.Message));
}

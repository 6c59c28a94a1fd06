using Platform.Cluster.Configuration;

namespace Platform.Cluster.Controller;

/// <summary>ListDeletedTopics (key 240). The broker that forwards the request adds the sizes.</summary>
public static class ListDeletedTopics
{
    /// <summary>Answers the request.</summary>
    public static ControllerResult<ListDeletedTopicsResponse> Handle(ControllerContext controller, ListDeletedTopicsRequest request)
    {
        var deletedTopics = controller.Image.DeletedTopics;
        var undeleteMs = controller.EffectiveConfig[BrokerConfigs.TopicUndeleteMs];
        var selected = request.Names?.Distinct().SelectMany(deletedTopics.Named) ?? deletedTopics.ById.Values;
        var newestFirst = selected.OrderByDescending(static deleted => deleted.DeletionOffset)
            .ThenBy(static deleted => deleted.Topic.Name, StringComparer.Ordinal);
        return ControllerResult<ListDeletedTopicsResponse>.NoChange(new()
        {
            DisabledReason = UndeleteSupport.DisabledReason(controller),
            Topics = [.. newestFirst.Select(deleted => new ListDeletedTopicsResponse.DeletedTopic
            {
                Name = deleted.Topic.Name,
                TopicId = deleted.Topic.Id,
                DeletedAtMs = deleted.DeletedAtMs,
                ExpiresAtMs = UndeleteSupport.ExpiresAtMs(deleted, undeleteMs),
                DeletedBy = deleted.DeletedBy,
                NumPartitions = deleted.Topic.Partitions.Count,
                ReplicationFactor = (short)(deleted.Topic.Partition(0)?.Replicas.Count ?? 0),
            })],
        });
    }
}

using Platform.Cluster.Configuration;
using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>PurgeDeletedTopic (key 242), and the expiry of deleted topics.</summary>
public static class PurgeDeletedTopics
{
    /// <summary>Answers the request.</summary>
    public static ControllerResult<PurgeDeletedTopicResponse> Handle(ControllerContext controller, PurgeDeletedTopicRequest request)
    {
        if (controller.Image.DeletedTopics.Find(request.TopicId) is { } deleted)
            return new([Purge(deleted)], new());
        var error = UndeleteSupport.NotDeleted(request.TopicId);
        return ControllerResult<PurgeDeletedTopicResponse>.NoChange(request.ToError(error.Code, error.Message));
    }

    /// <summary>Purges the topics that have expired, and the oldest ones beyond <see cref="ControllerLimits.MaxDeletedTopics"/>.</summary>
    /// <returns>The response is the number of purged topics.</returns>
    public static ControllerResult<int> Expired(ControllerContext controller)
    {
        var undeleteMs = controller.EffectiveConfig[BrokerConfigs.TopicUndeleteMs];
        var all = controller.Image.DeletedTopics.ById;
        var expired = all.Values.Where(deleted => undeleteMs == 0 || UndeleteSupport.ExpiresAtMs(deleted, undeleteMs) <= controller.NowMs).ToList();
        if (expired.Count == 0 && all.Count > ControllerLimits.MaxDeletedTopics)
            expired = [.. all.Values.OrderBy(static deleted => deleted.DeletionOffset).Take(all.Count - ControllerLimits.MaxDeletedTopics)];
        var records = expired.Take(ControllerLimits.MaxRecordsPerUserOperation).Select(Purge).ToList();
        return new(records, records.Count);
    }

    private static IMetadataRecord Purge(DeletedTopic deleted) => HiddenRecords.Wrap(new PurgeDeletedTopicRecord { TopicId = deleted.Topic.Id });
}

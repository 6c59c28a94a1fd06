using Platform.Cluster.Configuration;
using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>Decides whether a deletion can be undone.</summary>
public static class UndeleteSupport
{
    private const string NotSupported = "runs Apache Kafka or an older release, which cannot undelete topics";

    /// <summary>Returns why deletions are permanent, or null if they can be undone.</summary>
    public static string? DisabledReason(ControllerContext controller)
    {
        if (controller.EffectiveConfig[BrokerConfigs.TopicUndeleteMs] == 0)
            return $"{BrokerConfigs.TopicUndeleteMs.Name} is 0";
        var otherVoters = controller.Voters.Where(voter => voter != controller.Config.Node.Id);
        return UnsupportedNode(controller.Image.Cluster, otherVoters);
    }

    /// <summary>Describes a broker or one of the voters that does not support undelete, or returns null.</summary>
    public static string? UnsupportedNode(ClusterImage cluster, IEnumerable<int> voters)
    {
        if (cluster.Brokers.Values.FirstOrDefault(static broker => !broker.Features.ContainsKey(SupportedFeatures.Undelete)) is { } old)
            return $"broker {old.Id} {NotSupported}. Upgrade it, or run 'platform brokers unregister {old.Id}' if it has left the cluster";
        foreach (var voter in voters)
        {
            if (!cluster.Controllers.TryGetValue(voter, out var registration))
                return $"controller {voter} has not registered yet, so its version is unknown. Start it";
            if (!registration.Features.ContainsKey(SupportedFeatures.Undelete))
                return $"controller {voter} {NotSupported}. Upgrade it";
        }
        return null;
    }

    /// <summary>The record of a deletion that can be undone.</summary>
    internal static RemoveTopicRecord RecoverableDeletion(ControllerContext controller, Uuid topicId) => new()
    {
        TopicId = topicId,
        DeletionOffset = controller.NextOffset,
        DeletedAtMs = controller.NowMs,
        DeletedBy = controller.Requester.Principal ?? "",
    };

    /// <summary>When the controller purges the topic. A change of the config also applies to topics that are already deleted.</summary>
    internal static long ExpiresAtMs(DeletedTopic deleted, long undeleteMs) => deleted.DeletedAtMs + Math.Min(undeleteMs, long.MaxValue - deleted.DeletedAtMs);

    /// <summary>The error for an id that no deleted topic has.</summary>
    public static ApiError NotDeleted(Uuid topicId) =>
        new(ErrorCode.UnknownTopicId, $"no deleted topic has the id {topicId}; it may have expired, or been purged or undeleted");

    /// <summary>
    /// True if a broker without undelete would lose data. It does not know former ids, so it would take the remote segments of a topic that
    /// was undeleted under another name for those of a deleted topic.
    /// </summary>
    internal static bool IsRequired(MetadataImage image) => image.Topics.ById.Values.Any(topic => topic.FormerIds.Count > 0
        && bool.TryParse(image.Configurations.OfTopic(topic.Name).GetValueOrDefault(TopicConfigs.RemoteStorageEnable.Name), out var isTiered) && isTiered);
}

using System.Collections.Immutable;
using Platform.Cluster.Configuration;
using Platform.Cluster.Metadata;

namespace Platform.Cluster.Controller;

/// <summary>Keeps mirror topics and brokers that would accept producers on them out of one cluster (ADR 43).</summary>
internal static class MirrorSupport
{
    /// <summary>The error if the configs make a topic a mirror topic while a broker does not support that.</summary>
    public static ApiError? Problem(ClusterImage cluster, ImmutableSortedDictionary<string, string> wanted,
        ImmutableSortedDictionary<string, string>? before = null)
    {
        if (!IsMirror(wanted) || (before is not null && IsMirror(before)))
            return null;
        var old = cluster.Brokers.Values.FirstOrDefault(
            static broker => !broker.Features.ContainsKey(SupportedFeatures.Mirror));
        return old is null ? null : new ApiError(ErrorCode.InvalidConfig,
            $"broker {old.Id} runs Apache Kafka or an older release, which would accept producers on a mirror topic. "
            + $"Upgrade it, or run 'platform brokers unregister {old.Id}' if it has left the cluster");
    }

    public static bool IsRequired(MetadataImage image) =>
        image.Topics.ById.Values.Any(topic => IsMirror(image.Configurations.OfTopic(topic.Name)));

    private static bool IsMirror(ImmutableSortedDictionary<string, string> configs) =>
        !string.IsNullOrWhiteSpace(configs.GetValueOrDefault(TopicConfigs.MirrorLink.Name))
        && string.IsNullOrWhiteSpace(configs.GetValueOrDefault(TopicConfigs.MirrorStopped.Name));
}

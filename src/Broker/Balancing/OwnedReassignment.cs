using System.Globalization;
using Platform.Client.Balancing;

namespace Platform.Broker.Balancing;

/// <summary>
/// An entry of <c>platform.balancer.current.reassignments</c>, in the form <c>TOPIC_ID:PARTITION:1.2.3</c>. The
/// metadata does not say who started a reassignment, so the balancer stores its plan before it starts one. The suffix
/// <c>:r</c> marks one that an operator has requested, which continues in any mode. Older releases skip such an entry.
/// </summary>
internal sealed record OwnedReassignment(
    TopicPartition Partition, PartitionRegistration State, string Target, bool IsRequested)
{
    private const string RequestedMark = "r";

    private static string ConfigName => BrokerConfigs.BalancerCurrentReassignments.Name;

    /// <summary>False before and after the reassignment, and if an operator has replaced it with another.</summary>
    public bool IsInProgress => State.IsReassigning && Format(State.Replicas.Except(State.RemovingReplicas)) == Target;

    public static bool IsAnyIn(MetadataImage image) =>
        image.Configurations.Of(ConfigResource.ClusterDefault).ContainsKey(ConfigName);

    /// <summary>True if a reassignment of the balancer is in progress and has a leader to fetch from.</summary>
    public static bool IsAnyOnlineIn(MetadataImage image) => InProgressIn(image).Any(owned => owned.State.HasLeader);

    /// <summary>True if reassignments of the balancer are in progress, and each of them waits for a leader.</summary>
    public static bool AreAllOfflineIn(MetadataImage image) => InProgressIn(image).Any() && !IsAnyOnlineIn(image);

    public static IEnumerable<OwnedReassignment> InProgressIn(MetadataImage image) =>
        AllIn(image).Where(owned => owned.IsInProgress);

    /// <summary>Skips the entries of deleted topics.</summary>
    public static IEnumerable<OwnedReassignment> AllIn(MetadataImage image)
    {
        var entries = image.Configurations.Of(ConfigResource.ClusterDefault).GetValueOrDefault(ConfigName, "");
        foreach (var entry in entries.Split(','))
        {
            if (entry.Split(':') is not [var idText, var indexText, var target, .. var marks]
                || !Uuid.TryParse(idText, out var id)
                || !int.TryParse(indexText, NumberStyles.None, CultureInfo.InvariantCulture, out var index))
                continue;
            if (image.Topics.Find(id) is { } topic && topic.Partition(index) is { } state)
                yield return new OwnedReassignment(new TopicPartition(topic.Name, index), state, target, marks is [RequestedMark]);
        }
    }

    /// <summary>The entries of the reassignments in progress, followed by those of a new plan.</summary>
    public static string ConfigValueOf(IEnumerable<PlannedMove> moves, bool isRequested, MetadataImage image)
    {
        var inProgress = InProgressIn(image).Select(owned => EntryOf(owned.Partition, owned.Target, owned.IsRequested, image));
        var planned = moves.Select(move => EntryOf(move.Partition, Format(move.To), isRequested, image));
        return string.Join(',', inProgress.Union(planned));
    }

    private static string EntryOf(TopicPartition partition, string target, bool isRequested, MetadataImage image) =>
        $"{image.Topics.Find(partition.Topic)?.Id}:{partition.Partition}:{target}"
        + (isRequested ? $":{RequestedMark}" : "");

    private static string Format(IEnumerable<int> replicas) => string.Join('.', replicas);
}

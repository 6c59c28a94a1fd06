using System.Globalization;
using Platform.Client.Balancing;

namespace Platform.Broker.Balancing;

/// <summary>
/// An entry of <c>platform.balancer.current.reassignments</c>, in the form <c>TOPIC_ID:PARTITION:1.2.3</c>. The
/// metadata does not say who started a reassignment, so the balancer stores its plan before it starts one.
/// </summary>
internal sealed record OwnedReassignment(TopicPartition Partition, PartitionRegistration State, string Target)
{
    private static string ConfigName => BrokerConfigs.BalancerCurrentReassignments.Name;

    /// <summary>False before and after the reassignment, and if an operator has replaced it with another.</summary>
    public bool IsInProgress => State.IsReassigning && Format(State.Replicas.Except(State.RemovingReplicas)) == Target;

    public static bool IsAnyIn(MetadataImage image) =>
        image.Configurations.Of(ConfigResource.ClusterDefault).ContainsKey(ConfigName);

    /// <summary>Skips the entries of deleted topics.</summary>
    public static IEnumerable<OwnedReassignment> AllIn(MetadataImage image)
    {
        var entries = image.Configurations.Of(ConfigResource.ClusterDefault).GetValueOrDefault(ConfigName, "");
        foreach (var entry in entries.Split(','))
        {
            if (entry.Split(':') is not [var idText, var indexText, var target] || !Uuid.TryParse(idText, out var id)
                || !int.TryParse(indexText, NumberStyles.None, CultureInfo.InvariantCulture, out var index))
                continue;
            if (image.Topics.Find(id) is { } topic && topic.Partition(index) is { } state)
                yield return new OwnedReassignment(new TopicPartition(topic.Name, index), state, target);
        }
    }

    public static string ConfigValueOf(IEnumerable<PlannedMove> moves, MetadataImage image) =>
        string.Join(',', moves.Select(move => EntryOf(move, image.Topics.Find(move.Partition.Topic)?.Id)));

    private static string EntryOf(PlannedMove move, Uuid? topicId) =>
        $"{topicId}:{move.Partition.Partition}:{Format(move.To)}";

    private static string Format(IEnumerable<int> replicas) => string.Join('.', replicas);
}

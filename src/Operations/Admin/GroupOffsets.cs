namespace Platform.Operations.Admin;

/// <summary>Reads and deletes the offsets of a group of any type. Share groups have their own requests.</summary>
internal static class GroupOffsets
{
    /// <summary>Brokers before Kafka 4.0 describe a missing group as dead.</summary>
    public static bool IsMissing(this GroupDescription group) =>
        group.Error == ErrorCode.GroupIdNotFound || group is { Error: ErrorCode.None, State: "Dead" };

    public static bool IsShare(this GroupDescription group) => group.ProtocolType == GroupDescription.Share;

    /// <summary>Throws if the group is missing, or cannot be described.</summary>
    public static void ThrowIfMissing(this GroupDescription group) => KafkaException.ThrowIfError(
        group.IsMissing() ? ErrorCode.GroupIdNotFound : group.Error, $"group {group.GroupId}", group.ErrorMessage);

    public static async Task<Dictionary<TopicPartition, long>> CommittedAsync(
        AdminClient admin, GroupDescription group, CancellationToken cancellation)
    {
        var offsets = group.IsShare()
            ? await admin.ListShareGroupOffsetsAsync(group.GroupId, cancellation)
            : await admin.ListGroupOffsetsAsync(group.GroupId, cancellation: cancellation);
        return offsets.ToDictionary(static entry => entry.Key, static entry => entry.Value.Offset);
    }

    /// <summary>Deletes a group's offsets of a topic, and records them in the offset history first.</summary>
    /// <exception cref="OperationException">The group has no offsets of the topic.</exception>
    public static async Task DeleteAsync(
        AdminClient admin, string groupId, string topic, Action<string> warn, CancellationToken cancellation)
    {
        var group = await admin.DescribeGroupAsync(groupId, cancellation);
        group.ThrowIfMissing();
        var committed = await CommittedAsync(admin, group, cancellation);
        var partitions = committed.Keys.Where(partition => partition.Topic == topic).ToList();
        if (partitions.Count == 0)
        {
            throw new OperationException(
                Rejection.NotFound, $"the group {groupId} has no offsets of the topic {topic}");
        }
        await new OffsetEditor(admin, groupId, warn).DeleteOffsetsAsync(partitions, group.IsShare(), cancellation);
    }
}

using Platform.Cluster.Coordination;

namespace Platform.Cluster.Groups.Offsets;

/// <summary>
/// Makes committed offsets follow their topic. A new topic with the name of a deleted one starts without offsets. While a deleted topic can
/// be undeleted, its offsets are parked under a name that no topic can have.
/// </summary>
internal static class TopicDeletion
{
    private const string ParkedPrefix = "deleted:";

    /// <summary>True for the name under which the offsets of a deleted topic are parked. Clients do not see them, and they do not expire.</summary>
    public static bool IsParked(string topic) => topic.StartsWith(ParkedPrefix, StringComparison.Ordinal);

    /// <summary>
    /// True if the topic's offsets have already left this id. A deletion can overtake a commit that the handler has
    /// validated. The commit would then be stored under the old key, and dropped in favor of the older, moved offset.
    /// </summary>
    public static bool HasMoved(GroupShardState shard, string name, Uuid id) =>
        id != Uuid.Zero && shard.LastLocations?.Invoke(name, id) is { } topic && (topic.IsDeleted || topic.Id != id);

    public static void Handle(GroupShardState shard, LocateTopic locate, CoordinatorCall call)
    {
        shard.LastLocations = locate;
        call.IsAtomic = false;
        foreach (var groupId in shard.GroupIds)
            MoveOffsets(groupId, shard.Offsets.OffsetsOf(groupId), locate, call);
        // A transaction that is open now must not bring them back when it is committed.
        foreach (var (groupId, partition) in shard.PendingOffsets.Where((at, offset) => !IsInPlace(at.Partition, offset, locate)))
            call.Append(GroupRecords.OffsetTombstone(groupId, partition));
    }

    private static void MoveOffsets(string groupId, IReadOnlyDictionary<TopicPartition, CommittedOffset> offsets, LocateTopic locate, CoordinatorCall call)
    {
        var misplaced = offsets.Where(entry => !IsInPlace(entry.Key, entry.Value, locate)).ToList();
        if (misplaced.Count == 0)
            return;
        // Each offset is written to its new key before its old key is deleted or reused, because the records may span several batches.
        var reused = new HashSet<TopicPartition>();
        foreach (var (source, offset) in misplaced.OrderBy(static entry => IsParked(entry.Key.Topic)))
        {
            if (Locate(source, offset, locate) is not { } topic)
                continue;
            var target = new TopicPartition(KeyName(topic), source.Partition);
            var isSuperseded = offsets.TryGetValue(target, out var newer) && IsInPlace(target, newer, locate);
            if (!isSuperseded && reused.Add(target))
                call.Append(GroupRecords.Offset(groupId, target, offset with { TopicId = topic.Id }));
        }
        foreach (var (source, _) in misplaced.Where(entry => !reused.Contains(entry.Key)))
            call.Append(GroupRecords.OffsetTombstone(groupId, source));
    }

    private static bool IsInPlace(TopicPartition key, CommittedOffset offset, LocateTopic locate) =>
        Locate(key, offset, locate) is { } topic && KeyName(topic) == key.Topic && offset.IsOf(topic.Id);

    private static TopicLocation? Locate(TopicPartition key, CommittedOffset offset, LocateTopic locate)
    {
        // The id is taken from the name, because the record of an offset with its own expiry time has no field for it.
        if (IsParked(key.Topic) && Uuid.TryParse(key.Topic[ParkedPrefix.Length..], out var parkedId))
            return locate(key.Topic, parkedId);
        return locate(key.Topic, offset.TopicId);
    }

    private static string KeyName(TopicLocation topic) => topic.IsDeleted ? ParkedPrefix + topic.Id : topic.Name;
}

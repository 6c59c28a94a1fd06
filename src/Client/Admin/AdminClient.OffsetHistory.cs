using Platform.Protocol.Records;

namespace Platform.Client.Admin;

/// <content>The offset history, which <see cref="OffsetEditor"/> writes.</content>
public sealed partial class AdminClient
{
    /// <summary>The recorded changes of a group, or of all groups if <paramref name="groupId"/> is null, the latest first.</summary>
    internal async Task<IReadOnlyList<OffsetChange>> ListOffsetChangesAsync(string? groupId, CancellationToken cancellation)
    {
        CallerContext.Leave();
        try
        {
            return await new OffsetHistoryTopic(this).ReadAsync(groupId, cancellation);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.TopicAuthorizationFailed)
        {
            throw new KafkaException(error.Code, $"{error.Message}. The offset history needs the Read ACL on that topic", error);
        }
        catch (CorruptRecordException error)
        {
            throw new KafkaException(ErrorCode.CorruptMessage, $"topic {OffsetHistoryTopic.Name} has an unreadable batch: {error.Message}", error);
        }
    }

    /// <summary>Plans the undo of a group's change, by default of the latest one. Returns null if the history has no such change.</summary>
    internal async Task<UndoPlan?> PlanUndoAsync(string groupId, long? changeId, CancellationToken cancellation)
    {
        CallerContext.Leave();
        var changes = await ListOffsetChangesAsync(groupId, cancellation);
        var change = changes.FirstOrDefault(change => changeId is null || change.Id == changeId);
        return change is null ? null : await UndoPlan.CreateAsync(this, change, changes, cancellation);
    }

    /// <summary>The offsets from which a group loses no record. For a share group these are the start offsets, whereas
    /// <see cref="ListShareGroupOffsetsAsync"/> adds the records that were acknowledged out of order.</summary>
    internal async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> ListRestorableOffsetsAsync(
        string groupId, bool isShare, CancellationToken cancellation)
    {
        try
        {
            if (!isShare)
                return await ListGroupOffsetsAsync(groupId, cancellation: cancellation);
            var partitions = await DescribeSharePartitionsAsync(groupId, cancellation);
            return partitions.ToDictionary(static entry => entry.Key, static entry => new OffsetAndMetadata(entry.Value.StartOffset));
        }
        catch (KafkaException error) when (error.Code == ErrorCode.GroupIdNotFound)
        {
            return new Dictionary<TopicPartition, OffsetAndMetadata>();
        }
    }
}

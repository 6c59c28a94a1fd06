using Platform.Cluster.Configuration;

namespace Platform.Operations.Admin;

/// <summary>The plan to delete the oldest records of a topic.</summary>
/// <param name="Ends">The new log start offset of each partition that loses records.</param>
/// <param name="Records">The number of deleted offsets.</param>
public sealed record RecordDeletion(IReadOnlyDictionary<TopicPartition, long> Ends, long Records)
{
    /// <summary>Plans the deletion of the records before an offset, before a time, or of all current ones.</summary>
    /// <exception cref="OperationException">A partition does not exist, or ends before the offset.</exception>
    internal static async Task<RecordDeletion> PlanAsync(
        AdminClient admin, string topic, IReadOnlyCollection<int>? numbers, long? beforeOffset, long? beforeMs,
        CancellationToken cancellation)
    {
        var partitions = await Selection.PartitionsAsync(admin, topic, numbers, cancellation);
        await CheckPolicyAsync(admin, topic, cancellation);
        var starts = await Selection.OffsetsAsync(admin, partitions, OffsetSpec.Earliest, cancellation);
        var ends = await Selection.OffsetsAsync(admin, partitions, OffsetSpec.Latest, cancellation);
        if (partitions.Where(partition => beforeOffset > ends[partition]).ToList() is [_, ..] tooShort)
        {
            throw OperationException.Invalid(
                $"offset {beforeOffset} is beyond the log end offset of {PartitionNames.InWords(tooShort)}");
        }
        var kept = beforeMs is { } time
            ? await Selection.OffsetsAsync(admin, partitions, OffsetSpec.ForTimestamp(Math.Max(0, time)), cancellation)
            : ends;
        // A partition without a record as late as the time loses all of its records.
        var losing = partitions
            .ToDictionary(static one => one, one => beforeOffset ?? (kept[one] < 0 ? ends[one] : kept[one]))
            .Where(entry => entry.Value > starts[entry.Key]).ToDictionary();
        return new RecordDeletion(losing, losing.Sum(entry => entry.Value - starts[entry.Key]));
    }

    /// <exception cref="KafkaException">A leader has rejected it. The message names what was deleted.</exception>
    internal async Task ApplyAsync(AdminClient admin, CancellationToken cancellation)
    {
        if (Ends.Count == 0)
            return;
        var results = (await admin.DeleteRecordsAsync(Ends, cancellation))
            .ToLookup(static result => result.Value.Error == ErrorCode.None);
        if (results[false].ToList() is not [var (partition, (code, _)), ..])
            return;
        var error = code == ErrorCode.PolicyViolation
            ? NotDeletable(partition.Topic)
            : KafkaException.For(code, $"{partition}");
        var done = results[true].Select(static result => result.Key).ToList();
        throw done.Count == 0
            ? error
            : new KafkaException(code, $"{error.Message}. The records of {PartitionNames.InWords(done)} were deleted");
    }

    // Without the DescribeConfigs ACL there are no entries, and the leaders decide.
    private static async Task CheckPolicyAsync(AdminClient admin, string topic, CancellationToken cancellation)
    {
        var configs = await admin.DescribeConfigsAsync([ConfigResource.Topic(topic)], cancellation: cancellation);
        var policy = configs[0].Entries.FirstOrDefault(static entry => entry.Name == TopicConfigs.CleanupPolicy.Name);
        if (policy?.Value?.Contains("delete", StringComparison.Ordinal) == false)
            throw NotDeletable(topic);
    }

    private static KafkaException NotDeletable(string topic) =>
        new(ErrorCode.PolicyViolation, $"the cleanup.policy of {topic} must include delete");
}

using Platform.Dashboard.Actions;
using Platform.Dashboard.Shared;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Features.Topics;

/// <summary>What can be done with topics.</summary>
internal static class TopicCommands
{
    /// <summary>The offset that stands for the high watermark in a DeleteRecords request.</summary>
    private const long HighWatermark = -1;

    public static Task<string?> CreateTopicAsync(this ClusterCommands commands, NewTopic topic, bool onlyCheck = false) =>
        commands.ChangeAsync(Change.Topic, topic.Name, "create the topic", (admin, cancellation) =>
            admin.CreateTopicsAsync([topic], onlyCheck, cancellation).ThrowIfAnyFailed());

    public static Task<string?> DeleteTopicAsync(this ClusterCommands commands, string topic) =>
        commands.ChangeAsync(Change.Topic, topic, "delete the topic", (admin, cancellation) =>
            admin.DeleteTopicsAsync([topic], cancellation).ThrowIfAnyFailed());

    public static Task<string?> DeleteTopicPermanentlyAsync(this ClusterCommands commands, string topic) =>
        commands.ChangeAsync(Change.Topic, topic, "delete the topic permanently", (admin, cancellation) =>
            admin.DeleteTopicsPermanentlyAsync([topic], cancellation).ThrowIfAnyFailed());

    public static Task<string?> AddPartitionsAsync(this ClusterCommands commands, string topic, int total) =>
        commands.ChangeAsync(Change.Topic, topic, "add partitions", (admin, cancellation) =>
            admin.CreatePartitionsAsync([new NewPartitions(topic, total)], cancellation: cancellation).ThrowIfAnyFailed());

    /// <summary>Deletes the oldest records of partitions, up to the offsets of a plan.</summary>
    public static Task<string?> PurgeAsync(this ClusterCommands commands, string topic, PurgePlan plan) =>
        commands.ChangeAsync(Change.Records, topic, "delete the records", (admin, cancellation) => DeleteRecordsAsync(admin, plan.Ends, cancellation));

    /// <summary>Deletes all records that a topic has now.</summary>
    public static Task<string?> PurgeAllAsync(this ClusterCommands commands, string topic) =>
        commands.ChangeAsync(Change.Records, topic, "delete the records", async (admin, cancellation) =>
        {
            var partitions = (await admin.DescribeTopicAsync(topic, cancellation)).Partitions;
            var ends = Enumerable.Range(0, partitions.Count).ToDictionary(index => new TopicPartition(topic, index), _ => HighWatermark);
            await DeleteRecordsAsync(admin, ends, cancellation);
        });

    /// <summary>What would be deleted of a topic: all that is there now, or what is older than a time.</summary>
    public static Task<(PurgePlan? Answer, string? Error)> PlanPurgeAsync(this ClusterCommands commands, TopicState topic, long? olderThanMs) =>
        commands.AskAsync("list the offsets of the records to delete", async (admin, cancellation) =>
        {
            List<TopicPartition> partitions = [.. topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition.Index))];
            var starts = await admin.ListOffsetsAsync(partitions, OffsetSpec.Earliest, cancellation);
            var ends = await admin.ListOffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
            var since = olderThanMs is { } time ? await admin.ListOffsetsAsync(partitions, OffsetSpec.ForTimestamp(time), cancellation) : ends;
            foreach (var (partition, result) in starts.Concat(ends).Concat(since))
                KafkaException.ThrowIfError(result.Error, $"offsets of {partition}");
            // Where nothing is as late as the time, all goes.
            return PurgePlan.Of(partitions.Select(partition =>
                (partition, starts[partition].Offset, since[partition].Offset < 0 ? ends[partition].Offset : since[partition].Offset)));
        });

    public static Task<(IReadOnlyList<ConfigEntry>? Answer, string? Error)> SettingsAsync(this ClusterCommands commands, ConfigResource resource) =>
        commands.AskAsync("describe the configs", async (admin, cancellation) =>
        {
            var found = await admin.DescribeConfigsAsync([resource], includeSynonyms: true, includeDocumentation: true, cancellation: cancellation);
            KafkaException.ThrowIfError(found[0].Error, $"configs of {resource.Name}", found[0].ErrorMessage);
            return found[0].Entries;
        });

    private static async Task DeleteRecordsAsync(AdminClient admin, IReadOnlyDictionary<TopicPartition, long> ends, CancellationToken cancellation)
    {
        foreach (var (partition, (error, _)) in await admin.DeleteRecordsAsync(ends, cancellation))
        {
            if (error == ErrorCode.PolicyViolation)
                throw new KafkaException(error, $"the cleanup.policy of {partition.Topic} must include delete");
            KafkaException.ThrowIfError(error, $"{partition}");
        }
    }
}

/// <summary>Records that shall go.</summary>
/// <param name="Ends">For each partition that loses some the offset of the first record that stays.</param>
/// <param name="Records">How many go, by their offsets.</param>
public sealed record PurgePlan(IReadOnlyDictionary<TopicPartition, long> Ends, long Records)
{
    /// <summary>Makes a plan of first offsets, and of those up to which records go.</summary>
    public static PurgePlan Of(IEnumerable<(TopicPartition Partition, long Start, long End)> partitions)
    {
        var losing = partitions.Where(partition => partition.End > partition.Start).ToList();
        return new PurgePlan(losing.ToDictionary(one => one.Partition, one => one.End), losing.Sum(one => one.End - one.Start));
    }
}

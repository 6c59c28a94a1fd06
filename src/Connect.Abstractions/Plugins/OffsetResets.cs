using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Protocol;

namespace Platform.Connect;

/// <summary>Applies <c>auto.offset.reset</c> in place of a task's consumer, so that the status shows it.</summary>
internal sealed class OffsetResets(PluginContext plugin, ConsumerOptions options)
{
    public KafkaConsumer CreateConsumer() =>
        new(options with { FailsOutOfRange = options.AutoOffsetReset != AutoOffsetReset.None });

    /// <summary>Polls a consumer from <see cref="CreateConsumer"/>.</summary>
    public async ValueTask<IReadOnlyList<ConsumeResult>> PollAsync(
        KafkaConsumer consumer, TimeSpan timeout, CancellationToken cancellation)
    {
        try
        {
            return await consumer.PollAsync(timeout, cancellation);
        }
        catch (KafkaException error)
            when (error.Code == ErrorCode.OffsetOutOfRange && options.AutoOffsetReset != AutoOffsetReset.None)
        {
            await ResetAsync(consumer, cancellation);
            return [];
        }
    }

    public void Report(TopicPartition partition, long position, long next)
    {
        var problem = position < next
            ? $"The task missed the offsets {position} to {next - 1} of {partition}, because unread records were "
                + "deleted. Raise the topic's retention, and load the missing data again."
            : $"The offset {position} is beyond the end of {partition}, so the topic was recreated or truncated. "
                + $"The task continues at offset {next}.";
        plugin.SetWarning($"reset of {partition}", problem);
    }

    private async Task ResetAsync(KafkaConsumer consumer, CancellationToken cancellation)
    {
        await using var admin = new AdminClient(consumer.Cluster);
        // The lookup would wait for an offline partition.
        var partitions = consumer.Assignment.Where(one => consumer.Cluster.Metadata.LeaderOf(one) is not null).ToList();
        var starts = await admin.ListOffsetsAsync(partitions, OffsetSpec.Earliest, cancellation);
        var ends = await admin.ListOffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        foreach (var partition in partitions)
        {
            var start = starts[partition];
            var end = ends[partition];
            if (start.Error != ErrorCode.None || end.Error != ErrorCode.None)
                continue;
            if (consumer.Position(partition) is not { } offset || (offset >= start.Offset && offset <= end.Offset))
                continue;
            var next = options.AutoOffsetReset == AutoOffsetReset.Earliest ? start.Offset : end.Offset;
            Report(partition, offset, next);
            consumer.Seek(partition, next);
        }
    }
}

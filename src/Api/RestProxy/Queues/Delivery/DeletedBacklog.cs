using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.RestProxy.Queues.Storage;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>Reports records that were deleted before their first delivery. A share group skips them silently.</summary>
internal sealed class DeletedBacklog(QueueLog log, ClusterGateway gateway, ILogger<DeletedBacklog> logger)
{
    /// <summary>Call it before the fetched records are admitted. It does not delay them.</summary>
    public void Check(QueueDefinition queue, List<ConsumeResult> fetched)
    {
        foreach (var first in fetched.DistinctBy(static record => record.TopicPartition.Partition))
        {
            var partition = first.TopicPartition;
            var expected = log.Read(queue, state => state.NextOffsetOf(partition.Partition));
            if (first.Offset > expected)
                _ = ReportAsync(queue, partition, new OffsetRange(expected, first.Offset));
        }
    }

    // Most gaps have other causes: markers, aborted records, or records that another member has fetched.
    private async Task ReportAsync(QueueDefinition queue, TopicPartition partition, OffsetRange gap)
    {
        try
        {
            var logStart = await gateway.OffsetAsync(partition, OffsetSpec.Earliest, CancellationToken.None);
            if (logStart <= gap.Start)
                return;
            var deleted = gap with { End = Math.Min(gap.End, logStart) };
            logger.BacklogDeleted(queue.Name, partition, deleted.Start, deleted.End - 1);
            await log.TryExecuteAsync(queue, new ReportDeleted(partition.Partition, deleted));
        }
        catch (Exception error) when (error is KafkaException or ProblemException)
        {
            logger.BacklogUnchecked(queue.Name, partition, gap.Start, error.Message);
        }
    }
}

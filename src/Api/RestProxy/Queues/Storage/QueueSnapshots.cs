using Microsoft.Extensions.Hosting;
using Platform.Api.Kafka;
using Platform.Client;
using Platform.Client.Admin;

namespace Platform.Api.RestProxy.Queues.Storage;

/// <summary>Bounds the queues topic: appends the state to it, and deletes old records. Any proxy may do so.</summary>
internal sealed class QueueSnapshots(
    QueueLog log, ClusterGateway gateway, ApiOptions options, ILogger<QueueSnapshots> logger) : BackgroundService
{
    private const long MinBytesBetween = 16 * 1024 * 1024;

    // Twice the size of a message in a snapshot, so that snapshots are at most a third of all writes.
    private const long BytesBetweenPerMessage = 140;
    private const int MinIntervalMs = 5_000;

    private readonly TopicPartition _partition = new(options.QueuesTopic, 0);

    /// <summary>The previous snapshot stays, so that a lagging proxy or a running backup misses no record.</summary>
    public async Task WriteAsync(CancellationToken cancellation)
    {
        var (previous, parts) = log.Read(static table => (table.SnapshotOffset, table.TakeSnapshot(Guid.NewGuid())));
        foreach (var part in parts)
        {
            cancellation.ThrowIfCancellationRequested();
            await log.AppendAsync(part);
        }
        var before = new Dictionary<TopicPartition, long> { [_partition] = previous };
        var deleted = await gateway.Admin.DeleteRecordsAsync(before, cancellation);
        KafkaException.ThrowIfError(deleted[_partition].Error, $"delete records of {_partition}");
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            // With random intervals, two proxies rarely write a snapshot at the same time.
            var interval = TimeSpan.FromMilliseconds(Random.Shared.Next(MinIntervalMs, 2 * MinIntervalMs));
            try
            {
                await Task.Delay(interval, options.Time, stoppingToken);
                if (log.IsOpen && await IsDueAsync(stoppingToken))
                    await WriteAsync(stoppingToken);
            }
            catch (Exception error)
            {
                if (!stoppingToken.IsCancellationRequested)
                    logger.QueueSnapshotFailed(_partition.Topic, error.Message);
            }
        }
    }

    private async Task<bool> IsDueAsync(CancellationToken cancellation)
    {
        var messages = log.Read(static table => table.Queues.Values.Sum(static queue => (long)queue.Messages.Count));
        if (log.BytesSinceSnapshot > Math.Max(MinBytesBetween, messages * BytesBetweenPerMessage))
            return true;
        // If a user has emptied the topic by mistake, a running proxy still has the state.
        var logStart = await gateway.OffsetAsync(_partition, OffsetSpec.Earliest, cancellation);
        return logStart > log.Read(static table => table.SnapshotOffset);
    }
}

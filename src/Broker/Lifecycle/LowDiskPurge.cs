using Platform.Broker.Metadata;
using Platform.Broker.Quorum;
using Platform.Storage.Directories;
using Platform.Storage.FileSystem;
using Platform.Storage.Manager;

namespace Platform.Broker.Lifecycle;

/// <summary>
/// Purges deleted topics, the oldest first, while a log directory is low on space. The controller purges a topic on all brokers, so that
/// a topic is either fully recoverable or not listed.
/// </summary>
internal sealed class LowDiskPurge(
    LogManager logs, IFileSystem files, MetadataCache metadata, IControllerChannel controller, Func<BrokerConfig> config, ILogger logger)
{
    /// <summary>How often the free space is checked.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    // The threshold is at most a tenth of the disk, so that undelete also works on small disks.
    private const int LargestShare = 10;

    /// <summary>Checks a log directory once. A failure is logged, and the next call retries.</summary>
    public async Task RunAsync(LogDirectory directory, CancellationToken cancellation)
    {
        if (logs.Retained.IsEmpty || directory.Failure is not null)
            return;
        try
        {
            await FreeSpaceAsync(directory, cancellation);
        }
        catch (Exception error) when (error is KafkaException or IOException)
        {
            logger.MaintenanceFailed(error, "purge of deleted topics");
        }
    }

    private async Task FreeSpaceAsync(LogDirectory directory, CancellationToken cancellation)
    {
        var settings = config();
        // Producers cannot use the reserve, so space must be freed well before only the reserve is left.
        var wanted = Math.Max(settings[BrokerConfigs.TopicUndeleteMinFreeBytes], 2.0 * settings[BrokerConfigs.LogDirReserveBytes]);
        var minFreeBytes = Math.Min(wanted, files.TotalBytes(directory.Path) / LargestShare);
        if (logs.Retained.AvailableBytes(directory) >= minFreeBytes)
            return;
        foreach (var deleted in OldestFirst(directory))
        {
            var available = logs.Retained.AvailableBytes(directory);
            if (available >= minFreeBytes)
                return;
            var response = await controller.SendAsync(new PurgeDeletedTopicRequest { TopicId = deleted.Topic.Id }, cancellation: cancellation);
            if (response.ErrorCode == ErrorCode.UnknownTopicId)
                continue;
            KafkaException.ThrowIfError(response.ErrorCode, $"purging deleted topic {deleted.Topic.Name}");
            logger.DeletedTopicPurged(deleted.Topic.Name, directory.Path, available);
        }
    }

    private List<DeletedTopic> OldestFirst(LogDirectory directory)
    {
        var idsWithData = logs.Retained.All().Where(log => log.Directory == directory && log.SizeInBytes > 0).Select(static log => log.TopicId).ToHashSet();
        return [.. metadata.Image.DeletedTopics.ById.Values.Where(deleted => deleted.Topic.AllIds.Any(idsWithData.Contains))
            .OrderBy(static deleted => deleted.DeletionOffset)];
    }
}

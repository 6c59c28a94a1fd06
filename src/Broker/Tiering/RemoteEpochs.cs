using Platform.Broker.Replication;
using Platform.Storage.Logs;
using Platform.Storage.Tiering;

namespace Platform.Broker.Tiering;

/// <summary>
/// Leader epochs of what a log has only in remote storage, for when a damaged <c>leader-epoch-checkpoint</c> forgot them: they
/// lie beside each copy. Without them the log's own copies look like those of a log that was given up, so that nothing may
/// be copied or deleted before they are back.
/// </summary>
internal sealed class RemoteEpochs(Partition partition, RemoteLogMetadataCache cache, RemoteLogContext context)
{
    /// <summary>A task that runs only once the epochs are known.</summary>
    public Func<CancellationToken, Task> Before(Func<CancellationToken, Task> task) => async cancellation =>
    {
        if (!partition.Log.KnowsRemoteEpochs)
            await RestoreAsync(partition.Log, cancellation);
        await task(cancellation);
    };

    private async Task RestoreAsync(UnifiedLog log, CancellationToken cancellation)
    {
        var localStart = log.LocalLogStartOffset;
        var copies = RemoteCoverage.CopiesBefore(cache, log.Lineage, localStart);
        if (copies.Count > 1)
            throw new RemoteStorageException($"leader-epoch-checkpoint was corrupt, and remote segments of {copies.Count} leaders contain offset "
                + $"{localStart - 1}. To get the epochs from another replica, stop this broker and move {log.DirectoryPath} out of the log directory");
        // Retention deletes from the front: where the last copy is gone, nothing is left before it.
        if (copies is not [var copy])
            return;
        log.RestoreRemoteEpochs(await context.Storage.FetchIndexAsync(copy, RemoteIndexType.LeaderEpoch, cancellation));
        context.Logger.EpochsRestored(partition.Id.TopicPartition, localStart);
    }
}

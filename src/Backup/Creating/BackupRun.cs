using System.Collections.Concurrent;
using Platform.Backup.Format;
using Platform.Backup.Stores;

namespace Platform.Backup.Creating;

/// <summary>One run of <c>platform backup create</c>.</summary>
internal sealed class BackupRun(AdminClient admin, IBackupStore store, BackupOptions options, IBackupProgress progress)
{
    private const int ConcurrentPartitions = 4;
    private static readonly TimeSpan CheckpointInterval = TimeSpan.FromSeconds(5);

    private readonly BackupCatalog _catalog = new(store);
    private readonly List<PartitionCopy> _copies = [];
    private readonly ConcurrentDictionary<string, bool> _deletedTopics = new();

    public async Task<Manifest> RunAsync(CancellationToken cancellation)
    {
        Manifest manifest;
        try
        {
            manifest = await PrepareAsync(cancellation);
            await CopyAsync(manifest, cancellation);
            manifest = WithTopics(manifest);
            await CommitAsync(manifest, cancellation);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new BackupException(
                $"the backup to {store} failed: {error.Message.TrimEnd('.')}. Earlier backups are unchanged. Fix the cause, and repeat the command to "
                + "continue. 'platform backup prune' frees space", error);
        }
        try
        {
            await BackupCleanup.RunAsync(store, manifest, options.Keep, cancellation);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or BackupException)
        {
            progress.Warn($"the backup is complete, but old files were not deleted: {error.Message}");
        }
        return manifest;
    }

    private async Task<Manifest> PrepareAsync(CancellationToken cancellation)
    {
        var clusterId = (await admin.DescribeClusterAsync(cancellation)).ClusterId;
        store.BeginWriting();
        var earlier = await EarlierRuns.ReadAsync(store, clusterId, options.IsFull, progress, cancellation);
        var snapshot = new ClusterSnapshot(admin, options, progress);
        var topics = await snapshot.ReadTopicsAsync(cancellation);
        var manifest = await snapshot.ReadManifestAsync(earlier.NextNumber, clusterId, topics, cancellation);
        var ranges = await snapshot.ReadRangesAsync(topics, cancellation);
        var context = new CopyContext(admin, store, progress, manifest.Number, manifest.Time.ToUnixTimeMilliseconds());
        foreach (var topic in topics)
        {
            foreach (var partition in topic.Partitions)
                _copies.Add(new PartitionCopy(context, topic, partition, ranges[partition], earlier.Find(topic, partition.Partition)));
        }
        return manifest;
    }

    private async Task CopyAsync(Manifest manifest, CancellationToken cancellation)
    {
        progress.Begin("copying", _copies.Sum(copy => copy.RemainingOffsets));
        var concurrency = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentPartitions, CancellationToken = cancellation };
        // Compacted topics first: the longer they wait, the more likely a record after the end offset replaces one before it.
        var copying = Parallel.ForEachAsync(_copies.OrderBy(copy => copy.Topic.DeleteRetentionMs is null), concurrency, CopyPartitionAsync);
        while (true)
        {
            await copying.WaitAsync(CheckpointInterval, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (copying.IsCompletedSuccessfully)
                return;
            var hasFailed = copying.IsCompleted;
            await WriteCheckpointAsync(manifest);
            if (hasFailed)
                await copying;
        }
    }

    private async ValueTask CopyPartitionAsync(PartitionCopy copy, CancellationToken cancellation)
    {
        try
        {
            if (!_deletedTopics.ContainsKey(copy.Topic.Name))
                await copy.RunAsync(cancellation);
        }
        catch (TopicDeletedException)
        {
            if (_deletedTopics.TryAdd(copy.Topic.Name, true))
                progress.Warn($"topic {copy.Topic.Name} is left out, because it was deleted during the backup");
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            var isRemote = copy.Topic.IsTiered && error.Code == ErrorCode.KafkaStorageError;
            throw new PartitionUnavailableException(copy.Partition, isRemote ? "its leader cannot read it from remote storage or its disk" : error.Message);
        }
    }

    // Also written after Ctrl-C. Its failure only costs time at the next run, and must not hide the error that stopped this one.
    private async Task WriteCheckpointAsync(Manifest manifest)
    {
        try
        {
            await _catalog.WriteFileAsync(BackupLayout.Checkpoint, WithTopics(manifest), CancellationToken.None);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            progress.Warn($"cannot save the progress: {error.Message}");
        }
    }

    // A store without locks can have had another writer meanwhile.
    private async Task CommitAsync(Manifest manifest, CancellationToken cancellation)
    {
        var stored = await store.ListAsync(BackupLayout.Records, cancellation);
        if (manifest.Files().FirstOrDefault(file => !stored.ContainsKey(file.Name)) is { } lost)
            throw new BackupException($"{store}/{lost.Name} was deleted during the backup. Run only one backup to a destination at a time");
        if ((await _catalog.NumbersAsync(cancellation)).Contains(manifest.Number))
            throw new BackupException($"another run has created backup {manifest.Number} in {store}. Run only one backup to a destination at a time");
        await _catalog.WriteFileAsync(BackupLayout.Manifest(manifest.Number), manifest, cancellation);
    }

    private Manifest WithTopics(Manifest manifest)
    {
        var topics = new List<TopicEntry>();
        foreach (var copies in _copies.GroupBy(copy => copy.Topic.Name).Where(copies => !_deletedTopics.ContainsKey(copies.Key)))
        {
            var topic = copies.First().Topic;
            topics.Add(new TopicEntry(topic.Name, topic.Id.ToString(), topic.ReplicationFactor, topic.OwnConfigs(), [.. copies.Select(copy => copy.Entry)]));
        }
        return manifest with { Topics = topics };
    }
}

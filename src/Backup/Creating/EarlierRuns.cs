using Platform.Backup.Format;
using Platform.Backup.Stores;

namespace Platform.Backup.Creating;

/// <summary>The partitions that the previous backup, or an interrupted run, has already copied.</summary>
internal sealed class EarlierRuns
{
    private readonly Dictionary<(string Topic, string TopicId, int Partition), PartitionEntry> _partitions = [];

    /// <summary>The number of the new backup.</summary>
    public int NextNumber { get; private init; }

    /// <summary>The previous backup, if it can be read.</summary>
    public Manifest? Latest { get; private set; }

    /// <inheritdoc cref="Manifest.LastTruncation"/>
    public int? LastTruncation { get; set; }

    /// <summary>Whether a log ends before its copy in the previous backup. It also works with --full.</summary>
    public bool HasLongerCopy(List<SourceTopic> topics, Dictionary<TopicPartition, PartitionRange> ranges)
    {
        var current = topics.Select(topic => (topic.Name, Id: topic.Id.ToString())).ToHashSet();
        return (Latest?.Topics ?? [])
            .Where(topic => current.Contains((topic.Name, topic.Id)))
            .Any(topic => topic.Partitions.Index().Any(copy =>
                copy.Item.EndOffset > ranges.GetValueOrDefault(new(topic.Name, copy.Index))?.EndOffset));
    }

    /// <summary>Lets the next round of this run continue a copy.</summary>
    public void Remember(PartitionCopy copy) =>
        _partitions[(copy.Topic.Name, copy.Topic.Id.ToString(), copy.Partition.Partition)] = copy.Entry;

    /// <summary>A topic that was deleted and created again has another id, so its old records are not found.</summary>
    public PartitionEntry? Find(SourceTopic topic, int partition) => _partitions.GetValueOrDefault((topic.Name, topic.Id.ToString(), partition));

    /// <summary>Also deletes the files of an interrupted run that the new one does not continue.</summary>
    public static async Task<EarlierRuns> ReadAsync(IBackupStore store, string clusterId, bool isFull, IBackupProgress progress, CancellationToken cancellation)
    {
        var catalog = new BackupCatalog(store);
        var latestNumber = (await catalog.NumbersAsync(cancellation)).LastOrDefault();
        var runs = new EarlierRuns { NextNumber = latestNumber + 1 };
        var latest = isFull
            ? await ReadIfValidAsync(catalog, BackupLayout.Manifest(latestNumber), progress, cancellation)
            : await catalog.ReadFileAsync(BackupLayout.Manifest(latestNumber), cancellation);
        if (latest is not null && latest.ClusterId != clusterId)
            throw new BackupException($"{store} contains backups of cluster {latest.ClusterId}, but this is cluster {clusterId}. Use another destination");
        runs.Latest = latest;
        runs.LastTruncation = latest?.LastTruncation;
        var checkpoint = await ReadIfValidAsync(catalog, BackupLayout.Checkpoint, progress, cancellation);
        var stored = await store.ListAsync(BackupLayout.Records, cancellation);
        if (latest is not null && !isFull)
            runs.Add(latest, stored, oldestBackup: 0, progress);
        if (checkpoint is not null && checkpoint.Number == runs.NextNumber && checkpoint.ClusterId == clusterId)
        {
            runs.Add(checkpoint, stored, oldestBackup: isFull ? runs.NextNumber : 0, progress);
            runs.LastTruncation = checkpoint.LastTruncation ?? runs.LastTruncation;
        }
        // The space of what this run does not continue may be all that the destination has left.
        var continued = runs._partitions.Values.SelectMany(partition => partition.Files).Select(file => file.Name);
        foreach (var name in stored.Keys.Where(name => BackupLayout.BackupOfRecordFile(name) == runs.NextNumber).Except(continued))
            await store.DeleteAsync(name, cancellation);
        return runs;
    }

    private static async Task<Manifest?> ReadIfValidAsync(BackupCatalog catalog, string name, IBackupProgress progress, CancellationToken cancellation)
    {
        try
        {
            return await catalog.ReadFileAsync(name, cancellation);
        }
        catch (BackupException)
        {
            progress.Warn($"{name} cannot be read and is ignored");
            return null;
        }
    }

    private void Add(Manifest manifest, Dictionary<string, long> stored, int oldestBackup, IBackupProgress progress)
    {
        foreach (var topic in manifest.Topics)
        {
            foreach (var (index, partition) in topic.Partitions.Index())
            {
                if (partition.Files.FirstOrDefault(file => stored.GetValueOrDefault(file.Name) != file.Bytes) is { } lost)
                    progress.Warn($"{lost.Name} is missing or truncated, so {topic.Name}-{index} is copied again");
                else if (partition.Files.All(file => BackupLayout.BackupOfRecordFile(file.Name) >= oldestBackup))
                    KeepLonger((topic.Name, topic.Id, index), partition);
            }
        }
    }

    // An interrupted run with --full has copied less than the latest backup has. A run without it must not continue from there.
    private void KeepLonger((string Topic, string TopicId, int Partition) key, PartitionEntry partition)
    {
        if (!_partitions.TryGetValue(key, out var known) || partition.EndOffset >= known.EndOffset)
            _partitions[key] = partition;
    }
}

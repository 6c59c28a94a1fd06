using System.Collections.Concurrent;
using Platform.Backup.Format;

namespace Platform.Backup.Creating;

/// <summary>Takes one cut of the cluster, and copies the records up to it.</summary>
internal sealed class CopyRound(CopyContext context, BackupOptions options, EarlierRuns earlier)
{
    private const int ConcurrentPartitions = 4;
    private static readonly TimeSpan CheckpointInterval = TimeSpan.FromSeconds(5);

    private readonly BackupCatalog _catalog = new(context.Store);
    private readonly List<PartitionCopy> _copies = [];
    private readonly ConcurrentDictionary<string, bool> _deletedTopics = new();

    /// <summary>Whether the copy lacks a part of the cut, which a later cut has or does not need.</summary>
    public bool NeedsLaterCut { get; private set; }

    /// <summary>A warning about records that were deleted before the cut, and that no backup has; or null.</summary>
    public string? Uncopied { get; private set; }

    private IEnumerable<PartitionCopy> RemainingCopies =>
        _copies.Where(copy => !_deletedTopics.ContainsKey(copy.Topic.Name));

    public async Task<Manifest> RunAsync(string clusterId, CancellationToken cancellation)
    {
        var snapshot = new ClusterSnapshot(context.Admin, options, context.Progress);
        var topics = await snapshot.ReadTopicsAsync(cancellation);
        var follower = new TailFollower(context.Admin, TailsOf(topics));
        var (manifest, ranges) = await follower.FollowDuringAsync(
            () => snapshot.ReadCutAsync(context.Number, clusterId, topics, cancellation), cancellation);
        var added = await snapshot.FindAddedAsync(topics, cancellation);
        if (earlier.HasLongerCopy(topics, ranges))
            earlier.LastTruncation = context.Number;
        foreach (var topic in topics)
        {
            _copies.AddRange(topic.Partitions.Select(one =>
                new PartitionCopy(context, topic, one, ranges[one], earlier.Find(topic, one.Partition))));
        }
        await CopyAsync(manifest, follower.Tails, cancellation);
        _copies.ForEach(earlier.Remember);
        manifest = WithTopics(manifest);
        earlier.LastTruncation = manifest.LastTruncation;

        var lost = RemainingCopies.Select(copy => copy.Loss).OfType<string>().Distinct().ToList();
        lost.AddRange(added.Select(name => $"partitions of topic {name} that were created during the run"));
        var omitted = snapshot.Selected.ExceptBy(manifest.Topics.Select(topic => topic.Name), topic => topic.Name);
        foreach (var (name, id) in omitted)
        {
            // A broker that has just started can report an existing topic as unknown.
            var current = (await context.Admin.DescribeTopicsAsync([name], cancellation))[0];
            if (current.Error == ErrorCode.None && current.Id == id)
                lost.Add($"topic {name}, which a broker reported as unknown");
            else
                context.Progress.Warn($"topic {name} is left out, because it was deleted during the backup");
        }
        Uncopied = UncopiedRecords.Describe(earlier.Latest, manifest, topics);
        NeedsLaterCut = lost.Count > 0;
        List<string> missing = [.. snapshot.Missing, .. lost];
        return manifest with { Missing = missing.Count == 0 ? null : missing };
    }

    // Only the rest after an earlier round is small enough for memory.
    private List<LogTail> TailsOf(List<SourceTopic> topics)
    {
        var tails = new List<LogTail>();
        foreach (var topic in topics.Where(topic => topic.DeleteRetentionMs is not null))
        {
            foreach (var partition in topic.Partitions)
            {
                if (earlier.Find(topic, partition.Partition) is not { } copy || copy.CopiedAtMs != context.StartedMs)
                    continue;
                var fetcher = new BatchFetcher(new PartitionLeader(context.Admin, partition, topic.Id), topic.IsTiered);
                tails.Add(new LogTail(fetcher, partition, new LogPosition(copy.EndOffset, copy.LeaderEpoch)));
            }
        }
        return tails;
    }

    private async Task CopyAsync(Manifest manifest, IReadOnlyList<LogTail> tails, CancellationToken cancellation)
    {
        context.Progress.Begin("copying", _copies.Sum(copy => copy.RemainingOffsets));
        var copying = CopyPartitionsAsync(tails, cancellation);
        while (true)
        {
            await copying.WaitAsync(CheckpointInterval, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (copying.IsCompletedSuccessfully)
                return;
            var hasFailed = copying.IsCompleted;
            await WriteCheckpointAsync(manifest);
            if (hasFailed)
                await copying;
        }
    }

    private async Task CopyPartitionsAsync(IReadOnlyList<LogTail> tails, CancellationToken cancellation)
    {
        var tailOf = tails.ToDictionary(tail => tail.Partition);
        var followed = new Dictionary<PartitionCopy, FetchedBatches>();
        foreach (var copy in _copies)
        {
            if (tailOf.TryGetValue(copy.Partition, out var tail) && copy.NextIn(tail) is { } next)
                followed[copy] = next;
        }
        // Compacted topics first: the longer they wait, the more likely a later record replaces one of the cut.
        List<PartitionCopy> ordered =
            [.. _copies.Except(followed.Keys).OrderBy(copy => copy.Topic.DeleteRetentionMs is null)];
        var large = await new SmallCopies(context.Admin, CopyPartitionAsync).RunAsync(ordered, cancellation);
        var concurrency = new ParallelOptions
        {
            MaxDegreeOfParallelism = ConcurrentPartitions,
            CancellationToken = cancellation,
        };
        await Parallel.ForEachAsync(
            followed, concurrency, (one, token) => CopyPartitionAsync(one.Key, one.Value, token));
        await Parallel.ForEachAsync(large, concurrency, (copy, token) => CopyPartitionAsync(copy, next: null, token));
    }

    private async ValueTask CopyPartitionAsync(PartitionCopy copy, FetchedBatches? next, CancellationToken cancellation)
    {
        try
        {
            if (!_deletedTopics.ContainsKey(copy.Topic.Name))
                await copy.RunAsync(next, cancellation);
        }
        catch (TopicDeletedException)
        {
            _deletedTopics[copy.Topic.Name] = true;
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            var isRemote = copy.Topic.IsTiered && error.Code == ErrorCode.KafkaStorageError;
            throw new PartitionUnavailableException(
                copy.Partition, isRemote ? "its leader cannot read it from remote storage or its disk" : error.Message);
        }
    }

    // Also written after Ctrl-C. Its failure only costs time, and must not hide the error that stopped the run.
    private async Task WriteCheckpointAsync(Manifest manifest)
    {
        try
        {
            await _catalog.WriteFileAsync(BackupLayout.Checkpoint, WithTopics(manifest), CancellationToken.None);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            context.Progress.Warn($"cannot save the progress: {error.Message}");
        }
    }

    private Manifest WithTopics(Manifest manifest)
    {
        var topics = new List<TopicEntry>();
        foreach (var copies in RemainingCopies.GroupBy(copy => copy.Topic.Name))
        {
            var topic = copies.First().Topic;
            List<PartitionEntry> entries = [.. copies.Select(copy => copy.Entry)];
            topics.Add(new TopicEntry(topic.Name, $"{topic.Id}", topic.ReplicationFactor, topic.OwnConfigs(), entries)
            {
                Inherited = InheritedConfigs.Of(topic.Configs),
                Kind = topic.DeclaredKind?.Id,
            });
        }
        var lastTruncation = _copies.Exists(copy => copy.IsTruncated) ? context.Number : earlier.LastTruncation;
        return manifest with { Topics = topics, LastTruncation = lastTruncation };
    }
}

using Platform.Client.Network;

namespace Platform.Backup.Creating;

/// <summary>
/// Fetches the new records of compacted partitions while a cut is read. Compaction then has only the time between two
/// fetches to remove a record of the cut, however long the cut takes.
/// </summary>
internal sealed class TailFollower(AdminClient admin, List<LogTail> tails)
{
    /// <summary>The memory for all tails. Beyond it, the largest ones are left to the copy.</summary>
    private const int MaxBytes = 16 * 1024 * 1024;

    private const int PartitionBytes = 1024 * 1024;

    /// <summary>Limits the wait for a backlog before the cut, and for unavailable leaders after it.</summary>
    private const int MaxAttempts = 20;

    private static readonly TimeSpan FetchInterval = TimeSpan.FromMilliseconds(50);
    private static readonly BatchReader Reader = new(BatchFetcher.MaxBytes) { PartitionMaxBytes = PartitionBytes };

    /// <summary>Once the cut is read, the tails that no truncation before its end has affected.</summary>
    public IReadOnlyList<LogTail> Tails => tails;

    public async Task<T> FollowDuringAsync<T>(Func<Task<T>> readCut, CancellationToken cancellation)
    {
        await CatchUpAsync(cancellation);
        var reading = readCut();
        while (!reading.IsCompleted && tails.Count > 0)
        {
            await Task.WhenAny(reading, DelayAsync(cancellation));
            if (!reading.IsCompleted)
                await FetchAsync([.. tails], isBeforeCut: false, cancellation);
        }
        var cut = await reading;
        await ConfirmAsync(cancellation);
        return cut;
    }

    // Only a record that is already in the log can have caused a gap that these fetches find, so the cut includes it.
    private async Task CatchUpAsync(CancellationToken cancellation)
    {
        List<LogTail> pending = [.. tails];
        for (var attempt = 0; attempt < MaxAttempts && pending.Count > 0; attempt++)
        {
            var failed = await FetchAsync(pending, isBeforeCut: true, cancellation);
            pending = [.. tails.Where(tail => tail.HasBacklog).Union(failed)];
            if (failed.Count > 0)
                await DelayAsync(cancellation);
        }
    }

    // A fetch after the cut brings its last records, and shows that the log still continues the earlier ones.
    private async Task ConfirmAsync(CancellationToken cancellation)
    {
        var failed = await FetchAsync([.. tails], isBeforeCut: false, cancellation);
        for (var attempt = 1; attempt < MaxAttempts && failed.Count > 0; attempt++)
        {
            await DelayAsync(cancellation);
            failed = await FetchAsync(failed, isBeforeCut: false, cancellation);
        }
        tails.RemoveAll(failed.ToHashSet().Contains);
    }

    /// <summary>Sends one fetch to each leader. Returns the tails that need a retry.</summary>
    private async Task<List<LogTail>> FetchAsync(List<LogTail> due, bool isBeforeCut, CancellationToken cancellation)
    {
        var metadata = admin.Cluster.Metadata;
        var fetches = due.GroupBy(tail => metadata.LeaderOf(tail.Partition)?.Id)
            .Select(group => FetchAsync(group.Key, [.. group], isBeforeCut, cancellation));
        var results = await Task.WhenAll(fetches);
        tails.RemoveAll(tail => tail.IsLost);
        while (tails.Sum(tail => tail.Bytes) > MaxBytes)
            tails.Remove(tails.MaxBy(tail => tail.Bytes)!);
        var failed = results.SelectMany(result => result).Intersect(tails).ToList();
        if (failed.Count > 0)
            await admin.DescribeTopicsAsync([.. failed.Select(tail => tail.Partition.Topic).Distinct()], cancellation);
        return failed;
    }

    private async Task<List<LogTail>> FetchAsync(
        int? leader, List<LogTail> led, bool isBeforeCut, CancellationToken cancellation)
    {
        if (leader is not { } node)
            return led;
        try
        {
            var broker = await admin.Cluster.ConnectAsync(Destination.Node(node), ConnectionUse.Fetch, cancellation);
            using var response = await Reader.FetchAsync(broker, led.ConvertAll(tail => tail.NextFetch), cancellation);
            var failed = new List<LogTail>();
            foreach (var tail in led)
            {
                if (!response.Partitions.TryGetValue(tail.Partition, out var data)
                    || !tail.TryAppend(data, isBeforeCut))
                    failed.Add(tail);
            }
            return failed;
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            return led;
        }
    }

    private Task DelayAsync(CancellationToken cancellation) =>
        Task.Delay(FetchInterval, admin.Cluster.Options.TimeProvider, cancellation);
}

using System.Collections.Concurrent;
using Platform.Client.Network;

namespace Platform.Backup.Creating;

/// <summary>
/// Copies partitions with few or no new records by fetching many of them at once. A round trip for each would make a
/// round over a long distance slower than the cluster's compaction and retention.
/// </summary>
/// <param name="admin">The cluster.</param>
/// <param name="finish">Runs a copy whose remaining batches are fetched.</param>
internal sealed class SmallCopies(AdminClient admin, Func<PartitionCopy, FetchedBatches, CancellationToken, ValueTask> finish)
{
    private const int PartitionBytes = 64 * 1024;

    /// <summary>More records rarely fit into <see cref="PartitionBytes"/>.</summary>
    private const int MaxOffsets = 10_000;

    /// <summary>With its headers, a response fits a pooled buffer of 1 MiB. Each thread caches such a buffer.</summary>
    private const int ResponseBytes = (1024 * 1024) - 8192;

    private const int ChangedPerFetch = 64;
    private const int UnchangedPerFetch = 2000;
    private const int ConcurrentFetches = 4;
    private const int ConcurrentFilesPerFetch = 4;

    private static readonly BatchReader Reader = new(ResponseBytes) { PartitionMaxBytes = PartitionBytes };

    private readonly ConcurrentDictionary<PartitionCopy, bool> _finished = new();

    /// <summary>Returns the copies that need fetches of their own, in their order. Those also handle all errors.</summary>
    public async Task<List<PartitionCopy>> RunAsync(List<PartitionCopy> copies, CancellationToken cancellation)
    {
        var metadata = admin.Cluster.Metadata;
        var fetches = copies.Where(copy => copy.NeedsFetch && copy.RemainingOffsets <= MaxOffsets)
            .GroupBy(copy => (Leader: metadata.LeaderOf(copy.Partition)?.Id, IsChanged: copy.RemainingOffsets > 0))
            .Where(group => group.Key.Leader is not null)
            .OrderBy(group => !group.Key.IsChanged)
            .SelectMany(
                group => group.Chunk(group.Key.IsChanged ? ChangedPerFetch : UnchangedPerFetch),
                (group, chunk) => (Leader: group.Key.Leader!.Value, Copies: chunk));
        var limit = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentFetches, CancellationToken = cancellation };
        await Parallel.ForEachAsync(fetches, limit, (fetch, token) => CopyAsync(fetch.Leader, fetch.Copies, token));
        return copies.FindAll(copy => !_finished.ContainsKey(copy));
    }

    private async ValueTask CopyAsync(int leader, PartitionCopy[] copies, CancellationToken cancellation)
    {
        while (copies.Length > 0)
        {
            using var response = await TryFetchAsync(leader, copies, cancellation);
            if (response is null)
                return;
            await FinishAsync(copies, response, cancellation);
            copies = FindUnserved(copies, response);
        }
    }

    /// <summary>Returns the partitions for which a full response had no room, unless they seem too large.</summary>
    private static PartitionCopy[] FindUnserved(PartitionCopy[] copies, BatchResponse response)
    {
        var bytes = 0L;
        var offsets = 0L;
        foreach (var data in response.Partitions.Values.Where(one => one.Records.SizeInBytes >= RecordBatchHeader.Size))
        {
            var first = RecordBatchHeader.Read(data.Records.Memory.Span);
            bytes += first.SizeInBytes;
            offsets += first.LastOffsetDelta + 1;
        }
        var isFull = response.Partitions.Values.Sum(data => (long)data.Records.SizeInBytes) > ResponseBytes / 2;
        if (!isFull || bytes <= 0)
            return [];
        var maxOffsets = PartitionBytes * offsets / bytes;
        return Array.FindAll(copies, copy => copy.RemainingOffsets > 0 && copy.RemainingOffsets <= maxOffsets
            && response.Partitions.GetValueOrDefault(copy.Partition) is { Records.SizeInBytes: 0 });
    }

    private async Task FinishAsync(PartitionCopy[] copies, BatchResponse response, CancellationToken cancellation)
    {
        var limit = new ParallelOptions
        {
            MaxDegreeOfParallelism = ConcurrentFilesPerFetch,
            CancellationToken = cancellation,
        };
        await Parallel.ForEachAsync(copies, limit, async (copy, token) =>
        {
            if (!response.Partitions.TryGetValue(copy.Partition, out var data) || copy.RestIn(data) is not { } rest)
                return;
            await finish(copy, rest, token);
            _finished[copy] = true;
        });
    }

    private async Task<BatchResponse?> TryFetchAsync(int leader, PartitionCopy[] copies, CancellationToken cancellation)
    {
        // Records that arrived after the cut are not needed.
        var reader = copies[0].RemainingOffsets > 0 ? Reader : BatchFetcher.PositionCheck;
        try
        {
            var broker = await admin.Cluster.ConnectAsync(Destination.Node(leader), ConnectionUse.Fetch, cancellation);
            return await reader.FetchAsync(broker, [.. copies.Select(copy => copy.NextFetch)], cancellation);
        }
        catch (KafkaException error) when (error.IsRetriable)
        {
            return null;
        }
    }
}

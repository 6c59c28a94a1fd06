using System.Runtime.CompilerServices;

namespace Platform.Dashboard.History;

/// <summary>One pass over the pages of a shard in the history topic, from old to new.</summary>
/// <param name="log">The history topic.</param>
/// <param name="shard">The shard, or <see cref="HistoryLevel.Shards"/> to find the complete blocks.</param>
internal sealed class HistoryScan(HistoryLog log, int shard)
{
    private readonly HistoryCursor[] _cursors = [.. HistoryLevel.All.Select(level => new HistoryCursor(log, level))];

    public bool HasSkippedCorruptRecords { get; private set; }

    /// <summary>This level, or a coarser one if retention has deleted its block at this time.</summary>
    public async Task<HistoryLevel> RetainedLevelAsync(HistoryLevel level, long atMs, CancellationToken cancellation)
    {
        for (; level.Coarser is { } coarser; level = coarser)
        {
            var cursor = _cursors[level.Partition];
            var startMs = level.BlockStart(atMs);
            var first = await cursor.SeekAsync(level.TimestampOf(startMs, shard), cancellation);
            if (!cursor.FollowsDeletedRecords || first?.TimestampMs == level.TimestampOf(startMs, shard))
                break;
        }
        return level;
    }

    /// <summary>The valid pages that overlap a time range. Finer levels replace missing and corrupt blocks.</summary>
    public async IAsyncEnumerable<HistoryPage> ReadAsync(
        HistoryLevel level, long fromMs, long toMs, [EnumeratorCancellation] CancellationToken cancellation)
    {
        for (var startMs = level.BlockStart(fromMs); startMs < toMs;)
        {
            var record = await _cursors[level.Partition].SeekAsync(level.TimestampOf(startMs, shard), cancellation);
            var nextMs = toMs;
            if (record is not null)
            {
                if (PageOf(record, level, startMs) is { } page)
                {
                    yield return page;
                    startMs += level.BlockMs;
                    continue;
                }
                nextMs = Math.Max(startMs + level.BlockMs, level.BlockStart(record.TimestampMs) - level.BlockMs);
            }
            if (level.Finer is { } finer)
            {
                var parts = ReadAsync(finer, Math.Max(startMs, fromMs), Math.Min(nextMs, toMs), cancellation);
                await foreach (var part in parts)
                    yield return part;
            }
            startMs = nextMs;
        }
    }

    private HistoryPage? PageOf(HistoryRecord record, HistoryLevel level, long startMs)
    {
        if (record.TimestampMs == level.TimestampOf(startMs, shard))
        {
            var page = new HistoryPage(level, startMs, record.Value);
            if (page.IsValid())
                return page;
            HasSkippedCorruptRecords = true;
            return null;
        }
        // A shard without series has no record, so the seek finds a later one of the same block.
        if (record.TimestampMs <= level.TimestampOf(startMs, HistoryLevel.Shards))
            return new HistoryPage(level, startMs, HistoryPage.NoSeries);
        HasSkippedCorruptRecords |= record.TimestampMs % level.BlockMs > HistoryLevel.Shards;
        return null;
    }
}

using System.Runtime.CompilerServices;

namespace Platform.Dashboard.History;

/// <summary>Builds the blocks of a level from the stored blocks of the finer levels, one shard at a time.</summary>
internal sealed class HistoryRollup(HistoryLog log, HistoryLevel level)
{
    private readonly HistoryLevel _finer = level.Finer ?? throw new ArgumentOutOfRangeException(nameof(level));

    /// <summary>The start of the first block with data that starts at or after one time, and ends by another.</summary>
    public async Task<long?> FindBlockAsync(long fromMs, long untilMs, CancellationToken cancellation)
    {
        var firstMs = level.BlockStart(fromMs + level.BlockMs - 1);
        await foreach (var part in PartsAsync(firstMs, level.BlockStart(untilMs), cancellation))
            return level.BlockStart(part.StartMs);
        return null;
    }

    /// <summary>The pages of a block by ascending shard. A corrupt page of a finer level becomes a gap.</summary>
    public async IAsyncEnumerable<KeyValuePair<int, byte[]>> PagesAsync(
        long startMs, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var endMs = startMs + level.BlockMs;
        var parts = await PartsAsync(startMs, endMs, cancellation).ToListAsync(cancellation);
        var cursors = parts.ConvertAll(part => new HistoryCursor(log, part.Level));
        for (var shard = 0; shard < HistoryLevel.Shards; shard++)
        {
            var grid = new HistoryGrid(startMs, endMs, level.StepMs);
            foreach (var (part, cursor) in parts.Zip(cursors))
            {
                var timestampMs = part.Level.TimestampOf(part.StartMs, shard);
                var record = await cursor.SeekAsync(timestampMs, cancellation);
                if (record?.TimestampMs != timestampMs)
                    continue;
                var page = part with { Bytes = record.Value };
                if (page.IsValid())
                    page.AddTo(grid, prefix: []);
            }
            if (grid.Series.Count > 0)
                yield return new(shard, HistoryPage.Encode(grid.Series));
        }
    }

    private IAsyncEnumerable<HistoryPage> PartsAsync(long fromMs, long toMs, CancellationToken cancellation) =>
        new HistoryScan(log, HistoryLevel.Shards).ReadAsync(_finer, fromMs, toMs, cancellation);
}

using Microsoft.Extensions.Logging;
using Platform.Client.Producing;
using Platform.Operations.Services;
using Platform.Protocol.Records;

namespace Platform.Dashboard.History;

/// <summary>
/// Writes the history topic (ADR 41). It keeps no state: the highest timestamp of each partition shows what this
/// dashboard or another replica has already written.
/// </summary>
internal sealed class HistoryWriter(HistoryLog log, ClientOptions client, AdminClient admin, ILogger? logger = null)
{
    private const long MaxClockSkewMs = 5 * HistoryLevel.MinuteMs;
    private const int DeliveryTimeoutMs = 45_000;

    public Task CreateAsync(CancellationToken cancellation) =>
        new StateTopic(TopicKinds.DashboardHistory, admin, log.Topic, logger).OpenAsync(cancellation);

    /// <summary>Appends the minutes that are later than the stored ones.</summary>
    public async Task AppendAsync(IReadOnlyList<RecordedMinute> minutes, CancellationToken cancellation)
    {
        var level = HistoryLevel.Minutes;
        var storedUntilMs = await StoredUntilAsync(level, cancellation);
        foreach (var minute in minutes.Where(minute => minute.StartMs >= storedUntilMs))
        {
            var pages = minute.Pages.OrderBy(static page => page.Key).ToAsyncEnumerable();
            await WriteAsync(level, minute.StartMs, pages, cancellation);
        }
    }

    /// <summary>Writes the missing blocks of the coarser levels that have ended by this time.</summary>
    public async Task RollUpAsync(long untilMs, CancellationToken cancellation)
    {
        foreach (var level in HistoryLevel.All.Skip(1))
        {
            var rollup = new HistoryRollup(log, level);
            var oldestMs = level.BlockStart(untilMs - HistoryLevel.RetentionMs);
            var fromMs = Math.Max(oldestMs, await StoredUntilAsync(level, cancellation));
            while (await rollup.FindBlockAsync(fromMs, untilMs, cancellation) is { } startMs)
            {
                await WriteAsync(level, startMs, rollup.PagesAsync(startMs, cancellation), cancellation);
                fromMs = startMs + level.BlockMs;
            }
        }
    }

    /// <summary>The end of the last complete block of a level.</summary>
    private async Task<long> StoredUntilAsync(HistoryLevel level, CancellationToken cancellation)
    {
        var latest = await log.FindAsync(level, OffsetSpec.MaxTimestamp, cancellation);
        if (latest.Timestamp > client.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds() + MaxClockSkewMs)
        {
            throw new InvalidDataException(
                "a record has a timestamp in the future. Check the dashboards' clocks, or delete the topic");
        }
        return level.BlockStart(Math.Max(0, latest.Timestamp - HistoryLevel.Shards));
    }

    private async Task WriteAsync(
        HistoryLevel level, long startMs, IAsyncEnumerable<KeyValuePair<int, byte[]>> pages,
        CancellationToken cancellation)
    {
        // Readers ignore duplicates, so only the order of the records matters.
        var producer = StateTopic.CreateProducer(ProducerOptions.From(client) with
        {
            CompressionType = CompressionType.Zstd,
            EnableIdempotence = false,
            MaxInFlightRequestsPerConnection = 1,
            DeliveryTimeoutMs = DeliveryTimeoutMs,
        });
        try
        {
            var sent = new List<Task>();
            await foreach (var (shard, page) in pages)
                sent.Add(SendAsync(shard, page));
            await Task.WhenAll(sent);
            await SendAsync(HistoryLevel.Shards, HistoryPage.NoSeries);
        }
        finally
        {
            await producer.CloseAsync(TimeSpan.Zero);
        }

        Task SendAsync(int shard, ReadOnlyMemory<byte> page)
        {
            var record = new ProducerRecord(log.Topic, page)
            {
                Partition = level.Partition,
                Timestamp = level.TimestampOf(startMs, shard),
            };
            return producer.SendAsync(record, cancellation).AsTask();
        }
    }
}
